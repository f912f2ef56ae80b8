// Re-exports the XState functions that this package calls.
// With an unsupported version, a named import would throw an obscure SyntaxError before this check could run.
import * as xstate from 'xstate';
import { SynodError } from './errors.ts';

if (typeof xstate.spawnChild !== 'function') {
  const installed = typeof xstate.createActor === 'function' ? '6 or later' : '4 or earlier';
  throw new SynodError(
    'XSTATE_UNSUPPORTED',
    `Synod's import of xstate leads to XState ${installed}, but Synod needs XState 5, from 5.19 on; remove the override or alias that replaces it, or run: npm install xstate@5`,
  );
}

export const assign = xstate.assign;
export const cancel = xstate.cancel;
export const createActor = xstate.createActor;
export const emit = xstate.emit;
export const enqueueActions = xstate.enqueueActions;
export const fromCallback = xstate.fromCallback;
export const fromPromise = xstate.fromPromise;
export const not = xstate.not;
export const raise = xstate.raise;
export const sendParent = xstate.sendParent;
export const sendTo = xstate.sendTo;
export const spawnChild = xstate.spawnChild;
export const stopChild = xstate.stopChild;
export const toObserver = xstate.toObserver;
