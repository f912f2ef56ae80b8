import { fitsDescriptor } from '@synod/protocol/internal';
import { activeStates } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { TakenRun } from '../app/confirm.ts';
import type { AppStep } from '../steps/app-step.ts';
import { typesTaken } from '../world/subject.ts';
import { isSameValue, listNames, type PromiseProbe, type Suspicion, transitionsOf } from './probe.ts';

/** Forms drop a second submission on purpose. */
const SUBMISSION = /(submit|create|register)(?!t?e?d)|(log|sign).?(in|up)$/i;

/** Such an event usually comes from a server, which does not wait for a promise. */
const NOTIFICATION = /(receiv|creat|updat|delet|remov|add)ed$/i;

/** Finds events with data that a machine accepts before and after a promise, but has no handler for while the promise runs. */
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
  // After a user's command, a page usually disables its other controls. It cannot disable the input that it reacts to.
  const isExpected = ({ type }: EventObject) =>
    startedAt === 0 ||
    (earlier.some((each) => hasHandler(each, type)) && (!trigger || trigger.type === type || NOTIFICATION.test(type)));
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
  if (subjects.every((type) => SUBMISSION.test(type))) return undefined;
  const [are, its, it] = subjects.length > 1 ? ['are', 'their', 'them'] : ['is', 'its', 'it'];
  const message = `${listNames(subjects)} ${are} dropped with ${its} data while ${probe.title} runs. Handle ${it} in that state, or ignore ${it} there with an empty transition.`;
  return first && { run: first, subjects, message };
}

const eventOf = (step: AppStep | undefined): EventObject | undefined => Object(step).send ?? Object(step).event;

const isHandledByOwner = (probe: PromiseProbe, run: TakenRun): boolean =>
  transitionsOf(run).some(({ actor }) => actor === probe.ownerAfter(probe.run)?.path);
