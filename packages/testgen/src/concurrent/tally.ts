import type { ClientCoverage } from '../steps/race.ts';
import { UNDECIDED } from './describe.ts';
import type { RaceResult } from './player.ts';
import { overlapsOf } from './send.ts';

/** Counts what the concurrent parts of runs have covered. */
export class RaceTally {
  decided = 0;
  timeouts = 0;
  readonly undecided: Record<string, number> = {};
  readonly #pairs = new Map<string, readonly [string, string]>();
  #commands = 0;
  #comparesResults = false;
  #durations: readonly number[] = [];

  /** The median duration of recent commands. */
  get commandMs(): number {
    return this.#durations.toSorted((a, b) => a - b)[this.#durations.length >> 1] ?? 0;
  }

  add({ race, calls, order, mismatch, timedOut }: RaceResult): void {
    const durations = calls.flatMap(({ invokedAt, returnedAt }) => (returnedAt ? returnedAt - invokedAt : []));
    this.#durations = [...this.#durations, ...durations].slice(-50);
    const [overlaps, timeouts] = [overlapsOf(calls), calls.length - durations.length + (timedOut ? 1 : 0)];
    this.timeouts += timeouts;
    if (overlaps.length > 0 && (order || mismatch)) {
      this.decided++;
      this.#commands += calls.length;
      this.#comparesResults ||= order?.comparesResults === true;
      for (const pair of overlaps) {
        const types = pair.map(({ command }) => command.send.type).sort() as [string, string];
        this.#pairs.set(JSON.stringify(types), types);
      }
    } else if (!mismatch) {
      const other = race.commands.length === 0 ? 'noCommands' : overlaps.length === 0 ? 'noOverlap' : 'blind';
      const reason = UNDECIDED[timeouts > 0 ? 'timeout' : other];
      this.undecided[reason] = (this.undecided[reason] ?? 0) + 1;
    }
  }

  summary(clients: number, eventTypes: readonly string[]): ClientCoverage {
    const { decided, timeouts, undecided } = this;
    const pairs = [...this.#pairs.values()].sort();
    const neverOverlapped = eventTypes.filter((type) => !pairs.flat().includes(type));
    const [commands, comparesResults] = [this.#commands, this.#comparesResults];
    return { clients, decided, commands, pairs, neverOverlapped, comparesResults, timeouts, undecided };
  }
}
