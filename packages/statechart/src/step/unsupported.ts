import { SynodError } from '../base/errors.ts';

/** The error for a construct that cannot be compiled. `place` is a state, a transition or an action. */
export const compileUnsupportedError = (machineId: string, construct: string, place: string): SynodError =>
  new SynodError(
    'COMPILE_UNSUPPORTED',
    `${machineId}: ${construct} at ${place} cannot be compiled; use createEngine(machine) of @synod/protocol for this machine.`,
    { details: { machine: machineId, construct, place } },
  );
