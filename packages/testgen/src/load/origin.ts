import type { AnyStateMachine } from 'xstate';

/** The module and the export of each machine that `loadMachine` has returned. */
export const machineOrigins = new WeakMap<
  AnyStateMachine,
  { readonly file: string; readonly name: string; readonly isFactory: boolean }
>();
