/** Options of the package yaml, which knows YAML 1.2, for files that Go programs read: kubectl, kubeadm and etcd know YAML 1.1. */

const goBoolean = {
  tag: 'tag:yaml.org,2002:bool',
  default: true,
  test: /^(?:[yYnN]|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF)$/,
  resolve: (text: string) => /^(y|on)/i.test(text),
};

const goNumber = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  test: /^[-+]?(?:0_*x[\da-f_]+|0_*o[0-7_]+|0_*b[01_]+|(?:\d[\d_]*\.?|\.\d)[\d_]*(?:e[-+]?[\d_]+)?)$/i,
  resolve: numberOf,
};

/** What is too large for a number, such as the commit 41e7302, stays text. */
function numberOf(text: string): number | string {
  const digits = text.replaceAll(/^[-+]|_/g, '').replace(/^0(?=[0-7]{1,21}$)/, '0o');
  const value = Number(digits);
  const fits = /^0[xob]/i.test(digits) ? value < 2 ** 64 : Number.isFinite(value);
  return fits ? value * (text.startsWith('-') ? -1 : 1) : text;
}

/**
 * For writing: quotes strings such as no and 1_000, and folds no lines. The package's own schema for YAML 1.1 would also quote names such as
 * e1, which changes the files of running hosts.
 */
export const yamlStyle = { compat: [goBoolean, goNumber], lineWidth: 0 };

/** For reading a file that is written again: an unquoted `yes` stays a boolean. */
export const asGoReads = { customTags: [goBoolean] };

/** For manifests and values: also modes such as 0644, merge keys and repeated keys. */
export const asKubectlReads = {
  customTags: <Tag>(tags: Tag[]) => [goBoolean, goNumber, ...tags],
  merge: true,
  uniqueKeys: false,
  logLevel: 'error',
} as const;
