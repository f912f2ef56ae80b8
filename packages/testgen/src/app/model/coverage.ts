import {
  type ActorTreeState,
  activeStates,
  type Decision,
  type DecisionCall,
  functionsOn,
  isMachine,
  machineAndDescendants,
  type PureActorState,
} from '@synod/statechart/internal';
import { deadlineEventsOf } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { isCallable } from '../../code/source.ts';
import { type TracedCondition, traceDecision } from '../../payloads/decisions/trace.ts';
import { RuleFields } from '../../properties/rule-fields.ts';
import { actionTitle } from '../../summary/actions.ts';
import { entryOf, memoizeWeak } from '../../values/memoize.ts';
import { RepeatedQuestion } from '../../world/skipped-code.ts';
import { type DecisionRecord, type MissingOutcome, recordCondition } from './decisions.ts';
import { MissingReads } from './missing-reads.ts';
import { ChartReach } from './reach.ts';
import { type AppState, actorsIn, type MemberStep } from './state.ts';
import { WaitingRuns } from './waiting-runs.ts';

const deadlinesOf = memoizeWeak(deadlineEventsOf);

const isDeadline = ({ source, event }: ActorTreeState['timers'][number]): boolean =>
  deadlinesOf(source.logic as AnyStateMachine).includes(event.type);

/** An action that creates its child's logic makes a new one in every step. */
const MAX_LOGICS = 200;

/** Collects what the steps of a search have reached and depended on. */
export class AppCoverage {
  steps = 0;
  readsClock = false;
  drawsRandom = false;
  isNondeterministic = false;
  hasTimers = false;
  /** The longest delay of each timer, by event type. Without deadlines and schedules, which have no limit. */
  readonly longestDelays = new Map<string, number>();
  /** The first delay of each timer, by event type. */
  readonly firstDelays = new Map<string, number>();
  readonly chart = new ChartReach();
  readonly waiting = new WaitingRuns();
  readonly ruleFields = new RuleFields();
  readonly missingReads = new MissingReads();
  /** Asks whether the code of an actor can send. A search that starts again has lost the answers with its gaps. */
  readonly sendQuestion = new RepeatedQuestion();
  readonly skippedActions = new Set<string>();
  /** The properties and fakes that some run has put to use. */
  readonly used = new Set<unknown>();
  /** The outcomes of guards, and of the conditions in `enqueueActions`. */
  readonly decisions = new Map<Decision, DecisionRecord>();
  /** For each state node and actor, the first expanded state in which it is active. */
  readonly landmarks = new Set<AppState>();
  /**
   * The delays of the timers and time limits that have run beside another, by event type or property.
   * Undefined if a delay varies.
   */
  readonly competingDelays = new Map<unknown, number | undefined>();
  /** Receives each condition that a guard or `enqueueActions` evaluates. */
  onCondition: ((traced: TracedCondition, call: DecisionCall) => void) | undefined;
  /** One actor for each logic that has run. */
  readonly #actors = new Map<unknown, PureActorState>();
  readonly #marked = new Set<unknown>();
  #missing: readonly MissingOutcome[] = [];
  #state: AppState | undefined;

  get sampleActors(): readonly PureActorState[] {
    return [...this.landmarks].flatMap(actorsIn);
  }

  addDecision(call: DecisionCall): void {
    const record = entryOf(this.decisions, call.decision, () => ({
      first: call,
      outcomes: new Set<boolean>(),
      conditions: new Map(),
    }));
    const isSettled = call.outcome !== undefined && record.outcomes.add(call.outcome).size === 2;
    if (isSettled && !this.onCondition) return;
    for (const traced of traceDecision(call).conditions) {
      if (!isSettled) recordCondition(record, traced, call, this.#state);
      this.onCondition?.(traced, call);
    }
  }

  /** The outcomes for which the last search for values has found none, and that no step has had since. */
  get missingOutcomes(): readonly MissingOutcome[] {
    return this.#missing.filter(
      ({ decision, record }) => record.outcomes.size < 2 && this.decisions.get(decision)?.outcomes.size !== 2,
    );
  }

  set missingOutcomes(missing: readonly MissingOutcome[]) {
    this.#missing = missing;
  }

  /** Adds what another search has reached in the same machines. */
  include(other: AppCoverage, machines: readonly AnyStateMachine[]): void {
    this.chart.include(other.chart, machines);
    for (const each of other.used) this.used.add(each);
    this.ruleFields.include(other.ruleFields);
  }

  /** Records the state whose steps come next. */
  visit(state: AppState): void {
    const { size } = this.#marked;
    this.#state = state;
    this.#marked.add(state.due.length);
    for (const [{ name, node }, { open }] of state.worlds) {
      if (state.down.includes(node)) continue;
      for (const { path, src, snapshot } of open.actors.values()) {
        this.#marked.add(name + path + src);
        for (const each of activeStates(snapshot)) this.#marked.add(each);
      }
    }
    if (this.#marked.size > size) this.landmarks.add(state);
    if (state.zone.deadlines.length > 1) this.#noteDelays(state);
  }

  #noteDelays({ worlds, zone }: AppState): void {
    const timers = [...worlds.values()].flatMap(({ open }) => open.timers);
    const known = this.competingDelays;
    for (const { token, delayMs } of zone.deadlines) {
      const name = timers.find((each) => each.token === token)?.event.type ?? token;
      // A timer that has ended during a crash has no delay left.
      if (delayMs > 0) known.set(name, known.has(name) && known.get(name) !== delayMs ? undefined : delayMs);
    }
  }

  add(before: AppState, members: readonly MemberStep[], isStep: boolean, readsClock: boolean): void {
    this.chart.add(before, members);
    if (isStep) this.steps++;
    this.readsClock ||= readsClock;
    for (const { member, world, result } of members) {
      if (!world || !result) continue;
      for (const { type, hasRun } of result.actions) if (!hasRun) this.skippedActions.add(actionTitle(type));
      this.hasTimers ||= world.open.timers.length > 0;
      for (const { event, dueMs } of world.open.timers) entryOf(this.firstDelays, event.type, () => Math.trunc(dueMs));
      for (const timer of world.open.timers) if (!isDeadline(timer)) this.#addDelay(timer.event.type, timer.dueMs);
      this.drawsRandom ||= world.open.drawn > 0;
      this.isNondeterministic ||= world.twin !== undefined && member.hasVaryingValues;
      for (const actor of world.open.actors.values())
        if (this.#actors.size < MAX_LOGICS) this.#actors.set(actor.ref.logic, actor);
    }
  }

  #addDelay(type: string, ms: number): void {
    if (ms > (this.longestDelays.get(type) ?? -1)) this.longestDelays.set(type, ms);
  }

  /** Finds the code from which no samples are inferred: reducers, and spawned machines that no `actors` lists. */
  unlistedIn(roots: readonly AnyStateMachine[]) {
    const listed = new Set<unknown>(roots.flatMap(machineAndDescendants));
    const actors = [...this.#actors.values()].filter(({ path, ref }) => path !== '' && !listed.has(ref.logic));
    const machines = actors.map(({ ref }): unknown => ref.logic).filter(isMachine);
    const reducers = actors.map(({ kind, ref }) => kind === 'transition' && ref.logic.config).filter(isCallable);
    const readersOf = (type: string) => {
      const handlers = machines.flatMap((each) => functionsOn(each, type)).flatMap(({ fn, params }) => [fn, params]);
      return [...handlers.filter(isCallable), ...reducers];
    };
    return { machines, reducers, readersOf };
  }
}
