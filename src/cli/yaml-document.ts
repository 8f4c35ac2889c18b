/** Data as YAML. A file of its own, because the parser is loaded only for it, and esbuild cannot import a CommonJS package on demand. */

import { stringify } from 'yaml';
import { yamlStyle } from '../model/yaml-style.ts';

export function yamlDocument(data: unknown): string {
  return `---\n${stringify(data, { ...yamlStyle, aliasDuplicateObjects: false })}`;
}
