import { isPlainObject } from '@synod/protocol/internal/values';
import {
  type ActorTreeState,
  activeStates,
  isMachine,
  isRunning,
  type PureActorRef,
  type PureActorState,
} from '@synod/statechart/internal';
import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { hiddenPartsOf } from '../code/captured.ts';
import { ValueInterner } from '../values/interner.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { type Selection, ValueKeys, WHOLE_VALUE } from '../values/value-keys.ts';
import { type DueEvent, keyOfDueEvents } from './first-events.ts';
import { maskedContextOf } from './masked.ts';

/** Selects the part of a machine's context to include in a key. Undefined selects all of it. */
type ContextProjection = (machine: AnyStateMachine) => Selection | undefined;

interface KeyOptions {
  /** Compare contexts and events as `canonical` does. States with equal keys can then have different futures. */
  readonly byValue?: boolean;
  /** The objects outside the state that the machine compares by identity. */
  readonly constants?: readonly object[];
  /** Whether a step can address a stand-in whose id another actor has taken. A generated test cannot. */
  readonly reachesReplaced?: boolean;
  readonly partOf?: ContextProjection;
  readonly ignoresInputs?: boolean;
}

/** The state of a machine, with the limits that the cases put on its next events. */
export type OpenState = ActorTreeState & {
  /** The first events that the run has yet to take. */
  readonly due?: readonly DueEvent[];
  /** The event types of `onlyAfter` whose calls have not begun. */
  readonly keptBack?: readonly string[];
};

const NO_HISTORY: AnyMachineSnapshot['historyValue'] = {};

/**
 * Computes the keys that identify states: states with equal keys have equal futures. Shared parts, such as contexts and
 * sets of active states, are interned.
 */
export class StateKeys {
  readonly values: ValueInterner;
  /** The keys that compare the same states by value. */
  readonly byValue: StateKeys;
  readonly #snapshots = new WeakMap<object, number>();
  readonly #numberOf = memoizeWeak((nodes: readonly AnyStateNode[]) => this.values.ofText(idsOf(nodes).join()));
  readonly #heads = new WeakMap<PureActorRef, string>();
  readonly #options: KeyOptions;
  readonly #ids: ValueKeys | ValueInterner;

  /** Restricted keys share the ids of the `whole` ones, so that each object is read once. */
  constructor(options: KeyOptions = {}, whole?: StateKeys) {
    this.#options = options;
    this.byValue = options.byValue ? this : (whole?.byValue ?? new StateKeys({ byValue: true }));
    this.values = options.byValue ? new ValueInterner() : this.byValue.values;
    if (options.byValue) this.#ids = this.values;
    else this.#ids = whole ? whole.#ids : new ValueKeys(this.values, options.constants, hiddenPartsOf);
  }

  /** Returns keys that ignore the rest of each context, and by default the inputs of actors that are not machines. */
  restrictedTo(partOf: ContextProjection, keepsInputs = false): StateKeys {
    return new StateKeys({ ...this.#options, partOf, ignoresInputs: !keepsInputs }, this);
  }

  of(state: OpenState): string {
    const { actors, timers, due, keptBack } = state;
    const included: PureActorState[] = [];
    let text = due ? keyOfDueEvents(due) : '';
    if (keptBack?.length) text += `!${JSON.stringify(keptBack)}`;
    for (const actor of actors.values()) {
      const part = this.#actor(actor, actors);
      if (part !== '') included.push(actor);
      text += part;
    }
    for (const { source, target, id, isNamed, event, dueMs, current } of timers)
      text += `;${actors.get(source)?.path ?? ''}>${actors.get(target)?.path ?? ''}:${isNamed ? `${id}${current ? '' : '!'}` : ''}@${dueMs},${this.#ids.of(event)}`;
    return text + this.#references(state, included);
  }

  /** Describes the shared objects of a state, and which actor each reference means: several actors can have one id. */
  #references({ timers, removed }: ActorTreeState, actors: readonly PureActorState[]): string {
    if (!(this.#ids instanceof ValueKeys)) return '';
    const roots = actors.map(({ snapshot }): unknown => snapshot.context);
    const selections = actors.map((actor) => this.#selectionOf(actor));
    for (const { snapshot } of actors) roots.push(snapshot.output);
    for (const { event } of timers) roots.push(event);
    const actorKeyOf = (ref: object) => {
      const last = removed?.get(ref as PureActorRef);
      return last
        ? `r${this.#ids.of([last.status, last.value, last.context, last.output])}`
        : String(actors.findIndex((actor) => actor.ref === ref));
    };
    return this.#ids.referencesIn(roots, actorKeyOf, selections);
  }

  #selectionOf({ kind, ref }: PureActorState): Selection {
    return (kind === 'machine' && this.#options.partOf?.(ref.logic as AnyStateMachine)) || WHOLE_VALUE;
  }

  /** Returns the constant part of an actor's key. A logic without a name is compared by its code and data. */
  #head({ ref, path, kind, src, input }: PureActorState): string {
    const known = this.#heads.get(ref);
    if (known !== undefined) return known;
    const { systemId, syncSnapshot } = ref.options;
    const given = this.#options.ignoresInputs ? undefined : input;
    const logic = kind === 'machine' ? (ref.logic as AnyStateMachine).id : this.#ids.of(given);
    const isInline = typeof ref.src !== 'string' && kind !== 'promise' && this.#ids instanceof ValueKeys;
    const code = isInline ? this.#ids.of(definitionOf(ref.logic)) : '';
    const head = this.values.ofText(`${kind},${src},${logic},${code},${systemId ?? ''},${syncSnapshot === true}`);
    const text = `;${path}:${head}=`;
    this.#heads.set(ref, text);
    return text;
  }

  #actor(actor: PureActorState, actors: ActorTreeState['actors']): string {
    const { snapshot, started, path, kind } = actor;
    // Root snapshots need no cache: each belongs to one state, which caches its key.
    if (path === '') return `=${this.#state(actor)}`;
    const isKnown = isRunning(actors, actor);
    const isReplaced = !isKnown && started && kind !== 'machine' && snapshot.status === 'active';
    if (isReplaced && !this.#options.reachesReplaced) return '';
    let number = this.#snapshots.get(snapshot);
    if (number === undefined) {
      number = this.#state(actor);
      this.#snapshots.set(snapshot, number);
    }
    return `${this.#head(actor)}${number}${started ? '' : '?'}${isKnown ? '' : '~'}`;
  }

  #state(actor: PureActorState): number {
    const { snapshot } = actor;
    const { status, output, error, context: given, historyValue = NO_HISTORY } = snapshot;
    const context = maskedContextOf(given);
    const selection = this.#selectionOf(actor);
    const states = this.#numberOf(activeStates(snapshot));
    const ids = this.#ids;
    const contents =
      actor.path === '' && ids instanceof ValueKeys ? ids.ofShortLived(context, selection) : ids.of(context, selection);
    const remembered = Object.keys(historyValue);
    // Fast path: an active machine without history is interned without building a string.
    if (status === 'active' && remembered.length === 0) return this.values.ofPair(states, contents);
    let text = `${status}|${states}|${contents}`;
    for (const id of remembered.sort()) text += `|${id}:${this.#numberOf(historyValue[id] ?? [])}`;
    if (status !== 'active') text += `|${this.#ids.of([output, error])}`;
    return this.values.ofText(text);
  }
}

const idsOf = (nodes: readonly AnyStateNode[]): readonly string[] => nodes.map(({ id }) => id).sort();

/** Returns the code and data that define an actor logic. A factory can make a new but equal logic for each actor. */
const definitionOf = memoizeWeak((logic: object): unknown => expand(logic, []));

function expand(value: unknown, outer: readonly unknown[]): unknown {
  if (outer.includes(value)) return outer.indexOf(value);
  const expandPart = (part: unknown) => expand(part, [...outer, value]);
  if (isMachine(value)) return [value.config, value.implementations].map(expandPart);
  if (Array.isArray(value)) return value.map(expandPart);
  // XState's built-in actions and guards are functions that keep their arguments as properties.
  const isBuiltIn = typeof value === 'function' && ('resolve' in value || 'check' in value);
  return isBuiltIn || isPlainObject(value) ? Object.entries(value).map(expandPart) : value;
}
