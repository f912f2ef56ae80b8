/** @module-tag slow */
import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

/** Runs a command on a machine whose first state has `state`, in line 6. */
async function run(command: string, state: string) {
  const folder = await emptyDirectory();
  await symlink(fileURLToPath(new URL('../node_modules', import.meta.url)), join(folder, 'node_modules'));
  const path = join(folder, 'm.mjs');
  const lines = [
    "import { createMachine } from 'xstate';",
    'let count = 0;',
    'export const m = createMachine({',
    "  context: { list: [1, 2, 3] }, initial: 'a', states: { b: {},",
    '  a: {',
    state,
    '} } });',
  ];
  await writeFile(path, lines.join('\n'));
  return synod(command, path, '--no-save');
}

const MUTATING = "on: { GO: { guard: ({ context }) => context.list.pop() === 1, target: 'b' } }";

describe.each(['check', 'sim', 'property'])('synod %s', (command) => {
  it.each([
    ['GUARD_THREW', "always: { guard: () => someBridge.isReady, target: 'b' }"],
    ['CONTEXT_MUTATED', MUTATING],
    ['NOT_DETERMINISTIC', "always: { guard: () => count++ % 2 === 0, target: 'b' }"],
    ['IMPLEMENTATION_MISSING', "after: { LONG: 'b' }"],
  ])('is unknown after %s, which only shows its own limit', async (code, state) => {
    expect(await run(command, state)).toMatchObject({
      code: 3,
      err: expect.stringContaining(code),
      out: expect.stringContaining('Verdict: unknown'),
    });
  });

  it('fails if the start throws under XState too', async () => {
    expect((await run(command, "always: { guard: ({ context }) => context.no.field, target: 'b' }")).code).toBe(1);
  });
});

it('names the line of a guard that changes the context', async () => {
  expect((await run('check', MUTATING)).err).toContain('m.mjs:6');
});

it.each([
  "after: { [2 ** 31]: 'b' }",
  "on: { GO: { actions: ({ self }) => { fetch('/'); self.send({ type: 'END' }); } }, END: 'b' }",
])('names the line of the gap in %s', async (state) => {
  expect((await run('check', state)).out).toMatch(/^ {2}at .*m\.mjs:6\nTo accept a gap/m);
});
