/** @module-tag exhaustive */

import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { TypeProcess } from '@synod/testgen/internal/types';
import { expect, it, onTestFinished, vi } from 'vitest';
import { checkInOwnProcess } from '../src/check/isolate.ts';

const moduleOf = (config: string, rest = '') =>
  `import { assign, createMachine } from 'xstate';\nexport const app = createMachine(${config});\n${rest}`;
const SOUND = "{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } }";
const LOOPS = '{ on: { GO: { actions: assign(() => { for (;;); }) } } }';

it.each([
  ['The module did not finish loading', moduleOf(SOUND, 'for (;;);'), false],
  ['A step of the machine did not end', moduleOf(LOOPS), true],
])('gives up: %s', async (says, text, loads) => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const wait = () => vi.advanceTimersByTime(30_000);
  const outcome = checkInOwnProcess(
    { module: join(appFolder({ 'a.mjs': text }), 'a.mjs'), flags: {} },
    { types: new TypeProcess(), signal: new AbortController().signal, patienceSeconds: 30, onProgress: wait },
  );
  if (!loads) wait();
  expect(await outcome).toMatchObject({ verdict: 'unchecked', reason: expect.stringContaining(says) });
});
