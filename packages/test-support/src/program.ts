import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, type TestContext } from 'vitest';

/**
 * Returns the path of a program on the PATH. `source` says where to get it.
 * Where it is missing, the test is skipped; in CI, it fails.
 */
export function findProgram(
  context: Pick<TestContext, 'skip'>,
  name: string,
  source = `Debian: apt-get install ${name}`,
): string {
  // Debian puts servers in /usr/sbin, which is not on everybody's path.
  const directories = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin'];
  const program = directories.map((directory) => join(directory, name)).find((path) => existsSync(path));
  if (program !== undefined) return program;
  expect(process.env.CI ?? '', `in CI, a missing ${name} is a failure`).toBe('');
  process.stderr.write(`\n*** NO ${name}: a test is SKIPPED. Install it (${source}).\n`);
  return context.skip(`${name} is not installed`);
}
