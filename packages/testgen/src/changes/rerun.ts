import { isSynodError, type SynodError } from '@synod/protocol';
import type { PreviousTest } from '../previous/file.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Expectation, Stimulus } from '../steps/test-case.ts';
import { stepOrError } from '../world/try-step.ts';
import { without } from './recorded.ts';

const ACTOR_FIELDS = ['done', 'fail', 'relay', 'next', 'to'];

const generatedIds = ({ actors = [] }: Expectation) => actors.flatMap(({ path }) => (/^\d+\./.test(path) ? path : []));

/**
 * Takes a previous test on the current machine. If the machine throws, the last result is the error.
 * XState derives the id of an unnamed actor from the names of its state and machine. If a step starts one such actor in
 * place of another, the results therefore keep the old id.
 */
export function rerun(test: PreviousTest, subject: TestSubject): readonly (SubjectStep | SynodError)[] {
  const newIds = new Map<unknown, string>();
  const oldIds = new Map<string, string>();
  const oldId = (path: string) => oldIds.get(path) ?? path;
  const results: SubjectStep[] = [];
  for (const [at, expected] of [test.start ?? {}, ...test.steps].entries()) {
    const last = results.at(-1);
    const fields = Object.entries(test.stimuli[at - 1] ?? {});
    const stimulus = Object.fromEntries(
      fields.map(([key, value]) => [key, ACTOR_FIELDS.includes(key) ? (newIds.get(value) ?? value) : value]),
    ) as Stimulus;
    const result = stepOrError(() => (last ? subject.step(last.world, stimulus) : subject.start(test.input)));
    if (isSynodError(result)) return [...results, result];
    const { actors, told } = result.seen;
    const running = generatedIds(result.seen).map(oldId);
    const [gone, ...otherGone] = without(generatedIds(expected), running);
    const [added, ...otherAdded] = without(running, generatedIds(expected));
    if (gone && added && otherGone.length + otherAdded.length === 0) {
      newIds.set(gone, added);
      oldIds.set(added, gone);
    }
    const seen = {
      ...result.seen,
      ...(actors && { actors: actors.map((actor) => ({ ...actor, path: oldId(actor.path) })) }),
      ...(told && { told: told.map((each) => ({ ...each, to: oldId(each.to) })) }),
    };
    const { world, transitions, guards, isForbidden = false } = result;
    results.push({ world, transitions, guards, isForbidden, seen });
  }
  return results;
}
