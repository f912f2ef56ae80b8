import { SynodError } from '@synod/protocol';

/**
 * Thrown when a step of a cluster test has an unexpected result. Test runners show a diff of `expected` and `actual`.
 */
export class ClusterStepFailed extends SynodError {
  /** The step number, counted from 1; 0 is the start. */
  readonly step: number;
  readonly field: string;
  readonly expected: unknown;
  readonly actual: unknown;

  constructor(step: number, what: string, field: string, expected: unknown, actual: unknown) {
    const where = step === 0 ? 'At the start' : `In step ${step}, ${what},`;
    const sentence = `${where} ${field} differs from the model. If the machine or the model was changed on purpose, generate the tests again.`;
    super('CLUSTER_STEP_FAILED', sentence, { details: { step, field } });
    this.step = step;
    this.field = field;
    this.expected = expected;
    this.actual = actual;
  }
}

/** The error for a step that cannot run, for example because its message, timer or node does not exist. */
export const impossibleStepError = (step: number, what: string): SynodError =>
  new SynodError(
    'CLUSTER_STEP_IMPOSSIBLE',
    `Step ${step} is not possible: ${what}. If the machine or the model was changed on purpose, generate the tests again.`,
    { details: { step } },
  );
