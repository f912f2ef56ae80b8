import type { RandomStream } from '@synod/protocol/internal/values';
import type { Incarnation, SimulatedWorld } from '../world.ts';
import type { JournalHooks } from './machine.ts';
import { JournalOracle } from './oracle.ts';
import type { EntityPlan, Feature } from './plan.ts';

/** An entity fails at most this often in two minutes, so that the runtime has no reason to park it. */
const MAX_FAILURES = 4;

/** An error like those of HTTP clients, with a cycle, a function and an instance of a class. */
function libraryError(): Error {
  const error = new Error('simulated rejection');
  return Object.assign(error, { request: { error, retry() {}, url: new URL('https://pay.invalid') } });
}

/** The app's own functions on all instances, and the record of their calls. */
export class SimulatedApp {
  readonly oracle: JournalOracle;
  readonly kinds: readonly string[];
  /** How often the promise of each job has started. */
  readonly starts = new Map<string, number>();
  /** For some ids, what the entity's promises and callbacks do to their process when they start. */
  readonly harms = new Map<string, (incarnation: Incarnation) => void>();
  /** The entities in which the action of a timer or a report has thrown in this round. They may be parked. */
  readonly halted = new Set<string>();
  /** Gets each such entity. */
  onHalt = (_id: string): void => {};
  /** How often the throwing action of each note has run. */
  readonly actions = new Map<string, number>();
  readonly #world: SimulatedWorld;
  readonly #plan: EntityPlan;
  readonly #random: RandomStream;
  readonly #failedAt = new Map<string, number[]>();
  readonly #emitted = new Set<string>();

  constructor(world: SimulatedWorld, plan: EntityPlan) {
    this.#world = world;
    this.#plan = plan;
    this.#random = world.random('app');
    this.oracle = new JournalOracle(world);
    this.kinds = this.has('two kinds') ? ['order', 'stock'] : ['order'];
  }

  has(feature: Feature): boolean {
    return this.#plan.features.includes(feature);
  }

  readonly kindOf = (id: string): string => this.kinds[id.charCodeAt(id.length - 1) % this.kinds.length] as string;

  emitted(note: string): void {
    this.#world.check('an event is emitted at most once', this.#emitted.has(note) && `${note} was emitted twice`);
    this.#emitted.add(note);
    this.oracle.hadEffect(note);
  }

  hooksFor(incarnation: Incarnation): JournalHooks {
    const world = this.#world;
    const { node, process } = incarnation;
    const called = (what: string, id: string) => {
      world.note(`${node} runs ${what} of ${id}`);
      if (!this.#plan.nodes.includes(node)) world.fail('a script hosts nothing', `${node} runs ${what} of ${id}`);
    };
    const fail = (where: string, note: string) => {
      this.oracle.thrown.add(note);
      world.count(`throwing ${where}`);
      throw new Error(`simulated failure of the ${where} ${note}`);
    };
    return {
      sharesReferences: this.has('shared references'),
      hasChild: this.has('dead letters'),
      kindOf: this.kindOf,
      step: ({ id, pair, notes }, { note, throws }) => {
        called(`the step ${note}`, id);
        if (pair[0]) world.check('shared references survive', pair[0] !== pair[1] && `${id} has two copies`);
        if (throws === 'assign') {
          // A refusal must also drop a change in place.
          (notes as string[]).push(note);
          fail('assignment', note);
        }
        this.oracle.computed(note);
      },
      action: (id, { note }) => {
        this.actions.set(note, (this.actions.get(note) ?? 0) + 1);
        if (this.oracle.thrown.has(note)) return;
        this.#mayHalt(id, note);
        fail('action', note);
      },
      callback: (id, note) => {
        called('the callback', id);
        this.harms.get(id)?.(incarnation);
        if (!this.#random.chance(0.3) || !this.#mayFail(id)) return;
        if (this.actions.has(note)) this.#mayHalt(id, note);
        fail('callback', note);
      },
      promise: async (id, { note, ms, rejects }) => {
        if (process.isDead) return;
        called(`the promise ${note}`, id);
        this.starts.set(note, (this.starts.get(note) ?? 0) + 1);
        this.oracle.hadEffect(note);
        this.harms.get(id)?.(incarnation);
        if (ms > 0) await process.sleep(ms);
        if (rejects) throw libraryError();
      },
    };
  }

  /** Call it when a step fails after its action has run. Without a caller to refuse, that parks the entity. */
  #mayHalt(id: string, note: string): void {
    if (!/^(timer|bounced)/.test(note)) return;
    this.halted.add(id);
    this.onHalt(id);
  }

  #mayFail(id: string): boolean {
    const now = this.#world.time.now();
    const recent = (this.#failedAt.get(id) ?? []).filter((at) => at > now - 120_000);
    if (recent.length >= MAX_FAILURES) return false;
    this.#failedAt.set(id, [...recent, now]);
    return true;
  }
}
