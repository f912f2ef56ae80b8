import { describeError } from '@synod/statechart/internal';
import type { WebSocket } from 'ws';
import { encodeTextFrame } from '../model/system/lines.ts';
import type { TourInfo } from '../model/system/tours.ts';
import type { InspectorServer, Tour, TourStage } from './options.ts';

/** A tour's private inspector. Its page connects through the main server. */
interface StagedInspector extends InspectorServer {
  attachPage(socket: WebSocket, mayAct: boolean): void;
}

/** Maximum number of concurrent tours. Each page has its own run. */
const MAX_RUNNING = 4;

/** Runs a tour for each page that asks for one, until that page leaves. */
export class TourRunner {
  readonly #tours: readonly Tour[];
  readonly #start: (stage: TourStage) => Promise<StagedInspector>;
  readonly #running = new Set<Promise<void>>();

  /** `start` creates a tour's private inspector. */
  constructor(tours: readonly Tour[], start: (stage: TourStage) => Promise<StagedInspector>) {
    this.#tours = tours;
    this.#start = start;
  }

  /** Sends a page the list of tours and starts the one with this id. Returns false if there is no such tour. */
  accept(socket: WebSocket, id: string | null): boolean {
    if (this.#tours.length === 0) return false;
    const tours = this.#tours.map(({ open: _, ...head }): TourInfo => head);
    socket.send(encodeTextFrame({ type: 'tours', tours }));
    const tour = this.#tours.find((each) => each.id === id);
    if (!tour) return false;
    const trouble = (text: string) => socket.send(encodeTextFrame({ type: 'trouble', text }));
    if (this.#running.size >= MAX_RUNNING) {
      trouble(`TOURS_FULL: ${MAX_RUNNING} tours are running. End one in another tab, and reload this page.`);
      return true;
    }
    const run: Promise<void> = this.#run(tour, socket)
      .catch((error: unknown) => trouble(`The tour could not run. ${describeError(error)}`))
      .finally(() => this.#running.delete(run));
    this.#running.add(run);
    return true;
  }

  /** Resolves when all running tours have stopped. A tour stops when its page disconnects. */
  async ended(): Promise<void> {
    await Promise.all(this.#running);
  }

  async #run(tour: Tour, socket: WebSocket): Promise<void> {
    const left = new Promise((resolve) => socket.once('close', resolve));
    const stage = await tour.open();
    const inspector = await this.#start(stage);
    try {
      if (socket.readyState !== socket.OPEN) return;
      // A tour's run is private to its page, so even read-only users may act on it.
      inspector.attachPage(socket, true);
      await stage.start?.(inspector);
      await left;
    } finally {
      await stage.stop?.();
      await inspector.stop();
    }
  }
}
