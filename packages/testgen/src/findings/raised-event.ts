import { isSynodError } from '@synod/protocol';
import { App } from '../app/model/app.ts';
import { isInStages } from '../app/model/limits.ts';
import type { AppResult, AppWarning } from '../app/model/result.ts';
import { searchApp } from '../check/check.ts';
import { callbackEventTypesOf, sentEventTypesOf } from '../payloads/sent-events.ts';
import { Budget } from '../world/work.ts';

const LIMITS = { states: 2_000, work: 20_000 };

/** Finds the violations that occur only if an event that a machine raises also comes from outside, as from a button. */
export async function findRaisedEvents(app: App, { failures }: AppResult): Promise<readonly AppWarning[]> {
  const { machine, options } = app;
  const members = [...app.members.values()];
  const raised = members.flatMap((each) =>
    sentEventTypesOf(each.machine).self.filter(
      (type) => each.outside.withheld.has(type) && !callbackEventTypesOf(each.machine).includes(type),
    ),
  );
  if (raised.length === 0 || options.outside || options.seeds) return [];
  const outside = [...members.flatMap((each) => each.outside.offered), ...raised];
  try {
    const result = await searchApp(
      new App(
        machine,
        { ...options, outside, maxStates: LIMITS.states },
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
      const guess = `if ${type}, which the machine's own code sends, also comes from outside; list the outside events in "outside"`;
      const { property, message, input, steps, story } = failure;
      const text = `"${property}" is violated ${guess}. ${message}`;
      return { kind: 'guess', property, message: text, input, steps, story };
    });
  } catch (error) {
    // A property may throw in a state that the app cannot reach. That must not change the verdict.
    if (isSynodError(error)) return [];
    throw error;
  }
}
