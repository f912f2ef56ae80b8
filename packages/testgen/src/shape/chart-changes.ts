import { stringLiteral } from '@synod/protocol/internal/values';
import type { ChartShape, StateShape } from '@synod/statechart/internal/host';
import { keyOf } from './code.ts';
import { asking, type Question, TODO } from './value-changes.ts';

// Compares the states, timers and invokes of two versions. Each one that has gone is a question, because a stored
// snapshot may name it. A proposal is a guess from the two charts, and only a person makes it an answer.

type States = ChartShape['states'];

const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('.')));
const nameOf = (path: string): string => path.slice(path.lastIndexOf('.') + 1);
const isWithin = (path: string, outer: string): boolean => outer === '' || `${path}.`.startsWith(`${outer}.`);
const has = (states: States, path: string): boolean => Object.hasOwn(states, path);
const childrenOf = (states: States, path: string) =>
  Object.keys(states).filter((each) => each && parentOf(each) === path);
const only = <T>(items: readonly T[]): T | undefined => (items.length === 1 ? items[0] : undefined);

/** XState names an invoke without an id by its position and its state's id, as in `0.order.paying`. */
const slotOf = (id: string): string => /^\d+(?=\.)/.exec(id)?.[0] ?? id;

export class ChartChanges {
  readonly questions: Question[] = [];
  /** The entries of the migration's maps. */
  readonly entries = { states: [] as string[], ids: [] as string[], delays: [] as string[], children: [] as string[] };
  /** The new `src` for the logic of an invoke, by its old one, if the same invoke seems to go on. */
  readonly sources = new Map<string, string>();
  /** Whether the new chart has a state, a timer, an invoke or an event that the old code cannot run. */
  hasGained = false;
  /** Whether a sleeping snapshot may get work that is due before its stored time to wake. */
  gainsWork = false;
  readonly #old: States;
  readonly #next: States;
  /** Begins each question about a child machine. */
  readonly #prefix: string;
  /** The state that continues each old one, as far as it is known or proposed. */
  readonly #targets = new Map<string, string>();
  readonly #askedDelays = new Set<string>();

  constructor(old: ChartShape, next: ChartShape, prefix: string) {
    this.#old = old.states;
    this.#next = next.states;
    this.#prefix = prefix;
    this.hasGained = next.events.some((type) => !old.events.includes(type));
    this.#follow('');
    for (const [path, state] of Object.entries(this.#old))
      if (state.always !== 'leaves') this.#compareWork(path, state);
    for (const [path, state] of Object.entries(this.#next)) this.#noteGains(path, state);
  }

  /** Asks about the states that have gone, at and below `path`. */
  #follow(path: string): void {
    const old = this.#old[path] as StateShape;
    const next = has(this.#next, path) ? this.#next[path] : undefined;
    const inner = childrenOf(this.#old, path);
    if (next) this.#targets.set(path, path);
    if (!next && this.#isPassing(path)) return;
    if (
      next &&
      inner.length === 0 &&
      old.type !== next.type &&
      next.type &&
      next.type !== 'parallel' &&
      !this.#isPassing(path)
    )
      return this.#askState(path, `is now a ${next.type} state`, undefined);
    if (next?.always === 'leaves' && !this.#isPassing(path))
      this.#askState(path, 'is now left at once, and a restore does not run its entry', path);
    if (old.type === 'parallel' && next && next.type !== 'parallel')
      return inner.forEach((each) => void this.#askLeaves(each));
    const proposal = next ? undefined : this.#successorOf(path);
    const below = Object.keys(this.#old).filter((each) => isWithin(each, path));
    if (
      proposal !== undefined &&
      below.every((each) => this.#isPassing(each) || has(this.#next, proposal + each.slice(path.length)))
    ) {
      for (const each of below) this.#targets.set(each, proposal + each.slice(path.length));
      return this.#askState(path, 'has gone', proposal);
    }
    if (!next && inner.length === 0) return this.#askState(path, 'has gone', proposal ?? this.#regionsOwnerOf(path));
    for (const each of inner) this.#follow(each);
  }

  /** Whether no snapshot rests in a state. */
  #isPassing(path: string): boolean {
    const { type, always } = this.#old[path] as StateShape;
    return type === 'history' || always === 'leaves';
  }

  /** Asks about the states in a region whose owner is no longer parallel. */
  #askLeaves(path: string): void {
    const inner = childrenOf(this.#old, path);
    if (this.#isPassing(path)) return;
    const what = has(this.#next, path) ? 'is no longer in a region of a parallel state' : 'has gone';
    if (inner.length === 0) this.#askState(path, what, undefined);
    for (const each of inner) this.#askLeaves(each);
  }

  /** The only new state that has the same name, or else that stands in its place. */
  #successorOf(path: string): string | undefined {
    const added = Object.keys(this.#next).filter((each) => !has(this.#old, each));
    const siblings = added.filter((each) => parentOf(each) === parentOf(path));
    const gone = childrenOf(this.#old, parentOf(path)).filter((each) => !has(this.#next, each));
    const namesBelow = (states: States, of: string) => childrenOf(states, of).map(nameOf).sort().join();
    const own = namesBelow(this.#old, path);
    return (
      only(added.filter((each) => nameOf(each) === nameOf(path))) ??
      only(siblings.filter((each) => own !== '' && namesBelow(this.#next, each) === own)) ??
      (gone.length === 1 ? only(siblings) : undefined)
    );
  }

  /** The parallel state that has lost the region of `path`. Its other regions go on. */
  #regionsOwnerOf(path: string): string | undefined {
    let owner = path;
    while (!has(this.#next, owner)) owner = parentOf(owner);
    return this.#next[owner]?.type === 'parallel' ? owner : undefined;
  }

  #askState(path: string, what: string, proposal: string | undefined): void {
    // Without a proposal, the answer may be any state. A parallel state that loses a region may be done.
    const target = proposal === undefined ? undefined : this.#next[proposal];
    const slotsOf = ({ after = [], invoke = {}, always }: StateShape) => [
      ...after,
      ...Object.keys(invoke).map(slotOf),
      always,
    ];
    const own = slotsOf(this.#old[path] as StateShape);
    this.gainsWork ||= target
      ? (target.type === 'parallel' && has(this.#old, proposal as string)) ||
        slotsOf(target).some((each) => each && !own.includes(each))
      : Object.values(this.#next).some(hasWork);
    const text = `the state ${stringLiteral(path)} ${what}. To which state do its snapshots go?`;
    this.#ask('states', path, 'state', text, proposal === undefined ? undefined : stringLiteral(proposal));
  }

  /** Asks about the timers and invokes that an old state has lost. */
  #compareWork(path: string, old: StateShape): void {
    const target = this.#targets.get(path);
    const next: StateShape = (target !== undefined && this.#next[target]) || {};
    const where = path ? `the state ${stringLiteral(path)}` : 'the root state';
    const { after = [], invoke = {} } = old;
    const gained = next.after?.filter((key) => !after.includes(key)) ?? [];
    const lost = after.filter((key) => !next.after?.includes(key) && !this.#keepsNamedDelay(key, target));
    for (const key of lost.filter((each) => !this.#askedDelays.has(each))) {
      this.#askedDelays.add(key);
      const proposal = lost.length === 1 ? only(gained) : undefined;
      const text = `the timer ${stringLiteral(key)} of ${where} has gone. Give the key of the timer that continues it, or null to cancel it.`;
      this.#ask(
        'delays',
        key,
        'timer',
        text,
        proposal === undefined ? (gained.length > 0 ? undefined : 'null') : delayCodeOf(proposal),
      );
    }
    const others = Object.entries(next.invoke ?? {});
    const countInline = (all: object) => Object.values(all).filter((src) => src === 'inline').length;
    // An inline invoke without an id has only its position, which a further one may have taken.
    const hasShifted = countInline(next.invoke ?? {}) !== countInline(invoke);
    for (const [id, src] of Object.entries(invoke)) {
      const [ownId, ownSrc] = others.find(([each]) => slotOf(each) === slotOf(id)) ?? [];
      const isUnclear = src === 'inline' && slotOf(id) !== id && hasShifted;
      const [proposal, newSrc] = only(others.filter(([, each]) => each === src)) ?? (ownId ? [ownId, ownSrc] : []);
      if (proposal && newSrc) this.sources.set(logicNameOf(id, src), logicNameOf(proposal, newSrc));
      if (ownSrc === src && !isUnclear) continue;
      const text = `the invoke ${stringLiteral(id)} of ${where} (${src === 'inline' ? src : stringLiteral(src)}) has gone or changed. Give the id of the invoke that continues it, or null to drop it.`;
      this.#ask(
        'children',
        id,
        'invoke',
        text,
        proposal ? stringLiteral(proposal) : others.length > 0 ? undefined : 'null',
      );
    }
    // Timers, invokes and history know their state by its id. That of the root is followed without a migration.
    const isNamed = (state: StateShape) => state.id === old.id;
    if (path && old.id !== undefined && target !== undefined && !Object.values(this.#next).some(isNamed))
      this.entries.ids.push(
        `${keyOf(old.id)}: ${stringLiteral(next.id ?? `${this.#next['']?.id ?? '(machine)'}.${target}`)}`,
      );
  }

  /** A restore lets a named delay move to a state above or below its own. */
  #keepsNamedDelay(key: string, target: string | undefined): boolean {
    const isRelated = (path: string) => target !== undefined && isWithin(target, path);
    return (
      !isNumber(key) && Object.entries(this.#next).some(([path, { after }]) => after?.includes(key) && isRelated(path))
    );
  }

  #noteGains(path: string, next: StateShape): void {
    if (!has(this.#old, path)) {
      this.hasGained = true;
      // A restore enters a new region, and the initial substate of a state that had none.
      let outer = path;
      while (!has(this.#old, outer)) outer = parentOf(outer);
      const isEntered = this.#next[outer]?.type === 'parallel' || childrenOf(this.#old, outer).length === 0;
      this.gainsWork ||= isEntered && hasWork(next);
      return;
    }
    const old = this.#old[path] as StateShape;
    const slots = Object.keys(old.invoke ?? {}).map(slotOf);
    const hasNewWork =
      !!next.after?.some((key) => !old.after?.includes(key)) ||
      Object.keys(next.invoke ?? {}).some((id) => !slots.includes(slotOf(id)));
    this.hasGained ||= hasNewWork || next.type !== old.type;
    this.gainsWork ||= hasNewWork || (!!next.always && next.always !== old.always);
  }

  #ask(map: keyof ChartChanges['entries'], key: string, kind: Question['kind'], text: string, proposal?: string): void {
    const whole = this.#prefix + text;
    const question = { kind, text: whole.charAt(0).toUpperCase() + whole.slice(1), ...(proposal && { proposal }) };
    this.questions.push(question);
    this.entries[map].push(asking(question, `${isNumber(key) ? key : keyOf(key)}: ${TODO}`));
  }
}

const hasWork = ({ after, invoke, always }: StateShape): boolean => !!(after ?? invoke ?? always);

const isNumber = (key: string): boolean => String(Math.abs(Number(key))) === key;

const delayCodeOf = (key: string): string => (isNumber(key) ? key : stringLiteral(key));

/** The `src` under which a machine has the logic of an invoke. */
const logicNameOf = (id: string, src: string): string => (src === 'inline' ? `xstate.invoke.${id}` : src);
