import type { FinishedChildrenPolicy } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { EntitiesOptions } from '../api/types.ts';
import { entityInvalidError } from '../shared/errors.ts';

/**
 * Checks the option `finishedChildren`. Without it, the result logs the first guess for each machine.
 * @throws SynodError `ENTITY_INVALID`.
 */
export function readFinishedChildren(
  { name, finishedChildren }: EntitiesOptions,
  log: { warn(code: string, text: string): void },
): FinishedChildrenPolicy {
  if (finishedChildren === 'keep' || finishedChildren === 'drop') return finishedChildren;
  if (finishedChildren !== undefined) throw entityInvalidError('option finishedChildren', "use 'keep' or 'drop'");
  const logged = new WeakSet<AnyStateMachine>();
  return (machine, guess) => {
    if (logged.has(machine)) return;
    logged.add(machine);
    log.warn(
      'FINISHED_CHILDREN_GUESSED',
      `The entities "${name}" ${guess} the finished children of the machine "${machine.id}". That is a guess from the text of its functions, which a minifier can change. Pass finishedChildren: 'keep' if the machine looks up finished children, and otherwise 'drop'.`,
    );
  };
}
