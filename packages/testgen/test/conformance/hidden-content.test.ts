import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { propertyTest } from '../../src/index.ts';

it.each<[string, (n: number) => unknown]>([
  ['the bytes of a buffer', (n) => new Uint8Array([n]).buffer],
  ['the code of an error', (code) => ({ error: Object.assign(new Error('no'), { code }) })],
])('a random run checks a step that changes only %s', async (_, make) => {
  const model = createMachine({
    context: { value: make(0) },
    on: { SET: { actions: assign({ value: () => make(1) }) } },
  });
  const run = (written: number) => {
    const adapter = () => {
      const context = { value: make(0) };
      return {
        start() {},
        send: () => Object.assign(context, { value: make(written) }),
        observe: () => ({ context }),
        deadlineMs: 0,
      };
    };
    return propertyTest(model, { adapter, runs: 2, length: 2, seed: 1 });
  };
  await run(1);
  await expect(run(0)).rejects.toThrow('context.value');
});
