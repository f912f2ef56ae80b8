import type { SynodError } from '@synod/protocol';
import { titleOfError } from '@synod/statechart/internal';
import type { MachineViolation } from './property.ts';

export const NO_ERRORS = 'No errors are thrown';

/** The codes of the errors that a step would have under XState too. */
export const MACHINE_ERRORS = /_THREW$|^(MACHINE_LOOPS|ACTOR_MISSING|SYSTEM_ID_TAKEN)$/;

/** The errors of XState itself have no place in the chart, so their codes tell them apart. */
export const violationOfError = (error: SynodError): MachineViolation =>
  error.code === 'MACHINE_LOOPS'
    ? { property: 'No endless loops', kind: 'loop', message: titleOfError(error) }
    : {
        property: NO_ERRORS,
        kind: 'error',
        message: titleOfError(error),
        place: String(error.details.place ?? error.code),
      };
