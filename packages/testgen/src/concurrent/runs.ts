import { SynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { type ModelPath, stimuliOfPath } from '../conformance/graph.ts';
import { sendablePath } from '../conformance/preconditions.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import { mismatchOf, type SystemMismatch } from '../conformance/system.ts';
import type { SystemPlayer } from '../conformance/system-player.ts';
import { type ClientCoverage, MAX_CLIENTS } from '../steps/race.ts';
import { sendStepOf } from '../steps/step.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { findObstacle, type Obstacle } from './allowed.ts';
import { ConflictChooser } from './conflicts.ts';
import { playRace, type Race, type RaceResult } from './player.ts';
import { shrinkRace } from './shrink.ts';
import { RaceTally } from './tally.ts';

const NOTES: Partial<Record<Obstacle, string>> = {
  refusal:
    'Commands were not sent together if the model refuses one of them in some order. To test such races, as of a double booking, allow their events in "refusals".',
  size: 'Some runs had fewer commands than planned, because more would have had too many orders.',
};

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

/** Turns planned runs into races, plays them, and keeps what they have covered. */
export class ClientRuns {
  readonly #survey: ModelSurvey;
  readonly #player: SystemPlayer;
  readonly #clients: number;
  readonly #chooser: ConflictChooser;
  readonly #tally = new RaceTally();
  readonly #notes = new Set<string>();

  constructor(survey: ModelSurvey, player: SystemPlayer, seed: number, clients: number) {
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
  plan(planned: ModelPath): Race {
    return withPatchedGlobals(() => {
      const path = sendablePath(this.#survey.graph, planned, this.#player.rules.refusals);
      const { prefix = path, commands = [] } = this.#chooser.choose(path, this.#tally.durationOf) ?? {};
      return { input: planned.input, prefix: stimuliOfPath(prefix), commands };
    });
  }

  /** `path` is what the system has done, with the commands in an order that fits. */
  async play(race: Race, isLast: boolean): Promise<readonly [path: ModelPath, found: SystemMismatch | undefined]> {
    // The series may repeat the race to trace an error. Only the first result counts.
    const results: RaceResult[] = [];
    const run = async () => {
      results.push(await playRace(this.#player, race));
      return results.at(-1)?.mismatch;
    };
    const blame = (error: Error) =>
      results[0]?.mismatch ?? { ...mismatchOf({ steps: [] }, error), ...results[0]?.played };
    const found = await this.#player.series.play(run, blame, isLast);
    const [result] = results;
    if (result) this.#tally.add(result);
    const commands = result?.order?.calls.map(({ command }) => sendStepOf(command)) ?? [];
    const steps = result?.timedOut ? [] : [...race.prefix, ...commands];
    return [withPatchedGlobals(() => this.#survey.graph.run(race.input, steps) as ModelPath), found];
  }

  /** Shrinks a failure. One that needs no concurrency goes on to `shrinkSteps`. */
  async shrink(found: SystemMismatch, shrinkSteps: (found: SystemMismatch) => Promise<SystemMismatch | undefined>) {
    if (found.hangs) return found;
    const failure = found.race ? await shrinkRace(this.#survey, this.#player, found) : found;
    const shrunk = failure.race ? failure : await shrinkSteps(failure);
    if ((!shrunk || shrunk.race?.failed === 0) && this.#tally.timeouts > 0)
      this.#notes.add(
        'A request that timed out in an earlier run may have changed this one. Give each run its own data.',
      );
    return shrunk;
  }
}
