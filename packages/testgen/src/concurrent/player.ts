import type { Operation } from '@synod/checker/history';
import { isSynodError, SynodError } from '@synod/protocol';
import { eventWithCaller, withPatchedGlobals } from '@synod/statechart/internal';
import { StepTimer } from '../conformance/step-timer.ts';
import { recordModelRun } from '../conformance/suite.ts';
import { findMismatch, mismatchOf, mismatchWith, type SystemMismatch } from '../conformance/system.ts';
import type { SystemPlayer } from '../conformance/system-player.ts';
import { StepFailed } from '../play/failure.ts';
import { describeStimulus, type PlayedSteps } from '../play/play.ts';
import { hasResults } from '../play/results.ts';
import type { ClientCommand, FailedRace } from '../steps/race.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { AnyEvent, Stimulus } from '../steps/test-case.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { realTime } from '../values/real-time.ts';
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
  readonly commands: readonly ClientCommand[];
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

/**
 * Plays a race on a new instance of a system, and judges it.
 * A quick run waits only a short time for a final state that fits, so its failure needs a confirmation.
 */
export async function playRace(player: SystemPlayer, race: Race, isQuick = false): Promise<RaceResult> {
  const { subject, adapter, series } = player;
  const { test, start, steps } = withPatchedGlobals(() => recordModelRun(subject, race.input, race.prefix));
  const { world } = steps.at(-1)?.taken ?? start;
  const progress: Progress = { commands: race.commands };
  const afterSteps = async (played: PlayedSteps) => {
    player.lagMs = Math.max(player.lagMs, played.lag.ms);
    const deadlineMs = Math.min(played.deadlineMs, isQuick ? QUICK_DEADLINE_MS + 3 * player.lagMs : Infinity);
    if (race.commands.length > 0) await sendAndJudge(player, world, { ...played, deadlineMs }, progress);
  };
  const options = { ...player.options, afterSteps };
  const found = await findMismatch(adapter, test, options, series.lingerMs).catch((error) => {
    if (!isSynodError(error, 'ADAPTER_FAILED')) throw error;
    if (progress.isSending) return { ...mismatchWith(test, 'A command did not finish within a minute.'), hangs: true };
    // A system that has failed may also fail to stop.
    if (!progress.message) throw isSynodError(error.cause) ? error.cause : error;
    return undefined;
  });
  const { log, message, order, timedOut = false } = progress;
  const calls = log?.calls ?? [];
  const played = { test, ...(calls.length > 0 && { race: raceSoFar(progress) }) };
  const result = { race, played, calls };
  if (options.signal?.aborted) return result;
  if (found && !found.isUncaught && isTimeoutOfRequest(found.error)) return { ...result, timedOut: true };
  const mismatch = found ?? (message && mismatchWith(test, message));
  return { ...result, timedOut, ...(mismatch ? { mismatch: { ...played, ...mismatch } } : order && { order }) };
}

async function sendAndJudge(player: SystemPlayer, world: SubjectState, played: PlayedSteps, progress: Progress) {
  const { system, deadlineMs } = played;
  const { commands } = progress;
  if (!system.send)
    throw new SynodError('ADAPTER_INCOMPLETE', 'Clients send events, but the adapter has no method "send"; add it.');
  let { ids } = played;
  const events = commands.map(({ send, by, sender }) => {
    ids.assertShown(world.context, { send }, () => `The concurrent command ${describeStimulus({ send })}`);
    const substituted = ids.substitute({ send });
    ids = substituted.ids;
    return eventWithCaller(deepCopy({ ...(substituted.stimulus as { readonly send: AnyEvent }), by, sender }));
  });
  await system.setGuards?.({});
  const log = new CallLog();
  Object.assign(progress, { log, isSending: true, hasResults: hasResults(system) });
  if (StepTimer.latest) StepTimer.latest.race = () => raceSoFar(progress);
  await log.sendAll(commands, (command) =>
    system.send?.(events[commands.indexOf(command)] as AnyEvent, command.client),
  );
  progress.isSending = false;
  const { orders, misfit } = findOrders(player.subject, system, { world, ids }, log.calls);
  if (misfit && orders.length === 0) {
    progress.message = describeMisfit(misfit, log.calls);
    return;
  }
  // The state after only some of the commands might fit by chance.
  const settleMs = system.settleMs ?? Math.min(deadlineMs, 2 * played.lag.ms);
  if (settleMs > 0) await realTime.sleep(settleMs);
  const observer = new FinalObserver(played);
  const invokedAt = log.now();
  const { order, fits, compared, error, lagMs = 0 } = await observer.settle(orders);
  player.lagMs = Math.max(player.lagMs, lagMs);
  if (fits) Object.assign(progress, (compared || order.comparesResults) && { order });
  else if (isTimeoutOfRequest(error)) progress.timedOut = true;
  else if (!orders.some((each) => lacksId(system, each))) {
    progress.observation = { invokedAt, returnedAt: log.now(), output: observer.observed };
    progress.message = describeNearest(order, log.calls, mismatchOf({ steps: [] }, error).broken.message);
  }
}

function raceSoFar({ commands, log, hasResults, observation }: Progress): FailedRace {
  return { commands, history: historyOf(log?.calls ?? [], hasResults, observation), repeats: 0, failed: 0 };
}

/** An assertion that has waited in vain is a failure, whatever its error is called. */
const isTimeoutOfRequest = (error: unknown): boolean =>
  error instanceof StepFailed ? error.field === 'result' && isTimeout(error.cause) : isTimeout(error);
