import type { Timer } from '@synod/runtime';
import { rowIdOf } from '../../ids.ts';
import { stateIfReadable } from '../../row/state.ts';
import type { EntityService } from './service.ts';
import type { SharedWatch } from './watch.ts';

const ROUND_MS = 1_000;

/** The most rows in a round. The rows of finished entities may be large, and seldom change. */
const ROUND_ROWS = { missing: 256, finished: 16 };

/** Finds the creation of missing entities and the deletion of finished ones, which no owner reports. */
export class RowPoller {
  readonly #service: EntityService;
  /** The watches that have waited longest come first. */
  readonly #queue = new Map<string, SharedWatch>();
  readonly #reading = new Set<SharedWatch>();
  #timer: Timer | undefined;

  constructor(service: EntityService) {
    this.#service = service;
  }

  add(id: string, watch: SharedWatch): void {
    this.#queue.set(id, watch);
    this.#timer ??= this.#service.instance.clock.setTimer(() => this.#poll(), ROUND_MS);
  }

  delete(id: string): void {
    this.#queue.delete(id);
    if (this.#queue.size === 0) this.#timer = void this.#timer?.cancel();
  }

  #poll(): void {
    const [room, due] = [{ ...ROUND_ROWS }, new Map<string, SharedWatch>()];
    for (const [id, watch] of this.#queue)
      if (watch.isDormant && !this.#reading.has(watch) && room[watch.snapshot ? 'finished' : 'missing']-- > 0)
        due.set(id, watch);
    for (const [id, watch] of due) {
      this.#queue.delete(id);
      this.#queue.set(id, watch);
      void this.#read(id, watch);
    }
    this.#timer = this.#service.instance.clock.setTimer(() => this.#poll(), ROUND_MS);
  }

  /** The table joins the loads of a round. The owner is asked only after a change. */
  async #read(id: string, watch: SharedWatch): Promise<void> {
    this.#reading.add(watch);
    try {
      const state = stateIfReadable(await this.#service.instance.table.load(rowIdOf(id)));
      if ((state?.actor ? state.revision : undefined) !== watch.snapshot?.revision) await watch.refresh();
    } catch {
      // The read at the next heartbeat reports a lasting outage.
    }
    this.#reading.delete(watch);
  }
}
