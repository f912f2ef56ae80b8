import { isSynodError, type LiveActorReason, liveActorReasonOf, SynodError } from '@synod/statechart/internal';
import type { AnyMachineSnapshot } from 'xstate';
import type { Protocol } from '../define/protocol.ts';

/** Creates the error for a protocol whose machine needs a running XState actor, for example to invoke or spawn. */
export const impureProtocol = ({ name }: Protocol, { state, does }: LiveActorReason): SynodError =>
  new SynodError(
    'PROTOCOL_IMPURE',
    `The protocol "${name}" must be a pure function, but its state "${state}" ${does}. Spawn the machine itself, or move this to another actor.`,
    { details: { protocol: name, state } },
  );

/**
 * Call when a role's start or step throws `error`. Refuses the role if its machine needs a running XState actor.
 * `before` is the state before the step. Such a role is not refused in advance, because a model that never reaches
 * the impure part gets correct verdicts.
 * @throws SynodError `PROTOCOL_IMPURE`.
 */
export function refuseImpure(protocol: Protocol, error: unknown, before?: AnyMachineSnapshot): void {
  const need = liveActorReasonOf(protocol.machine);
  if (need) throw impureProtocol(protocol, need);
  // Side effects inside assign() and enqueueActions() are not in the chart. They surface as this error when the
  // compiled machine executes them.
  if (!isSynodError(error, 'COMPILE_UNSUPPORTED')) return;
  const { id } = protocol.machine;
  const value: unknown = before?.value;
  const state = value === undefined ? id : `${id}.${typeof value === 'string' ? value : JSON.stringify(value)}`;
  throw impureProtocol(protocol, { state, does: 'has a step that spawns an actor, stops one or sends to one' });
}
