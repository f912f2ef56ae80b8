import type { Timer } from '@synod/runtime';
import type { MovePlan } from '../../hosts/ownership.ts';
import type { EntityHost } from '../context.ts';
import type { EntityQueue } from '../turn/entity-queue.ts';
import type { ActiveEntities } from './active-entities.ts';

/** The time between two looks at the shards that wait to move, in milliseconds. */
const CHECK_MS = 250;

/** The part of `rebalanceMs` for which a new promise may wait for the next owner. */
const HOLD_SHARE = 1 / 5;

interface Move {
  readonly plan: MovePlan;
  beganAt: number;
  /** The promises that have run since `beganAt`. Undefined before the first look. */
  first: ReadonlySet<object> | undefined;
  /** Whether new promises wait for the next owner. */
  isHolding: boolean;
  /** The clock times at which the waiting promises of entities start here after all. */
  held: ReadonlyMap<EntityQueue, number>;
  isHandedOver: boolean;
}

/**
 * Keeps each shard that another host should own until none of its promises runs, for at most `rebalanceMs`.
 * New promises start as usual while the first ones run, because those may need them, or may never end.
 */
export class ShardMoves {
  readonly #host: EntityHost;
  readonly #active: ActiveEntities;
  readonly #moves = new Map<number, Move>();
  #timer: Timer | undefined;

  constructor(host: EntityHost, active: ActiveEntities) {
    this.#host = host;
    this.#active = active;
  }

  add(shards: readonly number[], plan: MovePlan): void {
    const start = { plan, beganAt: this.#host.context.clock.now(), first: undefined };
    for (const shard of shards)
      this.#moves.set(shard, { ...start, isHolding: false, held: new Map(), isHandedOver: false });
    this.check();
  }

  /** Call it when this instance stops serving the shards. */
  delete(shards: readonly number[]): void {
    for (const shard of shards) this.#moves.delete(shard);
    if (this.#moves.size === 0) this.#timer?.cancel();
  }

  /** Whether the promises that wait for the next owner will soon have one. */
  isEnding(shard: number): boolean {
    const move = this.#moves.get(shard);
    return !!move && move.isHolding && move.isHandedOver;
  }

  holdMs(shard: number): number {
    return this.#moves.get(shard)?.isHolding ? HOLD_SHARE * this.#host.context.rebalanceMs : 0;
  }

  check(): void {
    this.#timer?.cancel();
    if (this.#moves.size === 0) return;
    this.#timer = this.#host.context.clock.setTimer(() => this.check(), CHECK_MS);
    const busy = new Map(Array.from(this.#moves.keys(), (shard) => [shard, [] as EntityQueue[]]));
    for (const queue of this.#active.byRowId.values())
      if (queue.row.state.isBusy) busy.get(queue.row.location.shard)?.push(queue);
    // Idle shards go apart, so that they do not wait for the hand-over of the others.
    const due = { idle: new Map<MovePlan, number[]>(), busy: new Map<MovePlan, number[]>() };
    for (const [shard, move] of this.#moves) {
      const queues = busy.get(shard) ?? [];
      const state = move.isHandedOver ? undefined : this.#advance(shard, move, queues);
      if (state) move.isHandedOver = true;
      if (!this.#host.isLeaving(shard)) this.#limitHolds(move, queues);
      if (!state) continue;
      const shards = due[state].get(move.plan) ?? [];
      due[state].set(move.plan, shards);
      shards.push(shard);
    }
    for (const [plan, shards] of [...due.idle, ...due.busy]) plan.handOver(shards);
  }

  /** Returns the state of the shard if its hand-over is due. */
  #advance(shard: number, move: Move, queues: readonly EntityQueue[]): 'idle' | 'busy' | undefined {
    const { context, detachedCalls } = this.#host;
    const running = queues.flatMap(({ entity }) => entity.machine.promises);
    for (const call of detachedCalls) if (call.shard === shard) running.push(call);
    const [need, now] = [move.plan.needOf(shard), context.clock.now()];
    if (running.length === 0) return 'idle';
    if (need === 'urgent') return 'busy';
    if (need === 'none') return void Object.assign(move, { beganAt: now, first: undefined, isHolding: false });
    const leftMs = move.beganAt + context.rebalanceMs - now;
    move.first = new Set(running.filter((promise) => move.first?.has(promise) ?? true));
    move.isHolding = move.first.size === 0 || leftMs <= HOLD_SHARE * context.rebalanceMs;
    return leftMs <= 0 ? 'busy' : undefined;
  }

  /** Starts the promises that have waited long enough for the next owner. */
  #limitHolds(move: Move, queues: readonly EntityQueue[]): void {
    const now = this.#host.context.clock.now();
    const held = new Map<EntityQueue, number>();
    for (const queue of queues) {
      const { machine } = queue.entity;
      if (!machine.cell?.unstarted) continue;
      const until = move.held.get(queue) ?? now + machine.holdMs;
      if (move.isHolding && now < until) held.set(queue, until);
      else machine.cell.startPromises();
    }
    move.held = held;
  }
}
