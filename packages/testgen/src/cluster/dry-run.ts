import type { RunStep } from '@synod/checker/internal';
import { type Address, type Message, nodeOf } from '@synod/protocol';
import { canonical, toReceivedEvent } from '@synod/protocol/internal';
import type { EventObject } from 'xstate';
import type { ClusterAction, ClusterExpectation, ClusterStart, ClusterStep, ExpectedMessage } from './case.ts';
import { type ClusterUnderTest, nameOfTimer, protocolOfMember, satisfiedSometimesProperties } from './cluster.ts';
import { changedContextFields, DryRunActor, type DryRunStep } from './dry-run-actor.ts';
import { sometimesTargetId, targetsCoveredBy } from './targets.ts';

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
  readonly from: Address;
  readonly to: Address;
  readonly key: string;
  readonly message: Message;
  isTaken: boolean;
}

/**
 * Replays a checker run on the bare machines with frozen time, and records the expectations. The script ends at the first step that cannot
 * be reproduced, which happens if it depends on a field that the model ignores.
 */
export function dryRunCluster(cluster: ClusterUnderTest, run: readonly RunStep[]): DryRunScript {
  return new DryRun(cluster).play(run);
}

class DryRun {
  readonly #cluster: ClusterUnderTest;
  readonly #actors: Map<Address, DryRunActor>;
  readonly #inFlight: InFlightMessage[] = [];
  readonly #start: ClusterStart[] = [];
  readonly #steps: ClusterStep[] = [];
  readonly #covers: string[][] = [];
  #held: readonly string[] = [];

  constructor(cluster: ClusterUnderTest) {
    this.#cluster = cluster;
    const { members } = cluster.configuration;
    this.#actors = new Map(
      members.map((member) => [member.address, new DryRunActor(member, protocolOfMember(cluster, member))]),
    );
  }

  play(run: readonly RunStep[]): DryRunScript {
    this.#begin();
    let repeated = 0;
    for (const step of run) {
      if (!this.#step(step)) break;
      repeated++;
    }
    return { start: this.#start, steps: this.#steps, covers: this.#covers, repeated };
  }

  #begin(): void {
    const covers: string[] = [];
    for (const [at, actor] of this.#actors) {
      covers.push(...targetsCoveredBy(actor.started.step, actor.protocol));
      this.#start.push({ at, state: actor.snapshot.value, ...this.#outputsOf(actor, actor.started) });
    }
    this.#held = satisfiedSometimesProperties(this.#cluster, this.#views());
    this.#covers.push([...covers, ...this.#held.map(sometimesTargetId)]);
  }

  #views() {
    return [...this.#actors.values()].map((actor) => actor.view);
  }

  /** Replays one step of the checker's run. Returns false if it cannot be reproduced. */
  #step(step: RunStep): boolean {
    switch (step.kind) {
      case 'partition':
      case 'heal':
        return true;
      case 'crash':
        return this.#crash(step.node);
      case 'restart':
        return this.#restart(step.node);
      case 'drop':
      case 'lose':
        return this.#drop(step);
      default:
        return this.#taken(step);
    }
  }

  #taken(step: RunStep): boolean {
    const actor = step.actor && this.#actors.get(step.actor);
    if (!actor) return false;
    // A message to a stopped actor is dropped.
    if (!actor.takesEvents) return step.message !== undefined && this.#drop(step);
    const given = this.#stimulus(step, actor);
    if (!given) return false;
    const before = actor.snapshot;
    const played = actor.take(given.event);
    const isMoved = canonical(before.value) !== canonical(actor.snapshot.value);
    const unsent = this.#inFlight.length;
    this.#note(
      given.action,
      {
        ...(isMoved && { state: actor.snapshot.value }),
        ...this.#changed(before.context, actor),
        ...this.#outputsOf(actor, played),
      },
      targetsCoveredBy(played.step, actor.protocol),
    );
    if (step.kind === 'cutShort') this.#cutShort(actor, unsent, step.sent ?? 0);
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
    const at = actor.address;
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
    const key = canonical(message);
    const alike = this.#inFlight.filter((each) => each.to === actor && each.from === from && each.key === key);
    const repeats = this.#cluster.configuration.network?.order === 'duplicating';
    return alike.find(({ isTaken }) => !isTaken) ?? (repeats ? alike[0] : undefined);
  }

  #drop(step: RunStep): boolean {
    const inFlight = this.#find(step);
    if (!inFlight) return false;
    this.#lose(inFlight);
    return true;
  }

  #lose(inFlight: InFlightMessage): void {
    inFlight.isTaken = true;
    this.#note({ drop: inFlight.id }, {}, []);
  }

  /** Crashes a node after it sent only some messages of its last step. `sent` is their bit mask. */
  #cutShort(actor: DryRunActor, first: number, sent: number): void {
    for (const [place, inFlight] of this.#inFlight.slice(first).entries())
      if (((sent >> place) & 1) === 0) this.#lose(inFlight);
    this.#crash(nodeOf(actor.address));
  }

  #crash(node: string): boolean {
    const those = this.#on(node).filter(({ up }) => up);
    if (those.length === 0) return false;
    for (const actor of those) actor.crash();
    this.#note({ crash: node }, {}, []);
    return true;
  }

  #restart(node: string): boolean {
    const [actor] = this.#on(node);
    if (!actor || actor.up) return false;
    const played = actor.restart();
    this.#note(
      { restart: node },
      { state: actor.snapshot.value, ...this.#changed(actor.first, actor), ...this.#outputsOf(actor, played) },
      targetsCoveredBy(played.step, actor.protocol),
    );
    return true;
  }

  #on(node: string): readonly DryRunActor[] {
    return [...this.#actors.values()].filter(({ address }) => nodeOf(address) === node);
  }

  /** Returns the changed context fields, if any. */
  #changed(before: Fields, { snapshot }: DryRunActor): Pick<ClusterExpectation, 'context'> {
    const context = changedContextFields(before, snapshot.context, this.#cluster.configuration.ignored);
    return Object.keys(context).length > 0 ? { context } : {};
  }

  /** Returns the messages and events of a step, and puts messages to members in flight. */
  #outputsOf(actor: DryRunActor, { outputs }: DryRunStep): Pick<ClusterExpectation, 'sends' | 'emits'> {
    const sends: ExpectedMessage[] = [];
    const emits: EventObject[] = [];
    for (const output of outputs) {
      if (output.kind === 'emit') emits.push(output.event);
      else sends.push(this.#send(actor.address, output.to, output.message));
    }
    return { ...(sends.length > 0 && { sends }), ...(emits.length > 0 && { emits }) };
  }

  #send(from: Address, to: Address, message: Message): ExpectedMessage {
    if (!this.#actors.has(to)) return { to, message };
    const id = this.#inFlight.length + 1;
    this.#inFlight.push({ id, from, to, message, key: canonical(message), isTaken: false });
    return { id, to, message };
  }

  #note(action: ClusterAction, expectation: ClusterExpectation, covers: readonly string[]): void {
    const now = satisfiedSometimesProperties(this.#cluster, this.#views());
    const holds = now.filter((name) => !this.#held.includes(name));
    this.#held = now;
    this.#steps.push({ ...action, ...expectation, ...(holds.length > 0 && { holds }) });
    this.#covers.push([...covers, ...holds.map(sometimesTargetId)]);
  }
}

type Fields = Readonly<Record<string, unknown>>;
