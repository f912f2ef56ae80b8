import type { Operation } from '@synod/checker/history';
import { isSynodError, SynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/protocol/internal';
import { eventWithCaller } from '@synod/statechart/internal';
import { StepTimer } from '../conformance/step-timer.ts';
import { recordModelRun } from '../conformance/suite.ts';
import { findMismatch, mismatchOf, mismatchWith, type SystemMismatch } from '../conformance/system.ts';
import type { SystemPlayer } from '../conformance/system-player.ts';
import { StepFailed } from '../play/failure.ts';
import { assertIdsShown } from '../play/performer.ts';
import { describeStimulus, type PlayedSteps } from '../play/play.ts';
import { hasResults } from '../play/results.ts';
import type { ClientCommand, FailedRace } from '../steps/race.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { AnyEvent, Stimulus } from '../steps/test-case.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { realTime } from '../values/real-time.ts';
import type { CommandRules } from './allowed.ts';
import { describeMisfit, describeNearest, historyOf } from './describe.ts';
import { FinalObserver, lacksId } from './final-state.ts';
import { findOrders, type Order } from './orders.ts';
import { type Call, CallLog, isTimeout } from './send.ts';

/** Sequential steps, followed by concurrent commands. */
export interface Race {
  readonly input: unknown;
  readonly prefix: readonly Stimulus[];
  readonly commands: readonly ClientCommand[];
}

export interface RaceResult {
  readonly race: Race;
  /** The sequential steps with their expectations, and the history of the commands if they were sent. */
  readonly played: Pick<SystemMismatch, 'test' | 'race'>;
  readonly mismatch?: SystemMismatch;
  /** Empty if the run ended before its commands. */
  readonly calls: readonly Call[];
  /** An order that fits all that was compared. Absent if nothing was. */
  readonly order?: Order;
  /** Whether a sequential step or the final observation has timed out. */
  readonly timedOut?: boolean;
}

/** The progress of a run's concurrent commands. It remains readable if the run is abandoned. */
interface Progress {
  log?: CallLog;
  isSending?: boolean;
  hasResults?: boolean;
  observation?: Pick<Operation, 'invokedAt' | 'returnedAt' | 'output'>;
  order?: Order;
  timedOut?: boolean;
  message?: string;
}

/** The least deadline of the final observation in a quick run. */
const QUICK_DEADLINE_MS = 5;

/** Plays races on new instances of a system, and judges them. */
export class RacePlayer {
  readonly system: SystemPlayer;
  /** The longest time that the system has taken to show a result. */
  #lagMs = 0;

  constructor(system: SystemPlayer) {
    this.system = system;
  }

  /** Known after the first run. */
  get rules(): CommandRules {
    return this.system.instance ?? {};
  }

  get isAborted(): boolean {
    return this.system.options.signal?.aborted === true;
  }

  /** A quick run waits only a short time for a final state that fits, so its failure needs a confirmation. */
  async play(race: Race, isQuick = false): Promise<RaceResult> {
    const { subject, adapter, series } = this.system;
    const { test, start, steps } = withPatchedGlobals(() => recordModelRun(subject, race.input, race.prefix));
    const { world } = steps.at(-1)?.taken ?? start;
    const progress: Progress = {};
    const afterSteps = async (played: PlayedSteps) => {
      this.#lagMs = Math.max(this.#lagMs, played.lagMs);
      const deadlineMs = Math.min(played.deadlineMs, isQuick ? QUICK_DEADLINE_MS + 3 * this.#lagMs : Infinity);
      if (race.commands.length > 0) await this.#race(world, race.commands, { ...played, deadlineMs }, progress);
    };
    const options = { ...this.system.options, afterSteps };
    const found = await findMismatch(adapter, test, options, series.lingerMs).catch((error) => {
      if (!isSynodError(error, 'ADAPTER_FAILED')) throw error;
      if (progress.isSending)
        return { ...mismatchWith(test, 'A command did not finish within a minute.'), hangs: true };
      // A system that has failed may also fail to stop.
      if (!progress.message) throw isSynodError(error.cause) ? error.cause : error;
      return undefined;
    });
    const { log, message, order, timedOut = false } = progress;
    const calls = log?.calls ?? [];
    const played = { test, ...(calls.length > 0 && { race: raceSoFar(race.commands, progress) }) };
    const result = { race, played, calls };
    if (this.isAborted) return result;
    if (found && !found.isUncaught && isTimeoutOfRequest(found.error)) return { ...result, timedOut: true };
    const mismatch = found ?? (message && mismatchWith(test, message));
    return { ...result, timedOut, ...(mismatch ? { mismatch: { ...played, ...mismatch } } : order && { order }) };
  }

  async #race(world: SubjectState, commands: readonly ClientCommand[], played: PlayedSteps, progress: Progress) {
    const { system, deadlineMs } = played;
    if (!system.send)
      throw new SynodError('ADAPTER_INCOMPLETE', 'Clients send events, but the adapter has no method "send"; add it.');
    let { ids } = played;
    const events = commands.map(({ send, by }) => {
      assertIdsShown(ids, world.context, { send }, () => `The concurrent command ${describeStimulus({ send })}`);
      const substituted = ids.substitute({ send });
      ids = substituted.ids;
      return eventWithCaller(deepCopy({ ...(substituted.stimulus as { readonly send: AnyEvent }), by }));
    });
    await system.setGuards?.({});
    const log = new CallLog();
    Object.assign(progress, { log, isSending: true, hasResults: hasResults(system) });
    if (StepTimer.latest) StepTimer.latest.race = () => raceSoFar(commands, progress);
    await log.sendAll(commands, (command) =>
      system.send?.(events[commands.indexOf(command)] as AnyEvent, command.client),
    );
    progress.isSending = false;
    const { orders, misfit } = findOrders(this.system.subject, system, { world, ids }, log.calls);
    if (misfit && orders.length === 0) {
      progress.message = describeMisfit(misfit, log.calls);
      return;
    }
    // The state after only some of the commands might fit by chance.
    const settleMs = system.settleMs ?? Math.min(deadlineMs, 2 * played.lagMs);
    if (settleMs > 0) await realTime.sleep(settleMs);
    const [observer, invokedAt] = [new FinalObserver(played), log.now()];
    const { order, fits, compared, error, lagMs = 0 } = await observer.settle(orders, deadlineMs);
    this.#lagMs = Math.max(this.#lagMs, lagMs);
    if (fits) Object.assign(progress, (compared || order.comparesResults) && { order });
    else if (isTimeoutOfRequest(error)) progress.timedOut = true;
    else if (!orders.some((each) => lacksId(system, each))) {
      progress.observation = { invokedAt, returnedAt: log.now(), output: observer.observed };
      progress.message = describeNearest(order, log.calls, mismatchOf({ steps: [] }, error).broken.message);
    }
  }
}

function raceSoFar(commands: readonly ClientCommand[], { log, hasResults, observation }: Progress): FailedRace {
  return { commands, history: historyOf(log?.calls ?? [], hasResults, observation), repeats: 0, failed: 0 };
}

/** An assertion that has waited in vain is a failure, whatever its error is called. */
const isTimeoutOfRequest = (error: unknown): boolean =>
  error instanceof StepFailed ? error.field === 'result' && isTimeout(error.cause) : isTimeout(error);
