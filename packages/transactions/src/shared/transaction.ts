import { type Address, actorOf, type Message } from '@synod/protocol';
import { toReceivedEvent, toTimedEvent } from '@synod/protocol/internal/define';
import { type DurableState, type HostStep, Stepper } from '@synod/protocol/internal/host';
import { wallTime } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { CHARTS, pathOf, RESOURCE } from '../charts.ts';
import type { RecordChange, StoredRecord } from '../decisions.ts';
import { COORDINATOR, toReason } from '../messages.ts';
import { describeSilence, Operation } from '../operation.ts';
import { backOffMs, type Timer } from '../scheduler.ts';
import type { Decision, TransactionInDoubt } from '../types.ts';
import { leaseMsOf, type SharedContext, withStore } from './context.ts';

const charts = CHARTS['two-phase'];

/** The least time for which a record stays if a paused instance may still prepare, or a late write may add it again. */
const KEEP_LONG_MS = 86_400_000;

/**
 * Runs the coordinator and all participants of one two-phase commit. The shared record is the coordinator's log.
 * An instance that takes over runs the charts as after a crash. So does one that finds another decision in the record.
 */
export class SharedTransaction {
  readonly id: string;
  readonly since: number;
  /** The operations whose resources have not applied the decision. */
  readonly pending = new Map<Address, Operation>();
  /** The decision, once nothing can change it. */
  decision: Decision | undefined;
  decidedAt: number | undefined;
  reason: string | undefined;
  /** The last failure of the store, while a write is repeated. */
  error: string | undefined;
  /** Whether a failed attempt to add the record may still take effect. After an erasure, that copy would be aborted. */
  hasLateWrite = false;
  /** Called after the decision, and after each resource that has applied it. */
  onProgress: () => void = () => {};
  readonly #host: SharedContext;
  readonly #onEnd: () => void;
  readonly #input: { coordinator: Address; participants: Address[]; ordered: boolean };
  readonly #snapshots = new Map<Address, AnyMachineSnapshot>();
  /** The participants whose resources may have prepared. */
  readonly #asked = new Set<Address>();
  /** The coordinator's messages that wait for its record. */
  #held: (() => void)[] | undefined;
  #voteTimer: Timer | undefined;
  #key: string | undefined;
  #isTaken = false;

  constructor(host: SharedContext, id: string, operations: Iterable<readonly [string, Uint8Array]>, onEnd: () => void) {
    const { node, settings, runtime } = host;
    this.#host = host;
    this.#onEnd = onEnd;
    this.id = id;
    this.since = wallTime(runtime.clock);
    for (const [name, bytes] of operations) this.pending.set(`${name}@${node}`, new Operation(host, id, name, bytes));
    this.#input = {
      ...charts.input(settings.prepareTimeoutMs, true),
      coordinator: `${COORDINATOR}@${node}`,
      participants: [...this.pending.keys()],
      ordered: settings.isOrdered,
    };
  }

  /** Asks for the votes. Only the instance that added the record may do so, and only once. */
  begin(key: string | undefined): void {
    const { coordinator, participants } = this.#input;
    this.#key = key;
    for (const each of [coordinator, ...participants]) this.#start(each);
    this.#deliver(coordinator, { type: 'coordinator.commit' }, coordinator);
  }

  /** Finishes a transaction that was begun earlier. Any of its resources may have prepared. */
  takeOver(record: StoredRecord): void {
    this.#isTaken = true;
    this.reason = 'Its instance stopped or stalled before the decision.';
    for (const each of this.#input.participants) {
      this.#asked.add(each);
      this.#start(each, { record: 'prepared' });
    }
    this.#recover(record);
  }

  /** Counts a missing vote as no, like the chart's timeout. It does nothing once all have voted. */
  giveUp(reason: string): void {
    const [awaited] = this.#awaited();
    if (!awaited) return;
    this.reason = reason;
    this.#deliver(this.#input.coordinator, { type: 'Vote', vote: 'no' } as Message, awaited);
  }

  inDoubt(): TransactionInDoubt[] {
    const { id, since, decision } = this;
    const blocked = !decision && this.error !== undefined;
    const describe = (process: Address, error: string | undefined): TransactionInDoubt => ({
      id,
      protocol: 'two-phase',
      ...(this.pending.has(process) && { resource: actorOf(process) }),
      state: pathOf(this.#snapshots.get(process)?.value),
      ...(decision && { decision }),
      blocked,
      waitingFor: [],
      since,
      ...(error !== undefined && { error }),
    });
    if (this.pending.size === 0) return [];
    const asked = [...this.pending].filter(([each]) => this.#asked.has(each));
    return [describe(this.#input.coordinator, this.error), ...asked.map(([each, { error }]) => describe(each, error))];
  }

  /** The participants whose votes the coordinator waits for. */
  #awaited(): Address[] {
    const snapshot = this.#snapshots.get(this.#input.coordinator);
    if (snapshot?.value !== charts.voting) return [];
    return [...this.#asked].filter((each) => !snapshot.context.votes.includes(each));
  }

  #stepperOf(process: Address): Stepper {
    return process === this.#input.coordinator ? charts.coordinator : charts.participant;
  }

  #start(process: Address, recovered?: DurableState): void {
    this.#carryOut(process, this.#stepperOf(process).start(Stepper.input(process, 0, recovered, this.#input)));
  }

  #deliver(to: Address, message: Message, from: Address): void {
    this.#take(to, toReceivedEvent(message, from, this.#host.runtime.clock.now()));
  }

  #take(process: Address, event: EventObject): void {
    const snapshot = this.#snapshots.get(process);
    if (snapshot && !this.#host.scheduler.isStopped)
      this.#carryOut(process, this.#stepperOf(process).take(snapshot, event));
  }

  #carryOut(process: Address, step: HostStep): void {
    const isCoordinator = process === this.#input.coordinator;
    this.#snapshots.set(process, step.snapshot);
    if (isCoordinator) this.#coordinate(step);
    for (const output of step.outputs) {
      if (output.kind !== 'send') continue;
      const { to, message } = output;
      if (to === RESOURCE && message.type === 'Lock') void this.#prepare(process);
      else if (to === RESOURCE) void this.#apply(process, message.type === 'Apply' ? 'commit' : 'abort');
      else if (isCoordinator && this.#held) this.#held.push(() => this.#deliver(to, message, process));
      else this.#deliver(to, message, process);
    }
  }

  /**
   * Stores the coordinator's decision, and sets its timer for votes.
   * No message is lost, so the other timers are not needed.
   */
  #coordinate({ snapshot: { value, context }, timers }: HostStep): void {
    const { scheduler, runtime } = this.#host;
    for (const timer of timers) {
      this.#voteTimer?.cancel();
      if (timer.kind !== 'setTimer' || value !== charts.voting) continue;
      this.#voteTimer = scheduler.after(timer.delayMs, () => {
        const awaited = this.#awaited();
        const operations = awaited.map((each) => this.pending.get(each));
        this.reason = toReason(`${awaited.map(actorOf).join(', ')} ${describeSilence(timer.delayMs, operations)}`);
        this.#take(this.#input.coordinator, toTimedEvent(timer.event, runtime.clock.now()));
      });
    }
    if (!this.decision && !this.#held && (context.committed || context.aborted))
      void this.#propose(context.committed ? 'commit' : 'abort');
  }

  async #propose(decision: Decision): Promise<void> {
    const change = { id: this.id, decision, reason: this.reason, leaseMs: leaseMsOf(this.#host) };
    // No other instance can commit, so this abort need not wait for the store.
    if (decision === 'abort' && !this.#isTaken) {
      withStore(this.#host, (store) => store.update(change)).catch(() => {});
      return this.#learn(change);
    }
    const held: (() => void)[] = [];
    this.#held = held;
    const record = await this.#write(change);
    // The record was erased or lost, so nothing is known. The scan for leftovers reports what the resources still hold.
    if (!record) return this.#onEnd();
    this.#held = undefined;
    if (record.decision !== decision) return this.#recover(record);
    this.#learn(record);
    for (const send of held) send();
  }

  /** Restarts the coordinator from the record. Without a commit, it presumes abort when the participants ask. */
  #recover(record: StoredRecord): void {
    const { coordinator, participants } = this.#input;
    if (record.decision) this.#learn(record);
    this.#start(coordinator, { committed: record.decision === 'commit' });
    for (const each of participants) this.#deliver(coordinator, { type: 'DecisionRequest' }, each);
  }

  #learn({ decision, reason }: Pick<StoredRecord, 'decision' | 'reason'>): void {
    this.decision = decision;
    this.reason = reason;
    this.decidedAt = this.#host.runtime.clock.now();
    this.onProgress();
  }

  async #prepare(participant: Address): Promise<void> {
    this.#asked.add(participant);
    const { prepareTimeoutMs } = this.#host.settings;
    const refusal = await this.pending.get(participant)?.prepare({ ...this.#input, key: this.#key, prepareTimeoutMs });
    if (refusal) this.reason ??= toReason(`${actorOf(participant)} ${refusal}`);
    this.#deliver(participant, { type: refusal ? 'Refused' : 'Locked' }, RESOURCE);
  }

  async #apply(participant: Address, decision: Decision): Promise<void> {
    if (this.#asked.has(participant) && !(await this.pending.get(participant)?.apply(decision))) return;
    this.pending.delete(participant);
    this.#deliver(participant, { type: 'Done' }, RESOURCE);
    this.onProgress();
    if (this.pending.size > 0) return;
    const keepMs = Math.max(this.#host.settings.keyTtlMs, this.#isTaken || this.hasLateWrite ? KEEP_LONG_MS : 0);
    await this.#write({ id: this.id, decision, reason: this.reason, keepMs });
    this.#onEnd();
  }

  async #write(change: RecordChange): Promise<StoredRecord | undefined> {
    for (let failures = 0; ; failures++) {
      try {
        const record = await withStore(this.#host, (store) => store.update(change));
        this.error = undefined;
        return record;
      } catch (error) {
        this.error = describeError(error);
        await this.#host.scheduler.sleep(backOffMs(failures));
      }
    }
  }
}
