import type { SynodError } from '@synod/protocol';
import type { MachineViolation } from './property.ts';

export const NO_ERRORS = 'No errors are thrown';

/** The codes of the errors that a step would have under XState too. */
export const MACHINE_ERRORS = /_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN)$/;

export const violationOfError = ({ message, details: { place } }: SynodError, loop: boolean): MachineViolation =>
  loop
    ? { property: 'No endless loops', kind: 'loop', message }
    : { property: NO_ERRORS, kind: 'error', message, ...(typeof place === 'string' && { place }) };
