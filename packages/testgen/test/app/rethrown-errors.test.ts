import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { searchMachine } from '../../src/index.ts';

class ApiError extends Error {}

it('reports a handler that throws each error of another class again', async () => {
  const store = assign(({ event }) => {
    const { error } = event as { error?: unknown };
    if (error instanceof ApiError) return { isRefused: true };
    throw error;
  });
  const invoke = {
    src: fromPromise(() => fetch('/')),
    onDone: 'idle',
    onError: { target: 'idle', actions: store as never },
  };
  const machine = createMachine({
    context: { isRefused: false },
    initial: 'busy',
    states: { busy: { invoke }, idle: {} },
  });
  expect((await searchMachine(machine)).verdict).toBe('violated');
});
