import type { SynodError } from '@synod/protocol';
import type { MachineViolation } from './property.ts';

export const NO_ERRORS = 'No errors are thrown';

/** The codes of the errors that a step would have under XState too. */
export const MACHINE_ERRORS = /_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN)$/;

/** The errors of XState itself have no place in the chart, so their codes tell them apart. */
export const violationOfError = ({ code, message, details: { place = code } }: SynodError): MachineViolation =>
  code === 'MACHINE_LOOPS'
    ? { property: 'No endless loops', kind: 'loop', message }
    : { property: NO_ERRORS, kind: 'error', message, place: String(place) };
