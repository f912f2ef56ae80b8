import { isPlainObject } from '@synod/protocol/internal/values';
import { activeStates } from '@synod/statechart/internal';
import type { AppState, AppTransition } from '../app/model/state.ts';
import { entryOf } from '../values/memoize.ts';
import { addWork, WORK } from '../world/work.ts';
import { itemsOf, type Quantities } from './quantities.ts';

/** How many values of one field, fields of one object, items of one list and levels of a context are told apart. */
const MOST = { values: 6, fields: 100, items: 3, levels: 3 };
/** Numbers from here on count as large, in case code compares them in a way that cannot be read. */
export const LARGE = 32;

/** A fact about a state or a step, such as "`user` is null". Its parts are more precise facts. */
class Fact {
  isSeen = false;
  /** The facts that have been true together with this one. */
  readonly partners = new Set<Fact>();
  readonly #parts = new Map<unknown, Fact>();

  /** After `most` keys, all others share one part. */
  at(key: unknown, most = Infinity): Fact {
    return this.#parts.get(key) ?? entryOf(this.#parts, this.#parts.size < most ? key : Fact, () => new Fact());
  }
}

/** Marks facts as seen. Returns whether one of them is new. */
function see(facts: readonly Fact[]): boolean {
  const isNew = facts.some(({ isSeen }) => !isSeen);
  for (const fact of facts) fact.isSeen = true;
  return isNew;
}

/** Says in which way a step differs from all earlier ones, as in width-based search (Lipovetzky and Geffner, 2012). */
export class Novelty {
  readonly #facts = new Fact();
  readonly #quantities: Quantities;
  readonly #ofContexts = new WeakMap<object, readonly Fact[]>();

  constructor(quantities: Quantities) {
    this.#quantities = quantities;
  }

  /**
   * - `chart`: a transition, a result of a guard, a state, an actor or a timer is new.
   * - `value`: a field has a new kind of value.
   * - `pair`: a state, an actor or a timer meets another such fact for the first time.
   */
  of(taken: AppTransition): 'chart' | 'value' | 'pair' | undefined {
    const active = this.#activeIn(taken.state);
    const happened = this.#inStep(taken);
    const values = this.#valuesIn(taken.state);
    const all = [...active, ...happened, ...values];
    let isNewPair = false;
    for (const { partners } of active) {
      const { size } = partners;
      for (const fact of all) partners.add(fact);
      isNewPair ||= partners.size > size;
    }
    addWork(WORK.keptValue * active.length * all.length);
    const isNewInChart = see([...active, ...happened]);
    const isNewValue = see(values);
    if (isNewInChart) return 'chart';
    return isNewValue ? 'value' : isNewPair ? 'pair' : undefined;
  }

  /** Records the result of a condition within a guard. Returns whether it is new. */
  seeCondition(text: string, place: string, outcome: boolean): boolean {
    return see([this.#facts.at('condition').at(place).at(text).at(outcome)]);
  }

  #activeIn({ worlds, messages, calls, sends, awaited, down, released }: AppState): readonly Fact[] {
    const facts = new Set<Fact>();
    // A second actor, timer or message of one kind is a fact of its own.
    const add = (kind: string, key: unknown) => {
      const fact = this.#facts.at(kind).at(key, 2_000);
      facts.add(facts.has(fact) ? fact.at('twice') : fact);
    };
    for (const { open } of worlds.values()) {
      for (const { src, kind, snapshot } of open.actors.values()) {
        add(snapshot.status, src ?? kind);
        for (const { id, type } of activeStates(snapshot))
          if (type === 'atomic' || type === 'final') add(`in ${src}`, id);
      }
      for (const { event } of open.timers) add('timer', event.type);
    }
    for (const { event } of messages) add('message', event.type);
    for (const { fake, ref, outcome } of calls) add(`call ${!ref} ${!outcome}`, fake);
    for (const { type } of sends) add('sent', type);
    for (const property of awaited.keys()) add('awaited', property);
    for (const event of released) add('released', event);
    for (const node of down) add('down', node);
    return [...facts];
  }

  #inStep({ step, members }: AppTransition): readonly Fact[] {
    const facts = step && 'wait' in step ? [this.#facts.at('pause').at(step.wait)] : [];
    const transitions = this.#facts.at('transition');
    for (const { result } of members) {
      for (const { transition } of result?.transitions ?? []) facts.push(transitions.at(transition));
      for (const { transition, condition, outcome } of result?.guards ?? [])
        facts.push(transitions.at(transition).at(condition).at(outcome));
    }
    return facts;
  }

  #valuesIn({ worlds, shared }: AppState): readonly Fact[] {
    const facts: Fact[] = [];
    const add = (value: unknown, owner: Fact) => {
      if (!isPlainObject(value)) facts.push(...this.#describe(value, owner));
      else facts.push(...entryOf(this.#ofContexts, value, () => this.#describe(value, owner)));
    };
    for (const { open } of worlds.values())
      for (const { src, snapshot } of open.actors.values()) add(snapshot.context, this.#facts.at('context').at(src));
    add(shared, this.#facts.at('shared'));
    return facts;
  }

  #describe(value: unknown, place: Fact, field = '', level = 0, facts: Fact[] = []): readonly Fact[] {
    const items = itemsOf(value);
    const entries = isPlainObject(value) ? Object.entries(value) : undefined;
    const size = typeof value === 'number' ? value : (typeof value === 'string' ? value : (items ?? entries))?.length;
    const ofType = place.at(value ? typeof value : value);
    if (items || entries) facts.push(ofType.at(Math.min(size as number, MOST.items)));
    else facts.push(size === undefined ? ofType : ofType.at(value, MOST.values));
    if (size !== undefined)
      facts.push(place.at(Math.abs(size) < LARGE ? 'small' : 'large').at(this.#quantities.classOf(field, size)));
    if (level >= MOST.levels) return facts;
    for (const item of items?.slice(-MOST.items) ?? [])
      this.#describe(item, place.at('items'), `${field}[]`, level + 1, facts);
    for (const [key, part] of entries?.slice(0, MOST.fields) ?? [])
      this.#describe(
        part,
        place.at('fields').at(key, level === 0 ? MOST.fields : MOST.fields / 5),
        key,
        level + 1,
        facts,
      );
    return facts;
  }
}
