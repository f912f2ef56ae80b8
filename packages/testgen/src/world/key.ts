import { type ActorTreeState, isRunning, type PureActorRef, type PureActorState } from '@synod/protocol/internal';
import { activeStates } from '@synod/statechart/internal';
import type { AnyStateMachine, Snapshot } from 'xstate';
import { maskedContextOf } from './masked.ts';
import { ValueInterner } from './values.ts';

interface StateNode {
  readonly id: string;
}

/** Optional fields of an actor's snapshot. */
interface SnapshotFields {
  readonly context?: unknown;
  readonly historyValue?: Readonly<Record<string, readonly StateNode[]>>;
}

/** Selects the part of a machine's context to include in a key. */
export type ContextProjection = (machine: AnyStateMachine, context: unknown) => unknown;

const NO_NODES: readonly StateNode[] = [];
const NO_HISTORY: NonNullable<SnapshotFields['historyValue']> = {};

/** Computes the keys that identify states. Shared parts, such as contexts and sets of active states, are interned. */
export class StateKeys {
  readonly values = new ValueInterner();
  readonly #snapshots = new WeakMap<object, number>();
  readonly #nodes = new WeakMap<readonly StateNode[], number>();
  readonly #heads = new WeakMap<PureActorRef, string>();
  readonly #partOf: ContextProjection | undefined;

  /** With `partOf`, keys ignore the rest of each context, and the inputs of actors that are not machines. */
  constructor(partOf?: ContextProjection) {
    this.#partOf = partOf;
  }

  of({ actors, timers }: ActorTreeState): string {
    let text = '';
    for (const actor of actors.values()) text += this.#actor(actor, actors);
    for (const { source, target, id, isNamed, event, dueMs, current } of timers)
      text += `;${actors.get(source)?.path ?? ''}>${actors.get(target)?.path ?? ''}:${isNamed ? `${id}${current ? '' : '!'}` : ''}@${dueMs},${this.values.of(event)}`;
    return text;
  }

  /** Returns the constant part of an actor's key. Machines are compared by id, because a factory may create one per actor. */
  #head({ ref, path, kind, src, input }: PureActorState): string {
    const known = this.#heads.get(ref);
    if (known !== undefined) return known;
    const { systemId, syncSnapshot } = ref.options;
    const given = this.#partOf ? undefined : input;
    const logic = kind === 'machine' ? (ref.logic as AnyStateMachine).id : this.values.of(given);
    const head = this.values.ofText(`${kind},${src},${logic},${systemId ?? ''},${syncSnapshot === true}`);
    const text = `;${path}:${head}=`;
    this.#heads.set(ref, text);
    return text;
  }

  #actor(actor: PureActorState, actors: ActorTreeState['actors']): string {
    const { snapshot, started, path, kind } = actor;
    // Root snapshots need no cache: each belongs to one state, which caches its key.
    if (path === '') return `=${this.#state(actor)}`;
    const isKnown = isRunning(actors, actor);
    // Omit a stand-in whose id another actor has taken, because no test can address it.
    if (!isKnown && started && kind !== 'machine' && snapshot.status === 'active') return '';
    let number = this.#snapshots.get(snapshot);
    if (number === undefined) {
      number = this.#state(actor);
      this.#snapshots.set(snapshot, number);
    }
    return `${this.#head(actor)}${number}${started ? '' : '?'}${isKnown ? '' : '~'}`;
  }

  #state({ snapshot, kind, ref }: PureActorState): number {
    const {
      status,
      output,
      error,
      context: given,
      historyValue = NO_HISTORY,
    }: Snapshot<unknown> & SnapshotFields = snapshot;
    const whole = maskedContextOf(given);
    const context = this.#partOf && kind === 'machine' ? this.#partOf(ref.logic as AnyStateMachine, whole) : whole;
    const states = this.#numberOf(activeStates(snapshot));
    const remembered = Object.keys(historyValue);
    // Fast path: an active machine without history is interned without building a string.
    if (status === 'active' && remembered.length === 0) return this.values.ofPair(states, this.values.of(context));
    let text = `${status}|${states}|${this.values.of(context)}`;
    for (const id of remembered.sort()) text += `|${id}:${this.#numberOf(historyValue[id] ?? NO_NODES)}`;
    if (status !== 'active') text += `|${this.values.of([output, error])}`;
    return this.values.ofText(text);
  }

  #numberOf(nodes: readonly StateNode[]): number {
    let number = this.#nodes.get(nodes);
    if (number === undefined) {
      number = this.values.ofText(idsOf(nodes).join());
      this.#nodes.set(nodes, number);
    }
    return number;
  }
}

const idsOf = (nodes: readonly StateNode[]): readonly string[] => nodes.map(({ id }) => id).sort();
