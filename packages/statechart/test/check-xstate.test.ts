import { expect, it } from 'vitest';
import { checkXState } from '../src/base/check-xstate.ts';

it('accepts the installed XState', () => {
  expect(() => checkXState()).not.toThrow();
});

it('rejects XState before 5.19 and says what to install', () => {
  expect(() => checkXState('snapshot.spawnChild')).toThrow(
    expect.objectContaining({ code: 'XSTATE_TOO_OLD', message: expect.stringContaining('npm install xstate@5') }),
  );
});
