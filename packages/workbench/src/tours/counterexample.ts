import type { TourStage } from '@synod/inspector';
import { assert } from '@synod/protocol';
import { type LabModelOptions, labOfModel } from '../labs/labs.ts';
import { loadNamedSpecification } from '../load/specifications.ts';

/**
 * Searches a model for a violation, and shows that run with a lab. The mutant's name is hidden, because the user is
 * meant to find the bug.
 */
export async function counterexampleStage(protocol: string, choice: LabModelOptions): Promise<TourStage> {
  const specification = await loadNamedSpecification(protocol);
  const { lab } = labOfModel(specification, choice);
  const first = await lab?.counterexample?.();
  assert(lab && first, 'a model has a lab that finds counterexamples');
  return {
    recording: { ...first, about: { protocol }, unit: 'step' },
    lab: {
      ...{ title: specification.title, goesOn: lab.goesOn, untilMs: lab.untilMs, first },
      ...{ choices: lab.choices.bind(lab), take: lab.take.bind(lab), goOn: lab.goOn.bind(lab) },
    },
  };
}
