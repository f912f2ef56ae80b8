import { type PureActorState, parentOf, pathOf, systemActorKindOf } from '@synod/statechart/internal';
import { SYSTEM_EVENT_TYPES, sendingKindOf, systemEventsOf } from '../../payloads/system-actors.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { asRecord } from '../../values/as-record.ts';
import type { App } from '../model/app.ts';
import type { ActorInState } from './actor-in-state.ts';
import { canSendNow, hasCases } from './callbacks.ts';
import { hasErrorHandler } from './failing-actors.ts';

/** The name of the deployed machine that an actor of `fromAsk` asks. Its request does not reach that machine. */
export const askedMemberOf = (app: App, { ref, input }: PureActorState): string | undefined =>
  systemActorKindOf(ref.logic) === 'ask' ? app.members.get(String(asRecord(input).to))?.name : undefined;

/** Lists the steps of an actor of `fromWatch` or `fromRegistry`. Undefined for other actors, and for `relay` cases. */
export function stepsOfSystemActor(at: ActorInState): readonly AppStep[] | undefined {
  const { app, state, member, world, actor } = at;
  const { ref, path, input } = actor;
  const asked = askedMemberOf(app, actor);
  if (asked) app.addNamedGap(`ask:${asked}`, `The check does not deliver the requests of fromAsk to ${asked}.`);
  const kind = sendingKindOf(ref.logic);
  if (!kind || hasCases(member, actor, 'relay')) return undefined;
  const type = SYSTEM_EVENT_TYPES[kind];
  app.noteSent(member, type, pathOf(parentOf(ref) ?? ref));
  if (kind === 'watch' && !canSendNow(state, member, actor, type)) return [{ done: path }];
  if (kind === 'registry')
    app.assumptions.add('values', 'A name in the registry has up to two actors, and may change at any time.');
  const events = kind === 'watch' && isAlive(at) ? [] : systemEventsOf(kind, input);
  const errors = hasErrorHandler(actor, world) ? member.payloads.values('fail', actor, world, app.maxValues) : [];
  return [...events.map((event) => ({ relay: path, event })), ...errors.map((error) => ({ fail: path, error }))];
}

/** Whether the watched actor is deployed, runs, and cannot have crashed. Any other may have ended. */
function isAlive({ app, state, actor }: ActorInState): boolean {
  const watched = app.members.get(String(asRecord(actor.input).actor));
  return !!watched && state.worlds.get(watched)?.status === 'active' && state.left.crashes === app.limits.crashes;
}
