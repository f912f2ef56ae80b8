import { isSynodError } from '@synod/protocol';
import { machineAndDescendants } from '@synod/statechart/internal';
import { App } from '../app/model/app.ts';
import { isInStages } from '../app/model/limits.ts';
import type { AppFinding, AppResult } from '../app/model/result.ts';
import { searchApp } from '../check/check.ts';
import { callbackEventTypesOf, sentEventTypesOf } from '../payloads/sent-events.ts';
import { Budget } from '../world/work.ts';

const LIMITS = { states: 2_000, work: 20_000 };

/** Finds the violations that occur only if an event that the machines send also comes from outside. */
export async function findRaisedEvents(app: App, { failures }: AppResult): Promise<readonly AppFinding[]> {
  const { machine, options } = app;
  const { seeds: _, ...others } = options;
  const members = [...app.members.values()];
  const remote = app.roots.flatMap(machineAndDescendants).flatMap((each) => sentEventTypesOf(each).remote);
  const raised = members.flatMap(({ machine: root, outside }) => {
    const ofChildren = machineAndDescendants(root).flatMap((each) => (each === root ? [] : sentEventTypesOf(each).up));
    return [...new Set([...sentEventTypesOf(root).self, ...ofChildren, ...remote])].filter(
      (type) => outside.withheld.has(type) && !callbackEventTypesOf(root).includes(type),
    );
  });
  if (raised.length === 0 || options.outside || options.signal?.aborted) return [];
  const outside = [...members.flatMap((each) => each.outside.offered), ...raised];
  try {
    const result = await searchApp(
      new App(
        machine,
        { ...others, outside, maxStates: LIMITS.states },
        {},
        new Budget({ ...LIMITS, countsOverhead: isInStages(options) }),
      ),
    );
    const added = result.failures.filter(
      ({ property, place }) => !failures.some((each) => each.property === property && each.place === place),
    );
    return raised.flatMap((type) => {
      const failure = added.find(({ steps }) => steps.some((step) => 'send' in step && step.send.type === type));
      if (!failure) return [];
      added.splice(added.indexOf(failure), 1);
      const guess = `if ${type}, which the machine's own code sends, also comes from outside; list the outside events with --outside, or in the option "outside"`;
      const { name, property, message, input, steps, story } = failure;
      const text = `"${property}" is violated ${guess}. ${message}`;
      return { name: `guess:${name}`, grade: 'unknown', kind: 'guess', property, message: text, input, steps, story };
    });
  } catch (error) {
    // A property may throw in a state that the app cannot reach. That must not change the verdict.
    if (isSynodError(error)) return [];
    throw error;
  }
}
