import type { Address, CheckConfiguration, Message, NodeView } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import type { Roles } from '@synod/protocol/internal/verify';
import type { TransitionRef } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import {
  ancestorStates,
  type ModelAction,
  type ModelPath,
  modelActionOf,
  retracePath,
  successorState,
} from './search/path.ts';
import { StateSearch } from './search/search.ts';
import type { ActionKind } from './space/action.ts';
import type { ModelActor } from './space/actor.ts';
import type { ActorState, StepOutcome } from './space/actor-state.ts';
import { StateExpansion } from './space/expansion.ts';
import { StateSpace, type StateVector } from './space/state-space.ts';

/** One step of a run of a model. */
export interface RunStep {
  readonly kind: ActionKind;
  /** The node of the step; for a message, the receiver's node. Empty when a partition starts or heals. */
  readonly node: string;
  /** The actor that executes the step, or the receiver of a lost message. */
  readonly actor?: Address;
  /** The event of a request or a timer. */
  readonly event?: EventObject;
  readonly message?: Message;
  /** The sender of a message or a request. */
  readonly from?: Address;
  /** XState's id of the timer. */
  readonly timer?: string;
  /**
   * For `cutShort`: the step's messages to members that were sent before the crash, as a bit mask;
   * the lowest bit is the first message.
   */
  readonly sent?: number;
}

/** One step of an actor in a model. */
export interface ActorStep {
  readonly role: string;
  /** The actor before the step. */
  readonly before: NodeView;
  /** Absent for a start. */
  readonly event?: EventObject;
  /** The message, if the step received one. */
  readonly message?: Message;
  /** For a restart after a crash: the durable fields that differ from those at the first start. */
  readonly survived?: readonly string[];
  readonly transitions: readonly TransitionRef[];
}

/** A run of the model from its initial state. */
export interface ExploredRun {
  readonly steps: readonly RunStep[];
  /** The final state, from which `explore` can continue. */
  readonly end: StateVector;
}

export interface ExplorerOptions {
  /** Returns the labels that a step covers, such as its transitions. Called once per distinct step. */
  readonly labelsOf: (step: ActorStep) => readonly string[];
  /** Returns the label for a state in which a `sometimes` property holds. */
  readonly labelOfProperty: (name: string) => string;
}

export interface ExploreBounds {
  /** Continue from the end of this run. Default: the initial state. */
  readonly from?: ExploredRun;
  /** The labels to find. Default: all. */
  readonly wanted?: ReadonlySet<string>;
  /** Stop at the first label found. Default false: stop when all wanted labels are found. */
  readonly first?: boolean;
  /** Maximum number of distinct states. Default: no limit. */
  readonly maxWorlds?: number;
  /** Maximum number of steps from the start of the search. Default: no limit. */
  readonly maxSteps?: number;
}

export interface ExplorerResult {
  /** A shortest run for each label. */
  readonly runs: ReadonlyMap<string, ExploredRun>;
  readonly worlds: number;
  /** Whether every state of the model was explored. */
  readonly complete: boolean;
}

/** The state and step in which a label was first found. `action` is absent for the label of a property. */
interface LabelOrigin {
  readonly at: number;
  readonly action?: ModelAction;
}

/**
 * Finds shortest runs of a model for given labels, such as transitions or messages received in a state.
 * It explores every schedule breadth first, without symmetry or other reductions.
 * Fields that the model ignores count as equal, so verify results that depend on them.
 * @throws SynodError `MODEL_INVALID`, `PROPERTY_FAILED` as the checker does.
 */
export class Explorer {
  readonly #space: StateSpace;
  readonly #options: ExplorerOptions;
  readonly #labels = new WeakMap<StepOutcome, readonly string[]>();

  constructor(configuration: CheckConfiguration, roles: Roles, options: ExplorerOptions) {
    this.#options = options;
    this.#space = new StateSpace(configuration, roles);
  }

  /** The empty run, at the initial state. */
  get start(): ExploredRun {
    return { steps: [], end: this.#space.initial() };
  }

  explore(bounds: ExploreBounds = {}): ExplorerResult {
    const { from = this.start, wanted, first = false, maxWorlds = Number.POSITIVE_INFINITY } = bounds;
    const seen = new Map<string, LabelOrigin>();
    const search: StateSearch = new StateSearch(this.#space, {
      maxDepth: (bounds.maxSteps ?? Number.POSITIVE_INFINITY) + 1,
      first: from.end,
      watch: (at, step) => {
        if (step.outcome?.failure !== undefined) return;
        for (const label of this.#labelsOf(step)) {
          if (!seen.has(label) && (!wanted || wanted.has(label))) seen.set(label, { at, action: modelActionOf(step) });
        }
      },
    });
    const isDone = () => this.#noteProperties(search, seen, wanted) && isEnough(seen, wanted, first);
    let isOver = isDone();
    while (!isOver && search.distinct < maxWorlds && search.advance()) isOver = isDone();
    const runs = new Map([...seen].map(([label, where]) => [label, this.#runTo(search, from, where)]));
    return { runs, worlds: search.distinct, complete: search.waiting === 0 && !search.cutByDepth };
  }

  #noteProperties(search: StateSearch, seen: Map<string, LabelOrigin>, wanted: ReadonlySet<string> | undefined): true {
    for (const [sought, { at }] of search.findings) {
      if (sought === 'assertions' || sought.kind !== 'sometimes') continue;
      const label = this.#options.labelOfProperty(sought.name);
      if (!seen.has(label) && (!wanted || wanted.has(label))) seen.set(label, { at });
    }
    return true;
  }

  #labelsOf(step: StateExpansion): readonly string[] {
    const { kind, actor: index, outcome } = step;
    if (kind === 'restart') return this.#ofRestart(step);
    if (!outcome || kind === 'write') return [];
    const known = this.#labels.get(outcome);
    if (known) return known;
    const labels = this.#ofTaking(this.#space.actors[index] as ModelActor, step);
    this.#labels.set(outcome, labels);
    return labels;
  }

  #ofTaking(actor: ModelActor, step: StateExpansion): readonly string[] {
    const before = actor.state(step.before(step.actor));
    const { event, message } = actor.event(step.event);
    const transitions: TransitionRef[] = [];
    actor.retake(before, step.event, (_, taken) => transitions.push(...taken));
    const { role } = actor.member;
    return this.#options.labelsOf({ role, before: before.view, event, ...(message && { message }), transitions });
  }

  #ofRestart(step: StateExpansion): readonly string[] {
    return (this.#space.actorsOf[step.event] ?? []).flatMap((index) => {
      const actor = this.#space.actors[index] as ModelActor;
      const down = actor.state(step.before(index));
      const start = actor.restart(down.id);
      const known = this.#labels.get(start) ?? this.#ofStart(actor, down, down.durable);
      this.#labels.set(start, known);
      return known;
    });
  }

  #ofStart(actor: ModelActor, before: ActorState, recovered: ActorState['durable']): readonly string[] {
    const transitions: TransitionRef[] = [];
    actor.restarted(recovered, (_, taken) => transitions.push(...taken));
    const first = actor.state(actor.start().next).durable;
    const survived = Object.keys(recovered).filter((field) => canonical(recovered[field]) !== canonical(first[field]));
    return this.#options.labelsOf({ role: actor.member.role, before: before.view, survived, transitions });
  }

  #runTo(search: StateSearch, from: ExploredRun, { at, action }: LabelOrigin): ExploredRun {
    const path = retracePath(search, ancestorStates(search, at), undefined);
    const steps = [
      ...from.steps,
      ...path.actions.map((each, index) => this.#runStepOf(each, path.rows[index] as StateVector)),
    ];
    const end = path.rows.at(-1) as StateVector;
    if (!action) return { steps, end };
    return { steps: [...steps, this.#runStepOf(action, end)], end: this.#after(path, action) };
  }

  #after(path: ModelPath, action: ModelAction): StateVector {
    const expansion = new StateExpansion(this.#space);
    const before = path.rows.at(-1) as StateVector;
    let after = before;
    expansion.each(before, () => {
      const { kind, actor, event, sent } = expansion;
      if (kind !== action.kind || actor !== action.actor || event !== action.event) return;
      if (kind !== 'cutShort' || sent === action.sent) after = successorState(before, expansion);
    });
    return after;
  }

  #runStepOf({ kind, actor: index, event: number, sent }: ModelAction, before: StateVector): RunStep {
    const actor = this.#space.actors[index] as ModelActor;
    if (kind === 'partition' || kind === 'heal') return { kind, node: '' };
    if (kind === 'crash' || kind === 'loseDisk' || kind === 'restart' || kind === 'write')
      return { kind, node: actor.node };
    const { event, message, from } = actor.event(number);
    const timer = actor.state(before[index] as number).timers.find((each) => each.event === number)?.id;
    const sender = from ?? (event as { readonly from?: Address }).from;
    return {
      kind,
      node: actor.node,
      actor: actor.address,
      ...(message ? { message } : { event }),
      ...(sender && { from: sender }),
      ...(!message && timer !== undefined && kind !== 'request' && { timer }),
      ...(kind === 'cutShort' && { sent }),
    };
  }
}

const isEnough = (
  seen: ReadonlyMap<string, LabelOrigin>,
  wanted: ReadonlySet<string> | undefined,
  first: boolean,
): boolean => (first ? seen.size > 0 : wanted !== undefined && seen.size >= wanted.size);
