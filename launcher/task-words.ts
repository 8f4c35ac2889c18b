/** The arguments of a task of npm. */

/** Returns those of the `known` words that were given. Prints the usage and exits for --help, or for any other word. */
export function taskWords(known: readonly string[], usage: string): readonly string[] {
  // Without `--` before it, npm takes a flag for its own, and passes it on only as a variable.
  const taken = known.filter((word) => word.startsWith('--') && process.env[`npm_config${word.replaceAll(/-+/g, '_')}`] === 'true');
  const words = [...process.argv.slice(2), ...taken];
  if (words.includes('--help')) {
    console.log(`usage: ${usage}`);
    process.exit(0);
  }
  const unknown = words.filter((word) => !known.includes(word));
  if (unknown.length === 0) return words;
  console.error(`unknown argument: ${unknown.join(', ')}\nusage: ${usage}`);
  process.exit(2);
}
