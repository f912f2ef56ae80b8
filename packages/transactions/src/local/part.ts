import { type Address, type Message, nodeOf } from '@synod/protocol';
import { toReceivedEvent, toTimedEvent } from '@synod/protocol/internal/define';
import { durableState, type HostStep, Stepper, type TimerEffect } from '@synod/protocol/internal/host';
import { wallTime } from '@synod/runtime/internal/hosting';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { CHARTS, OPENING_MESSAGES, pathOf, RESOURCE } from '../charts.ts';
import { type ChartItem, toReason } from '../messages.ts';
import type { Operation } from '../operation.ts';
import type { Timer } from '../scheduler.ts';
import type { Decision } from '../types.ts';
import type { HostContext } from './context.ts';
import type { Write } from './journal.ts';
import { nameOf, provenDecision, type Row } from './store.ts';

export interface PartOwner {
  /** The unfinished parts, by name. */
  readonly open: Map<string, Part>;
  /** The finished parts that collect the others' consent to forget, by name. */
  readonly forgetting: Map<string, Part>;
  /** Set at shutdown. No further transaction begins, and no further resource prepares. */
  readonly isClosing: boolean;
  /** Called when a coordinator's decision is durable. */
  decided(row: Row): void;
}

/**
 * One process of one transaction.
 * It steps a chart, stores its record, and sends its messages to other nodes once that is durable.
 * Only an open part has timers. Any other exists just long enough to answer a message.
 */
export abstract class Part {
  readonly row: Row;
  readonly name: string;
  readonly stepper: Stepper;
  /** For each process that has sent a message, the value of `timeouts` at its last one. */
  readonly heard = new Map<Address, number>();
  snapshot!: AnyMachineSnapshot;
  /** Set in an open participant whose resource may have prepared. */
  operation: Operation | undefined;
  /** The decision, once no crash can undo it. */
  durableDecision: Decision | undefined;
  protected readonly host: HostContext;
  protected readonly owner: PartOwner;
  protected readonly charts: (typeof CHARTS)[keyof typeof CHARTS];
  /** The number of timeouts in doubt. */
  protected timeouts = 0;
  readonly #timers = new Map<string, Timer>();
  #write: Write | undefined;
  #wasBlocked = false;
  #isReplaying = false;

  constructor(host: HostContext, owner: PartOwner, row: Row) {
    this.host = host;
    this.owner = owner;
    this.row = row;
    this.name = nameOf(row);
    this.charts = CHARTS[row.header.protocol];
    this.stepper = this.isCoordinator ? this.charts.coordinator : this.charts.participant;
  }

  get isCoordinator(): boolean {
    return this.row.self === this.row.header.coordinator;
  }

  get isOpen(): boolean {
    return this.owner.open.get(this.name) === this;
  }

  /** Whether the part has no decision, and can no longer abort alone. */
  get isUncertain(): boolean {
    return !this.row.decision && this.charts.hasVoted(this.row);
  }

  get isBlocked(): boolean {
    return this.#wasBlocked && !this.row.decision;
  }

  get state(): string {
    return pathOf(this.snapshot.value);
  }

  get waitingFor(): string[] {
    return [...new Set(this.awaited().map(nodeOf))];
  }

  /** Aborts the transaction if this part still may do so alone. */
  abstract giveUp(reason: string): void;

  protected abstract awaited(): readonly Address[];

  /** Continues the work that a restart interrupted. */
  protected abstract recover(): void;

  /** Brings a restored chart to the state in which the part had finished. */
  protected replay?(): void;

  /** Called once, when the decision is durable. */
  protected abstract decided(decision: Decision): void;

  /** Starts the chart of a part that has no record. */
  start(): this {
    const { self, header, chart } = this.row;
    const { coordinator, participants, prepareTimeoutMs, ordered, votesByNode } = header;
    const input = {
      coordinator,
      participants,
      ordered,
      votesByNode,
      ...this.charts.input(prepareTimeoutMs, this.isCoordinator),
    };
    const step = this.stepper.start(Stepper.input(self, 0, chart, input));
    // The initial values of the durable fields need no record.
    this.conclude(chart ? step : { ...step, changes: undefined });
    return this;
  }

  /** Starts the chart of an unfinished row. */
  resume(): void {
    const { decision } = this.row;
    this.owner.open.set(this.name, this);
    this.#write = this.host.journal.latest;
    this.start();
    this.recover();
    if (decision) this.#announce(decision);
  }

  /** Starts the chart of a finished row, without repeating its outputs. */
  restore(): this {
    this.#write = this.host.journal.latest;
    this.#isReplaying = true;
    this.start();
    this.replay?.();
    this.#isReplaying = false;
    return this;
  }

  receive({ message, from, reason }: ChartItem): void {
    // A message within the node does not wait for the disk, so its consequences must. Writes become durable in order.
    if (nodeOf(from) === this.host.node) this.#write = this.host.journal.latest;
    this.heard.set(from, this.timeouts);
    if (reason !== undefined) this.explain(reason);
    this.deliver(message, from);
  }

  deliver(message: Message, from: Address = this.row.header.coordinator): void {
    this.#take(toReceivedEvent(message, from, this.host.runtime.clock.now()));
  }

  whenDurable(effect: () => void): void {
    if (this.#write) this.#write.whenDurable(effect);
    else effect();
  }

  /** Removes the part from memory. No output waits for this write: after a crash, the part only finishes again. */
  finish(): void {
    if (!this.isOpen) return;
    for (const timer of this.#timers.values()) timer.cancel();
    this.row.finishedAt = wallTime(this.host.runtime.clock);
    this.host.store.save(this.row);
    this.owner.open.delete(this.name);
    // On an idle node, no other write would take this one along.
    if (this.owner.open.size === 0) this.host.journal.latest?.force();
  }

  /** Whether a process has not answered the latest attempts to decide. */
  protected isSilent(process: Address): boolean {
    return this.timeouts > 0 && (this.heard.get(process) ?? 0) < Math.max(1, this.timeouts - 2);
  }

  /** The delay with which a timer of the chart is set. */
  protected delayOf(delayMs: number): number {
    return delayMs;
  }

  /** Keeps the first reason for an abort. */
  protected explain(reason: string): void {
    if (!this.row.decision) this.row.reason ??= toReason(reason);
  }

  /** Stores the row. Later outputs wait for it. */
  protected save(): void {
    if (this.row.finishedAt === undefined) this.owner.open.set(this.name, this);
    this.host.store.save(this.row);
    this.#write = this.host.journal.latest;
  }

  protected itemFor(to: Address, message: Message): ChartItem {
    const { id, self, header, reason } = this.row;
    const proven = provenDecision(this.row);
    const item: ChartItem = { kind: 'chart', id, from: self, to, message: message as ChartItem['message'] };
    if (OPENING_MESSAGES.has(message.type)) item.header = header;
    if (reason !== undefined) item.reason = reason;
    if (proven) item.proven = proven;
    return item;
  }

  protected conclude({ snapshot, timers, outputs, changes }: HostStep): void {
    const { row, host } = this;
    this.snapshot = snapshot;
    if (this.#isReplaying) return;
    const emitted = (type: string) =>
      outputs.find((output) => output.kind === 'emit' && output.event.type === type) as
        | { event: { decision?: Decision } }
        | undefined;
    const decision = row.decision ? undefined : emitted('decided')?.event.decision;
    if (decision) row.decision = decision;
    if (emitted('forgettable')) this.#erase();
    else if (changes || decision) {
      row.chart = durableState(this.stepper.protocol.durable, snapshot.context);
      this.save();
    }
    if (this.isOpen) for (const timer of timers) this.#arm(timer);
    for (const output of outputs) {
      if (output.kind !== 'send' || output.to === RESOURCE) continue;
      const item = this.itemFor(output.to, output.message);
      if (nodeOf(item.to) === host.node) host.endpoint.send(host.node, item);
      else this.whenDurable(() => host.endpoint.send(nodeOf(item.to), item));
    }
    if (decision) this.#announce(decision);
    if (emitted('blocked')) this.block();
  }

  protected timedOut(event: EventObject): void {
    if (this.isUncertain) this.timeouts++;
    this.#take(toTimedEvent(event, this.host.runtime.clock.now()));
  }

  #announce(decision: Decision): void {
    this.whenDurable(() => {
      this.durableDecision = decision;
      this.decided(decision);
    });
  }

  #take(event: EventObject): void {
    if (!this.host.scheduler.isStopped) this.conclude(this.stepper.take(this.snapshot, event));
  }

  #arm(timer: TimerEffect): void {
    this.#timers.get(timer.id)?.cancel();
    if (timer.kind === 'cancelTimer') return void this.#timers.delete(timer.id);
    const fire = () => this.timedOut(timer.event);
    this.#timers.set(timer.id, this.host.scheduler.after(this.delayOf(timer.delayMs), fire));
  }

  #erase(): void {
    this.owner.forgetting.delete(this.name);
    this.host.store.erase(this.row);
    this.#write = this.host.journal.latest;
  }

  protected block(): void {
    if (this.#wasBlocked) return;
    this.#wasBlocked = true;
    const text = `Transaction ${this.row.id} is blocked, and keeps its locks; start or reconnect ${this.waitingFor.join(', ')}.`;
    this.host.runtime.warn('TRANSACTION_BLOCKED', text);
  }
}
