import { isSynodError, type SynodError } from '@synod/protocol';
import { EndlessDraws, VirtualEnvironment } from '@synod/statechart/internal';
import { missingChildEvents, NO_CHILD_EVENTS } from '../explore/direct.ts';
import { directStimuliOf, possibleInputs, possibleStimuli, stimulusKey } from '../explore/stimuli.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { follow, stepOrError } from '../world/try-step.ts';
import { isInTurn } from '../world/world.ts';
import { classifyStateGrowth } from './growth.ts';
import { NearMisses, type StimulusScript } from './near-misses.ts';
import { RandomPlayouts } from './playouts.ts';
import { SearchQueue } from './queue.ts';
import type { CoverageSearchResult, SearchEndReason, SearchProgress } from './result.ts';
import { type SearchNode, type SharedSearch, scriptOf } from './run.ts';
import { VariedContexts, waysThroughGuards } from './varied-contexts.ts';

/** Once all known targets are covered, the search for new effects ends after this many states without one. */
const OPEN_PATIENCE = 300;
/** The same for an app's machine, once it has taken all its transitions. */
const SHORT_PATIENCE = 50;

/** Near misses are retried after this many states without new coverage. */
const STALLED = 200;

/** The state of one search for coverage. */
export class CoverageExplorer {
  readonly #search: SharedSearch;
  readonly #queue: SearchQueue;
  readonly #witnesses = new Map<string, SearchNode>();
  readonly #varied = new VariedContexts();
  readonly #misses: NearMisses;
  readonly #playouts: RandomPlayouts;
  /** Steps to skip in a given state value, because they flood the context or draw random numbers endlessly. */
  readonly #costly = new Set<string>();
  #direct = NO_CHILD_EVENTS;
  #steps = 0;
  /** The state count when coverage last increased. */
  #newest = 0;
  /** Whether a run was cut off at the bound on its depth. */
  #isCut = false;
  /** Whether the purely breadth-first phase is over. */
  #isLate = false;

  constructor(search: SharedSearch) {
    this.#search = search;
    this.#queue = new SearchQueue(search.subject);
    this.#misses = new NearMisses(search);
    this.#playouts = new RandomPlayouts(search, (world) => this.#stimuliIn(world));
  }

  /** The number of states since coverage last increased. */
  get #idle(): number {
    return this.#queue.worlds - this.#newest;
  }

  /** Yields after each unit of work. When one strategy stalls, the next may find a state from which to continue. */
  *turns(sendToChildren: boolean): Generator<void> {
    do while (!this.ended) yield* this.#explore();
    while ((sendToChildren && this.#turnToChildren()) || (yield* this.#playOut()) || (yield* this.#seekEffects()));
  }

  /** Takes the steps of each state with other contexts. Returns whether the search continues. */
  *#seekEffects(): Generator<void, boolean> {
    const known = new Set(this.#witnesses.values());
    for (const node of this.#varied.waiting) {
      if (this.#queue.worlds >= this.#search.bounds.worlds) break;
      const singles = this.#stimuliIn(node.world).map((stimulus) => [stimulus]);
      const ways = waysThroughGuards(node, known).filter((way) =>
        [...follow(this.#search.subject, node.world, way)].every((taken) => !isSynodError(taken)),
      );
      for (const way of [...singles, ...ways])
        if (node.depth + way.length <= this.#search.bounds.depth) this.#extend(node, way);
      yield;
    }
    this.#varied.waiting.length = 0;
    return this.ended === undefined;
  }

  /** Performs random runs for another `patience` states. Returns whether one added coverage. */
  *#playOut(): Generator<void, boolean> {
    if (this.ended !== 'patience' || this.#search.subject.hosted || this.#search.coverage.missed.length === 0)
      return false;
    for (const end = this.#playouts.worlds + this.#search.bounds.patience; this.#playouts.worlds < end; yield) {
      const script = this.#playouts.next();
      if (script) this.#follow(script);
      if (this.ended !== 'patience') return true;
    }
    return false;
  }

  /** Starts sending child machines the events that they never received. Returns whether the search continues. */
  #turnToChildren(): boolean {
    if (this.#direct !== NO_CHILD_EVENTS || this.ended === 'covered') return false;
    this.#direct = missingChildEvents(this.#search.coverage);
    if (this.#direct.size === 0) return false;
    this.#queue.revisit();
    this.#newest = this.#queue.worlds;
    this.#isLate = true;
    return this.ended === undefined;
  }

  /** @throws SynodError if the machine fails to start with every input. */
  start(): void {
    for (const input of possibleInputs(this.#search.subject, this.#search.payloads)) this.#begin(input);
    while (this.#queue.worlds === 0 && this.#misses.areLeft) Array.from(this.#vary());
    const [thrown] = this.#search.notes.thrown;
    if (thrown && this.#queue.worlds === 0) throw thrown.error;
  }

  #begin(input: unknown): SearchNode | undefined {
    const taken = stepOrError(() => this.#search.subject.start(input));
    if (isSynodError(taken)) return this.#noteError(taken, { input, stimuli: [] });
    const { trail, covers } = this.#search.coverage.take(undefined, undefined, taken);
    return this.#reach({ world: taken.world, trail, depth: 0, origin: { input, taken, covers } });
  }

  *#vary(): Generator<void> {
    this.#isLate = true;
    for (const script of this.#misses.next()) yield script && this.#follow(script);
  }

  #follow({ input, stimuli }: StimulusScript): void {
    this.#isLate = true;
    this.#extend(this.#begin(input), stimuli);
  }

  #extend(from: SearchNode | undefined, stimuli: readonly Stimulus[]): void {
    stimuli.reduce((node, stimulus) => node && this.#step(node, stimulus), from);
  }

  get ended(): SearchEndReason | undefined {
    const { coverage, bounds } = this.#search;
    const isExplored = this.#queue.isEmpty && !this.#misses.areLeft;
    const isFull = this.#queue.worlds >= bounds.worlds;
    if (coverage.complete && (isExplored || isFull || !this.#mayFindMore)) return 'covered';
    if (isExplored) return this.#isCut ? 'depth' : this.#misses.dependsOnTime ? 'clock' : 'exhausted';
    return isFull ? 'worlds' : this.#idle >= bounds.patience ? 'patience' : undefined;
  }

  get #mayFindMore(): boolean {
    const { subject, coverage, bounds } = this.#search;
    if (!coverage.isOpen || !this.#queue.hasUnlike) return false;
    return (
      this.#idle <
      Math.min(bounds.patience, subject.hosted || coverage.missed.length > 0 ? OPEN_PATIENCE : SHORT_PATIENCE)
    );
  }

  get progress(): SearchProgress {
    const { coveredCount, targets } = this.#search.coverage;
    return { worlds: this.#queue.worlds, covered: coveredCount, targets: targets.length };
  }

  result(ended: SearchEndReason): CoverageSearchResult {
    const { notes } = this.#search;
    return { witnesses: this.#witnesses, notes, worlds: this.#queue.worlds, steps: this.#steps, ended };
  }

  /** Expands the next state, or tries the variants of a near miss. */
  *#explore(): Generator<void> {
    // Breadth-first search finds shorter runs, so it gets the first half of the `patience` budget.
    const stalled = Math.min(this.#search.bounds.patience / 2, this.#isLate ? STALLED : Infinity);
    if (this.#misses.areLeft && (!this.#queue.hasUnlike || this.#idle >= stalled)) return yield* this.#vary();
    const node = this.#queue.next(this.#idle >= this.#search.bounds.patience / 2);
    if (node && node.depth >= this.#search.bounds.depth) this.#isCut = true;
    else if (node) {
      for (const stimulus of this.#stimuliIn(node.world)) this.#step(node, stimulus);
      yield;
    }
  }

  #stimuliIn(world: SubjectState): readonly Stimulus[] {
    const { subject, payloads, bounds, notes } = this.#search;
    const all = [
      ...possibleStimuli(subject, payloads, world, bounds.values, notes.countValues),
      ...directStimuliOf(subject, payloads, world, bounds.values, this.#direct),
    ];
    return this.#costly.size === 0 ? all : all.filter((stimulus) => !this.#costly.has(stepText(world, stimulus)));
  }

  #step(node: SearchNode, stimulus: Stimulus): SearchNode | undefined {
    if (!isInTurn(node.world, stimulus)) return undefined;
    this.#steps++;
    const { clockReads } = VirtualEnvironment;
    const taken = stepOrError(() => this.#search.subject.step(node.world, stimulus));
    const isCostly = isSynodError(taken)
      ? taken.cause instanceof EndlessDraws
      : classifyStateGrowth(node.world, taken.world, stimulus) === 'flood';
    if (isCostly) this.#costly.add(stepText(node.world, stimulus));
    if (isSynodError(taken)) return this.#noteError(taken, scriptOf(node, stimulus));
    if (isCostly) return undefined;
    if (VirtualEnvironment.clockReads > clockReads && this.#misses.noteTimed(taken.guards))
      this.#misses.asked(scriptOf(node, stimulus), taken.guards, node.world);
    const { trail, covers } = this.#search.coverage.take(node.trail, stimulus, taken, node.world);
    const step = { stimulus, taken, covers };
    return this.#reach({ world: taken.world, trail, parent: node, step, depth: node.depth + 1, origin: node.origin });
  }

  /** Records a step's coverage, and queues the resulting state if it is new. */
  #reach(node: SearchNode): SearchNode {
    const { world, trail, parent, step } = node;
    const { taken, covers } = step ?? node.origin;
    const isNewOutcome = this.#search.notes.guards(taken, step?.stimulus);
    const isNew = this.#cover(covers, node) || isNewOutcome;
    if (isNew) this.#newest = this.#queue.worlds;
    const from = parent?.world ?? world;
    if ((this.#isLate && this.#misses.isNewPlace(taken.guards, from)) || isNewOutcome)
      this.#misses.asked(scriptOf(node), taken.guards, from);
    const news = !isNew ? 'none' : this.#isLate ? 'late' : 'new';
    if (!this.#queue.add(node, this.#search.coverage.distinction(world, trail), news)) return node;
    const index = this.#search.coverage.indexOf('');
    if (index && this.#search.coverage.isOpen) this.#varied.add(node, index);
    return node;
  }

  /** Keeps the shortest run to each target. Returns whether any target is newly covered. */
  #cover(covers: readonly string[], node: SearchNode): boolean {
    const shorter = covers.filter((id) => node.depth < (this.#witnesses.get(id)?.depth ?? Infinity));
    for (const id of shorter) this.#witnesses.set(id, node);
    return shorter.length > 0 && this.#search.coverage.cover(covers);
  }

  #noteError(error: SynodError, script: StimulusScript): undefined {
    this.#search.notes.threw(error, script.input, script.stimuli);
    this.#misses.threw(script, error);
  }
}

const stepText = ({ value }: SubjectState, stimulus: Stimulus): string =>
  `${JSON.stringify(value)} ${stimulusKey(stimulus)}`;
