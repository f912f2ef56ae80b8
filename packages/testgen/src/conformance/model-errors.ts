import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { keyWithoutPayload } from '../explore/stimuli.ts';
import { titleOfStimulus } from '../play/play.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { entryOf } from '../values/memoize.ts';

/** The most errors that are kept for one event type or actor. A message may differ with each payload. */
const MAX_ERRORS = 3;

/** Collects the steps that runs cannot take because the model fails in them, with one example for each error. */
export class ModelErrors {
  readonly #notes = new Map<string, Map<string, string>>();

  add(from: SubjectState, stimulus: Stimulus, error: unknown): void {
    // These steps are impossible, which is no fault of the model.
    if (isSynodError(error, 'ACTOR_NOT_RUNNING') || isSynodError(error, 'EVENT_INVALID')) return;
    const notes = entryOf(this.#notes, keyWithoutPayload(stimulus), () => new Map<string, string>());
    if (notes.size >= MAX_ERRORS) return;
    const isUnhandled = 'fail' in stimulus && !isSynodError(error);
    const message = isUnhandled ? 'No "onError" handles the failure.' : describeError(error);
    if (notes.has(message)) return;
    const example = `${titleOfStimulus(stimulus)} in the state ${displayValueOnOneLine(from.value)}`;
    notes.set(message, `The runs left out steps in which the model fails, such as ${example}: ${message}`);
  }

  get notes(): readonly string[] {
    return [...this.#notes.values()].flatMap((notes) => [...notes.values()]);
  }
}
