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
  readonly #durations = new Map<string, readonly number[]>();

  /** The median duration of the recent commands of a type, in milliseconds. */
  readonly durationOf = ({ type }: { readonly type: string }): number => {
    const recent = this.#durations.get(type) ?? [];
    return recent.toSorted((a, b) => a - b)[recent.length >> 1] ?? 0;
  };

  add({ race, calls, order, mismatch, timedOut }: RaceResult): void {
    let timeouts = timedOut ? 1 : 0;
    for (const { command, invokedAt, returnedAt } of calls) {
      const { type } = command.send;
      if (returnedAt === undefined) timeouts++;
      else this.#durations.set(type, [...(this.#durations.get(type) ?? []), returnedAt - invokedAt].slice(-15));
    }
    const overlaps = overlapsOf(calls);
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
    const commands = this.#commands;
    const comparesResults = this.#comparesResults;
    return { clients, decided, commands, pairs, neverOverlapped, comparesResults, timeouts, undecided };
  }
}
