// Keeps track of the `firstEvents` of the cases. No other step is possible while one of them is due.
import { type ActorTreeState, fitsDescriptor, type PureActorState } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { AppStep } from '../steps/app-step.ts';
import { eventDescriptorsOf } from './unhandled.ts';

/** A first event, and the machine that has yet to get it. */
export interface DueEvent extends Pick<PureActorState, 'ref' | 'path'> {
  readonly type: string;
}

const descriptorsOf = ({ kind, ref }: PureActorState): readonly string[] =>
  kind === 'machine' ? eventDescriptorsOf(ref.logic as AnyStateMachine) : [];

/** Lists the first events of the machines that a step has started. A child gets those that the root does not handle. */
export function newDueEvents(
  firstEvents: readonly string[] | undefined,
  before: ActorTreeState | undefined,
  { actors }: ActorTreeState,
): readonly DueEvent[] {
  if (!firstEvents?.length) return [];
  const all = [...actors.values()];
  const started = all.filter(({ ref }) => !before?.actors.has(ref));
  const ofRoot = all.filter(({ path }) => path === '').flatMap(descriptorsOf);
  return firstEvents.flatMap((type) => {
    const isOfRoot = ofRoot.some((descriptor) => fitsDescriptor(type, descriptor));
    const receivers = started.filter((each) => (isOfRoot ? each.path === '' : descriptorsOf(each).includes(type)));
    return receivers.map(({ ref, path }) => ({ ref, path, type }));
  });
}

export const isStepOf = ({ path, type }: DueEvent, step: AppStep): boolean =>
  'send' in step && (step.to ?? '') === path && step.send.type === type;

export function canStillArrive({ ref }: DueEvent, world: ActorTreeState | undefined): boolean {
  const actor = world?.actors.get(ref);
  return actor?.started === true && actor.snapshot.status === 'active';
}

/** The part of a state's key that tells which events are due. */
export const keyOfDueEvents = (due: readonly DueEvent[]): string =>
  due.length > 0 ? JSON.stringify(due.map(({ path, type }) => [path, type])) : '';
