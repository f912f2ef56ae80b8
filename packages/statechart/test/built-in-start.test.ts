import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

// The hook stands for a later release of XState, or for a coverage tool.
const PROGRAM = `
import { registerHooks } from 'node:module';
let changes = 0;
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.includes('/xstate/dist/') || !loaded.source) return loaded;
    const source = String(loaded.source).replace(/start: \\(state, [^)]*\\) => {/g, (head) => {
      changes++;
      return head + 'globalThis.counter?.add();';
    });
    return { ...loaded, source };
  },
});
const { fromCallback, fromPromise } = await import('xstate');
const { builtInStartOf } = await import('../src/chart/built-in-start.ts');
const promise = fromPromise(async () => 1);
const logics = [promise, fromCallback(() => {}), { ...promise, start: (...args) => promise.start(...args) }];
console.log(JSON.stringify({ isChanged: changes > 0, kinds: logics.map(builtInStartOf) }));
`;

test("a change in the text of Synod's own XState does not change the kind of a logic", () => {
  const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const;
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', PROGRAM], options);
  expect(JSON.parse(printed)).toEqual({ isChanged: true, kinds: ['promise', 'callback', null] });
});
