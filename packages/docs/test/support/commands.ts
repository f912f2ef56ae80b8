/** The words of a command, without its redirections and what follows in a pipe. */
export const commandWords = (command: string): string[] =>
  (command.replace(/ (\||>|<|&&|&$).*/, '').match(/"[^"]*"|'[^']*'|\S+/g) ?? []).map((word) =>
    word.replace(/^(["'])(.*)\1$/, '$2'),
  );

/**
 * Limits a command to about a second. Commands with `--save` are not limited, because later commands read their file.
 */
export function withSmallBounds(args: readonly string[]): string[] {
  const without = (flags: RegExp) => args.filter((word, at) => !flags.test(word) && !flags.test(args[at - 1] ?? ''));
  if (args.includes('--save')) return [...args];
  if (args[0] === 'check' && args.length > 1) return [...args, '--max-states', '300'];
  if (args.includes('--cluster')) return [...args, '--max-worlds', '300'];
  if (args[0] === 'experiment' && args[1] === 'cap') return [...args, '--runs', '1'];
  if (args[0] === 'sim')
    return [...without(/^--(seeds?|workers|minutes|seconds)$/), '--seed', '1', '--seconds', '1', '--no-save'];
  return [...args];
}
