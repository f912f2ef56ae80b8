import { activeStates, fitsDescriptor } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { TakenRun } from '../app/search/confirm.ts';
import { isSameValue } from '../app/search/describe.ts';
import { wordsOf } from '../payloads/names.ts';
import type { AppStep } from '../steps/app-step.ts';
import { asRecord } from '../values/as-record.ts';
import { typesTaken } from '../world/unhandled.ts';
import { listNames, type PromiseProbe, type Suspicion, transitionsOf } from './probe.ts';

/** The names of events sent while a user types or picks. A page usually disables its commands, but not its inputs. */
const INPUT = /\b(typ|input|chang|edit|search|query|filter|sort|select|set|toggl)(e|t?ed|t?ing)?\b/;
/** The names of events that usually come from a server, which does not wait for a promise. */
const NOTIFICATION = /(receiv|creat|updat|delet|remov|add)ed$/;

/**
 * Finds events with data that a machine accepts before and after a promise,
 * but has no handler for while the promise runs.
 */
export function findDroppedEvent(probe: PromiseProbe): Suspicion | undefined {
  const { run, startedAt } = probe;
  const earlier = run.slice(0, startedAt).map((_, index) => run.slice(0, index + 1));
  const hasHandler = (at: TakenRun, type: string) => {
    const owner = probe.ownerAfter(at);
    return owner && typesTaken(activeStates(owner.snapshot)).some((each) => fitsDescriptor(type, each));
  };
  const trigger = run
    .slice(0, startedAt + 1)
    .map(({ step }) => eventOf(step))
    .findLast(Boolean);
  // A user cannot take the next step of a flow early, nor use a page that is starting or busy with a command.
  const isExpected = ({ type }: EventObject) =>
    NOTIFICATION.test(wordsOf(type))
      ? startedAt === 0 || earlier.some((each) => hasHandler(each, type))
      : INPUT.test(wordsOf(type)) && type === trigger?.type;
  const dropped = new Map<string, TakenRun>();
  for (const settled of probe.resolve(run).flatMap((each) => probe.withFollowUps(each)))
    for (const step of probe.stepsAfter(settled)) {
      const event = eventOf(step);
      if (!event || Object.keys(event).length === 1 || dropped.has(event.type)) continue;
      if (hasHandler(run, event.type) || !hasHandler(settled, event.type)) continue;
      if (!('relay' in step || isExpected(event))) continue;
      // Dropping the repetition of an event loses nothing.
      if (run.some((each) => isSameValue(eventOf(each.step), event))) continue;
      const [during, after] = [run, settled].map((each) => probe.take(each, step));
      if (during && after && !isHandledByOwner(probe, during) && isHandledByOwner(probe, after))
        dropped.set(event.type, during);
    }
  const [first] = dropped.values();
  const subjects = [...dropped.keys()];
  const [are, its, it] = subjects.length > 1 ? ['are', 'their', 'them'] : ['is', 'its', 'it'];
  const message = `${listNames(subjects)} ${are} dropped with ${its} data while ${probe.title} runs. Handle ${it} in that state, or ignore ${it} there with an empty transition.`;
  return first && { run: first, subjects, message };
}

const eventOf = (step: AppStep | undefined): EventObject | undefined =>
  (asRecord(step).send ?? asRecord(step).event) as EventObject | undefined;

const isHandledByOwner = (probe: PromiseProbe, run: TakenRun): boolean =>
  transitionsOf(run).some(({ actor }) => actor === probe.ownerAfter(probe.run)?.path);
