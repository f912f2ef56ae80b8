import { SynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/protocol/internal';
import { type ModelPath, stimuliOfPath } from '../conformance/graph.ts';
import type { RunSeries } from '../conformance/run-series.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import { mismatchOf, type SystemMismatch } from '../conformance/system.ts';
import { LINGER_MS } from '../play/uncaught.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import { type ClientCoverage, MAX_CLIENTS } from '../steps/race.ts';
import { sendStepOf } from '../steps/step.ts';
import type { TestSubject } from '../steps/subject.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { realTime } from '../values/real-time.ts';
import { findObstacle, type Obstacle, sendablePath } from './allowed.ts';
import { ConflictChooser } from './conflicts.ts';
import { type Race, RacePlayer, type RaceResult } from './player.ts';
import { shrinkRace } from './shrink.ts';
import { RaceTally } from './tally.ts';

const NOTES: Partial<Record<Obstacle, string>> = {
  refusal:
    'Commands were not sent together if the model refuses one of them in some order. To test such races, as of a double booking, allow their events in "refusals".',
  size: 'Some runs had fewer commands than planned, because more would have had too many orders.',
};

/** How long to look for the run that caused an uncaught error. */
const MAX_TRACING_MS = 10_000;

/** @throws SynodError `CHECK_OPTIONS`. */
export function validateClients({ clients, adapter }: { readonly clients?: number; readonly adapter?: unknown }): void {
  if (clients === undefined) return;
  if (!Number.isInteger(clients) || clients < 2 || clients > MAX_CLIENTS)
    throw new SynodError(
      'CHECK_OPTIONS',
      `"clients" must be a whole number from 2 to ${MAX_CLIENTS}, but is ${displayValueOnOneLine(clients)}.`,
    );
  if (!adapter) throw new SynodError('CHECK_OPTIONS', 'Concurrent clients need a real system; give an adapter.');
}

interface ClientOptions {
  readonly subject: TestSubject;
  readonly adapter: AnyAdapter;
  readonly signal: AbortSignal | undefined;
  readonly clients?: number;
  readonly seed?: number;
  readonly deadlineMs?: number;
}

/** Turns planned runs into races, plays them, and keeps what they have covered. */
export class ClientRuns {
  readonly #survey: ModelSurvey;
  readonly #player: RacePlayer;
  readonly #series: RunSeries;
  readonly #clients: number;
  readonly #chooser: ConflictChooser;
  readonly #tally = new RaceTally();
  readonly #notes = new Set<string>();
  /** The runs whose background work may still throw. The latest comes first. */
  #recent: (RaceResult & { readonly endedAt: number })[] = [];
  #planned: Race | undefined;

  /** Returns undefined if the options ask for no clients. */
  static of(
    { subject, adapter, signal, clients, seed = 1, deadlineMs }: ClientOptions,
    survey: ModelSurvey,
    series: RunSeries,
  ) {
    const options = { ...(signal && { signal }), ...(deadlineMs !== undefined && { deadlineMs }) };
    return clients
      ? new ClientRuns(survey, new RacePlayer(subject, adapter, options), series, seed, clients)
      : undefined;
  }

  constructor(survey: ModelSurvey, player: RacePlayer, series: RunSeries, seed: number, clients: number) {
    this.#series = series;
    this.#survey = survey;
    this.#player = player;
    this.#clients = clients;
    this.#chooser = new ConflictChooser(survey, seed, clients, (world, commands) => {
      const obstacle = findObstacle(survey, world, commands, player.rules);
      if (obstacle && NOTES[obstacle]) this.#notes.add(NOTES[obstacle]);
      return !obstacle;
    });
  }

  summary(otherNotes: readonly string[]): { readonly concurrency: ClientCoverage; readonly notes: readonly string[] } {
    const concurrency = this.#tally.summary(this.#clients, this.#survey.eventTypes);
    return { concurrency, notes: [...otherNotes, ...this.#notes] };
  }

  /** Makes the next race from a run of the model. */
  async plan(planned: ModelPath): Promise<void> {
    const { input } = planned;
    // Only an instance of the system can tell which commands it takes.
    if (!this.#planned) await this.#player.play({ input, prefix: [], commands: [] });
    this.#planned = withPatchedGlobals(() => {
      const path = sendablePath(this.#survey.graph, planned, this.#player.rules);
      const { prefix = path, commands = [] } = this.#chooser.choose(path, this.#tally.durationOf) ?? {};
      return { input, prefix: stimuliOfPath(prefix), commands };
    });
  }

  /** Plays the planned race. `path` is what the system has done, with the commands in an order that fits. */
  async play(isLast: boolean): Promise<readonly [path: ModelPath, found: SystemMismatch | undefined]> {
    const race = this.#planned as Race;
    const result = await this.#player.play(race);
    this.#tally.add(result);
    const since = (this.#recent[0]?.endedAt ?? 0) - LINGER_MS;
    this.#recent = [{ ...result, endedAt: realTime.now() }, ...this.#recent.filter(({ endedAt }) => endedAt >= since)];
    const { graph } = this.#survey;
    const commands = result.order?.calls.map(({ command }) => sendStepOf(command)) ?? [];
    const steps = result.timedOut ? [] : [...race.prefix, ...commands];
    const path = withPatchedGlobals(() => graph.follow(graph.start(race.input) as ModelPath, steps));
    const error = await this.#series.uncaught(isLast);
    const mismatch = result.mismatch ?? (error && mismatchOf(result.test, error));
    return [path, mismatch && withRace({ ...result, mismatch })];
  }

  /** Shrinks the failure of the last run. One that needs no concurrency goes on to `shrinkSteps`. */
  async shrink(found: SystemMismatch, shrinkSteps: (found: SystemMismatch) => Promise<SystemMismatch | undefined>) {
    if (found.hangs) return found;
    const last = { ...(this.#recent[0] as RaceResult), mismatch: found };
    const cause = found.isUncaught ? await this.#trace() : undefined;
    const { failure, ...counts } = await shrinkRace(this.#survey, this.#player, cause ?? last);
    const shrunk = failure.calls.length > 0 ? withRace(failure, counts) : await shrinkSteps(withRace(failure));
    if ((!shrunk || shrunk.race?.failed === 0) && this.#tally.timeouts > 0)
      this.#notes.add(
        'A request that timed out in an earlier run may have changed this one. Give each run its own data.',
      );
    return shrunk;
  }

  /** Looks for the run that has caused an uncaught error. */
  async #trace(): Promise<RaceResult | undefined> {
    this.#player.lingers = true;
    await realTime.sleep(LINGER_MS);
    const end = realTime.now() + MAX_TRACING_MS;
    for (const { race } of this.#recent) {
      const result = realTime.now() < end ? await this.#player.play(race) : undefined;
      if (result?.mismatch) return result;
    }
    return undefined;
  }
}

const withRace = ({ mismatch, race: { commands }, history }: RaceResult, { repeats = 0, failed = 0 } = {}) => ({
  ...(mismatch as SystemMismatch),
  ...(history.length > 0 && { race: { commands, history, repeats, failed } }),
});
