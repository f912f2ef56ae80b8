import type { RunStep } from '@synod/checker/internal';
import { type Address, type Message, nodeOf } from '@synod/protocol';
import { toReceivedEvent, viewOf } from '@synod/protocol/internal/define';
import { canonical } from '@synod/protocol/internal/values';
import type { EventObject } from 'xstate';
import type { Fields } from '../values/filled.ts';
import type { ClusterAction, ClusterExpectation, ClusterStart, ClusterStep, ExpectedMessage } from './case.ts';
import { type ClusterUnderTest, nameOfTimer, propertiesThatHold, protocolOfMember } from './cluster.ts';
import { changedContextFields, DryRunActor, type DryRunStep } from './dry-run-actor.ts';
import { sometimesTargetId } from './targets.ts';

/** The reproducible prefix of a checker run, as a test script. */
export interface DryRunScript {
  readonly start: readonly ClusterStart[];
  readonly steps: readonly ClusterStep[];
  /** The targets that each step covers. Entry 0 belongs to the start. */
  readonly covers: readonly (readonly string[])[];
  /** The number of steps of the run that were reproduced. */
  readonly repeated: number;
}

interface InFlightMessage {
  readonly id: number;
  /** Its sender, receiver and content. */
  readonly key: string;
  isTaken: boolean;
}

/**
 * Replays a checker run on the bare machines with frozen time, and records the expectations. The script ends at the
 * first step that cannot be reproduced, which happens if it depends on a field that the model ignores.
 */
export function dryRunCluster(cluster: ClusterUnderTest, run: readonly RunStep[]): DryRunScript {
  const dryRun = new DryRun(cluster);
  const failed = run.findIndex((step) => !dryRun.take(step));
  const { start, steps, covers } = dryRun;
  return { start, steps, covers, repeated: failed < 0 ? run.length : failed };
}

class DryRun {
  readonly start: ClusterStart[] = [];
  readonly steps: ClusterStep[] = [];
  readonly covers: string[][] = [];
  readonly #cluster: ClusterUnderTest;
  /** Each node has one actor. */
  readonly #actors: readonly DryRunActor[];
  readonly #inFlight: InFlightMessage[] = [];
  #held: readonly string[] = [];

  constructor(cluster: ClusterUnderTest) {
    this.#cluster = cluster;
    this.#actors = cluster.configuration.members.map(
      (member) => new DryRunActor(member, protocolOfMember(cluster, member)),
    );
    const covers = this.#actors.flatMap((actor) => {
      const started = actor.start();
      this.start.push({ at: actor.member.address, state: actor.snapshot.value, ...this.#outputsOf(actor, started) });
      return started.covers;
    });
    this.#cover(covers);
  }

  /** Replays one step of the checker's run. Returns false if it cannot be reproduced. */
  take(step: RunStep): boolean {
    if (step.kind === 'partition' || step.kind === 'heal') return true;
    if (step.kind === 'drop' || step.kind === 'lose') return this.#lose(this.#find(step));
    if (step.kind === 'crash' || step.kind === 'restart') {
      const actor = this.#actors.find(({ member }) => nodeOf(member.address) === step.node);
      if (actor?.up !== (step.kind === 'crash')) return false;
      if (actor.up) this.#crash(actor);
      else this.#noteTaken({ restart: step.node }, actor, actor.start(), { context: actor.first });
      return true;
    }
    const actor = this.#actors.find(({ member }) => member.address === step.actor);
    if (!actor) return false;
    // A message to a stopped actor is dropped.
    if (!actor.up || actor.snapshot.status !== 'active')
      return step.message !== undefined && this.#lose(this.#find(step));
    const given = this.#stimulus(step, actor);
    if (!given) return false;
    const before = actor.snapshot;
    const unsent = this.#inFlight.length;
    this.#noteTaken(given.action, actor, actor.take(given.event), before);
    if (step.kind !== 'cutShort') return true;
    // The node crashes after it has sent only some messages. `sent` is their bit mask.
    for (const [place, inFlight] of this.#inFlight.slice(unsent).entries())
      if ((((step.sent ?? 0) >> place) & 1) === 0) this.#lose(inFlight);
    this.#crash(actor);
    return true;
  }

  #stimulus(step: RunStep, actor: DryRunActor): { action: ClusterAction; event: EventObject } | undefined {
    const { message, from, timer, event } = step;
    if (message && from) {
      const inFlight = this.#find(step);
      if (!inFlight) return undefined;
      if (step.kind !== 'duplicate') inFlight.isTaken = true;
      return { action: { deliver: inFlight.id }, event: toReceivedEvent(message, from, 0) };
    }
    const at = actor.member.address;
    if (timer !== undefined) {
      const due = actor.timers.get(timer);
      if (!due) return undefined;
      const fire = nameOfTimer(timer, actor.timers.keys());
      actor.timers.delete(timer);
      return { action: { fire, at }, event: { ...due, at: 0 } as EventObject };
    }
    const { at: _, from: __, ...request } = event as EventObject & { readonly at?: number; readonly from?: Address };
    const asked = { request, at, ...(from && { from }) };
    return { action: asked, event: toReceivedEvent(request, from ?? `system@${nodeOf(at)}`, 0) };
  }

  /** Finds the oldest matching message in flight. A duplicating network may also reuse a delivered one. */
  #find({ actor, from, message }: RunStep): InFlightMessage | undefined {
    const key = canonical([from, actor, message]);
    const alike = this.#inFlight.filter((each) => each.key === key);
    const repeats = this.#cluster.configuration.network?.order === 'duplicating';
    return alike.find(({ isTaken }) => !isTaken) ?? (repeats ? alike[0] : undefined);
  }

  #lose(inFlight: InFlightMessage | undefined): boolean {
    if (!inFlight) return false;
    inFlight.isTaken = true;
    this.#note({ drop: inFlight.id });
    return true;
  }

  #crash(actor: DryRunActor): void {
    actor.crash();
    this.#note({ crash: nodeOf(actor.member.address) });
  }

  /** Notes a step with what has changed since `before`. */
  #noteTaken(
    action: ClusterAction,
    actor: DryRunActor,
    taken: DryRunStep,
    before: { value?: unknown; context: Fields },
  ): void {
    const { value, context: after } = actor.snapshot;
    const context = changedContextFields(before.context, after, this.#cluster.configuration.ignored);
    const changes = {
      ...(canonical(before.value) !== canonical(value) && { state: value }),
      ...(Object.keys(context).length > 0 && { context }),
    };
    this.#note({ ...action, ...changes, ...this.#outputsOf(actor, taken) }, taken.covers);
  }

  /** Returns the messages and events of a step, and puts messages to members in flight. */
  #outputsOf({ member }: DryRunActor, { outputs }: DryRunStep): Pick<ClusterExpectation, 'sends' | 'emits'> {
    const sends = outputs.flatMap((each) =>
      each.kind === 'emit' ? [] : this.#send(member.address, each.to, each.message),
    );
    const emits = outputs.flatMap((each) => (each.kind === 'emit' ? each.event : []));
    return { ...(sends.length > 0 && { sends }), ...(emits.length > 0 && { emits }) };
  }

  #send(from: Address, to: Address, message: Message): ExpectedMessage {
    if (!this.#actors.some(({ member }) => member.address === to)) return { to, message };
    const id = this.#inFlight.length + 1;
    this.#inFlight.push({ id, key: canonical([from, to, message]), isTaken: false });
    return { id, to, message };
  }

  #note(step: ClusterStep, covers: readonly string[] = []): void {
    const holds = this.#cover(covers);
    this.steps.push({ ...step, ...(holds.length > 0 && { holds }) });
  }

  /** Records the targets of a step. Returns the `sometimes` properties that have begun to hold. */
  #cover(covers: readonly string[]): readonly string[] {
    const views = this.#actors.map(({ member, snapshot, up }) => viewOf(member, snapshot, up));
    const now = propertiesThatHold(this.#cluster, views, ({ kind }) => kind === 'sometimes');
    const holds = now.filter((name) => !this.#held.includes(name));
    this.#held = now;
    this.covers.push([...covers, ...holds.map(sometimesTargetId)]);
    return holds;
  }
}
