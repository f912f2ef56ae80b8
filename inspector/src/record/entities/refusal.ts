import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { TracedGuard } from '@synod/protocol/internal/trace';
import { callerOf, replayGuards, withCaller } from '@synod/statechart/internal';
import { restoreActor } from '@synod/statechart/internal/host';
import type { AnyEventObject, AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { guardLabel } from '../../model/app/outcome.ts';
import { withClock } from '../clock.ts';
import { explainGuard } from '../guard-reads.ts';
import { encodeGuard } from '../record-encoder.ts';
import { IDLE_HOST } from '../replay-host.ts';
import { type EntitySource, keepNothing, type StoredStep } from './source.ts';

// Only the names of refusing guards are recorded. Their reads come from a second evaluation, as by `snapshot.can`.

export interface Refusal {
  /** Empty unless the guards have refused the event again. */
  readonly guards: readonly TracedGuard[];
  /** Says why the values are unknown or uncertain. */
  readonly caveat?: string;
}

/** `replayGuards` wraps the guards of its machine, so it gets a copy. */
const copies = new WeakMap<AnyStateMachine, AnyStateMachine>();

const unknown = (reason: string): Refusal => ({
  guards: [],
  caveat: `The values that it read are unknown: ${reason}.`,
});

const isHidden = (guards: readonly TracedGuard[]): boolean =>
  JSON.stringify(guards.map(({ reads }) => reads)).includes(SECRET_PLACEHOLDER);

const withoutCode = ({ code, definedAt, ...guard }: TracedGuard): TracedGuard => guard;

/** A call of `callerOf` counts as a read of the whole event, whose fields do not include the caller. */
function withCallerRead(guard: TracedGuard, event: AnyEventObject): TracedGuard {
  const { code, reads = [] } = guard;
  if (!code?.includes('callerOf') || !reads.some(({ path }) => path.join() === 'event')) return guard;
  return { ...guard, reads: [...reads, { path: ['callerOf(event)'], value: callerOf(event) }] };
}

/** Evaluates the guards for an event. `before` has the state in which they refused it. */
export function explainRefusal(
  { redact }: EntitySource,
  before: Pick<AnyMachineSnapshot, 'machine' | 'value' | 'context'>,
  event: AnyEventObject,
  permitsHistory = true,
): Refusal {
  const machine = copies.get(before.machine) ?? before.machine.provide({});
  copies.set(before.machine, machine);
  const snapshot = machine.resolveState({ value: before.value, context: before.context });
  const guards = replayGuards(snapshot, event, explainGuard)
    .map((guard) => (permitsHistory ? withCallerRead(guard, event) : guard))
    .map((guard) => encodeGuard(guard, { redact, limits: { values: 50, characters: 200 } }, keepNothing))
    // The code of a guard that reads a secret may contain that secret.
    .map((guard) => (permitsHistory && !isHidden([guard]) ? guard : withoutCode(guard)));
  // A guard comes after its conditions.
  const whole = [...new Map(guards.map((guard) => [guard.transition, guard])).values()];
  if (whole.length > 0 && whole.every(({ outcome, threw }) => !outcome && !threw)) return { guards };
  return unknown(isHidden(guards) ? 'some of them are hidden' : 'it does not refuse the same event and context now');
}

export function explainStoredRefusal(source: EntitySource, step: StoredStep, before: StoredStep | undefined): Refusal {
  const { name, machine, version } = source;
  const { event, by, outcome, target } = step;
  if (!event || !outcome?.guards?.length) return { guards: [] };
  if (step.version !== version)
    return unknown(`version ${step.version} refused, and this instance runs version ${version}`);
  if (step.isCut) return unknown('the event is not stored whole');
  if (!before) return unknown('the state before the event has expired');
  try {
    let { snapshot } = restoreActor(name, machine, before.actor, { version }, IDLE_HOST).actor;
    for (const id of target) snapshot = snapshot.children[id].getSnapshot();
    const refusal = withClock(
      () => step.at,
      () => explainRefusal(source, snapshot, withCaller(event, by)),
    );
    if (refusal.caveat) return refusal;
    if (
      !outcome.guards.every((guard) =>
        refusal.guards.some(({ condition }) => guardLabel(condition) === guardLabel(guard)),
      )
    )
      return unknown('the machine has other guards now');
    const caveat = 'It reads a hidden value, so the original call may have been false for another reason.';
    return isHidden(refusal.guards) ? { ...refusal, caveat } : refusal;
  } catch {
    return unknown('the stored state does not fit the machine');
  }
}
