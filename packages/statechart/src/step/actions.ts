import type { AnyStateMachine } from 'xstate';
import { type ActionRule, applyRuleEffects, type EffectExecutor } from '../authoring/rules.ts';
import { type ActionSource, type ChartFunction, type GuardSource, implementationsOf } from '../chart/nodes.ts';
import type { LiveActors } from './actors.ts';
import {
  mergeIntoContext,
  type RaiseOptions,
  runAssign,
  runCancel,
  runCustomAction,
  runEmit,
  runLog,
  runRaise,
} from './builtins.ts';
import type { ActionInstruction, CompiledAction } from './frame.ts';
import { guardArgsOf, type MacrostepFrame, type SpawnFunction } from './frame.ts';
import { type CompiledGuard, compileGuard } from './guards.ts';
import { compileUnsupportedError } from './unsupported.ts';

/** Runs actions in order. Each sees the changes of the previous ones. */
export function runInstructions(frame: MacrostepFrame, instructions: readonly ActionInstruction[]): void {
  for (let at = 0; at < instructions.length; at++) {
    const { action, params, computeParams } = instructions[at] as ActionInstruction;
    action(frame, computeParams ? computeParams(guardArgsOf(frame)) : params);
  }
}

/** An enqueued action. `source` is the argument of `enqueue` itself. */
type Queued = ((frame: MacrostepFrame) => void) & { readonly source?: ActionSource };

const NO_SOURCES: readonly ActionSource[] = [];

/** Compiles the actions of one machine. Actions that involve other actors are supported only in a live actor. */
export class ActionCompiler {
  readonly #actors: LiveActors | undefined;
  readonly #machine: AnyStateMachine;
  readonly #guards = new Map<string, CompiledGuard>();
  readonly #named = new Map<string, ActionInstruction>();
  readonly #enqueue = this.#createEnqueue();
  #queued: Queued[] | undefined;
  /** The macrostep to which a rule's effects are being applied. */
  #frame: MacrostepFrame | undefined;
  readonly #enactor: EffectExecutor = {
    assign: (fields) => mergeIntoContext(this.#frame as MacrostepFrame, fields),
    emit: (event) => runEmit(this.#frame as MacrostepFrame, event, undefined),
    cancel: (id) => runCancel(this.#frame as MacrostepFrame, id, undefined),
    raise: (event, options = {} as never) => this.#raise(this.#frame as MacrostepFrame, event, options, undefined),
  };

  constructor(machine: AnyStateMachine, actors: LiveActors | undefined) {
    this.#actors = actors;
    this.#machine = machine;
  }

  /** @throws SynodError `COMPILE_UNSUPPORTED`, naming `place`, for an action that needs other actors. */
  compile(source: ActionSource, place: string): ActionInstruction {
    if (typeof source === 'function') return { action: this.#action(source, source, place), params: undefined };
    const name = typeof source === 'string' ? source : source.type;
    let known = implementationsOf(this.#machine).actions[name];
    let compiled = this.#action(source, known, place);
    // As in XState, a name is looked up at each use, because a test may put a mock in its place.
    const action: CompiledAction = (frame, params) => {
      const current = implementationsOf(this.#machine).actions[name];
      if (current !== known) [known, compiled] = [current, this.#action(source, current, place)];
      compiled(frame, params);
    };
    const params = typeof source === 'string' ? undefined : source.params;
    return typeof params === 'function'
      ? { action, params: undefined, computeParams: params as (args: object) => unknown }
      : { action, params };
  }

  #action(source: ActionSource, code: ChartFunction | undefined, place: string): CompiledAction {
    const id = this.#machine.id;
    const actors = this.#actors;
    if (!code || !('resolve' in code)) {
      const type =
        typeof source === 'string'
          ? source
          : typeof source === 'object'
            ? source.type
            : (source as { name?: string }).name || '(anonymous)';
      return (frame, params) => runCustomAction(id, frame, type, params, code);
    }
    const { assignment, event, sendId, collect, type, rule } = code;
    if (rule) return (frame) => this.#enact(frame, rule);
    switch (type) {
      case 'xstate.assign':
        return (frame, params) => runAssign(frame, assignment, params, this.spawn(frame));
      case 'xstate.emit':
        return (frame, params) => runEmit(frame, event, params);
      case 'xstate.raise':
        return (frame, params) => this.#raise(frame, event, code, params);
      case 'xstate.cancel':
        return (frame, params) => runCancel(frame, sendId, params);
      case 'xstate.enqueueActions':
        return (frame, params) => this.#collect(frame, collect as NonNullable<ChartFunction['collect']>, params);
      case 'xstate.log':
        return (frame, params) => runLog(id, frame, code, params);
      default:
        if (actors) return this.#resolvedByXState(actors, code);
        throw compileUnsupportedError(id, type?.replace('xstate.', '') ?? 'an action that resolves itself', place);
    }
  }

  #resolvedByXState(actors: LiveActors, code: ChartFunction): CompiledAction {
    return (frame, params) => this.#perform(frame, actors.resolveBuiltInAction(frame, code, params));
  }

  /** Calls a rule and applies its effects directly. They need no queue, because they do not depend on each other. */
  #enact(frame: MacrostepFrame, rule: ActionRule): void {
    const effects = rule(frame.context, frame.event);
    this.#frame = frame;
    applyRuleEffects(this.#enactor, frame.event, effects);
  }

  #raise(frame: MacrostepFrame, event: unknown, options: RaiseOptions, params: unknown): void {
    runRaise(frame, event, options, params, this.#actors?.raiseLater);
  }

  /** Returns the `spawn` function for an `assign()` or the context factory. */
  spawn(frame: MacrostepFrame, place = 'an assign()'): SpawnFunction {
    if (this.#actors) return this.#actors.spawnFunctionOf(frame);
    return () => {
      throw compileUnsupportedError(this.#machine.id, 'spawn', place);
    };
  }

  #perform(frame: MacrostepFrame, sources: readonly ActionSource[]): void {
    for (const source of sources) runInstructions(frame, [this.#dynamic(source)]);
  }

  /** Runs the function given to `enqueueActions`, and then what it enqueued. */
  #collect(frame: MacrostepFrame, collect: NonNullable<ChartFunction['collect']>, params: unknown): void {
    const { context, event, self, system } = frame;
    const outer = this.#queued;
    const queued: Queued[] = [];
    this.#queued = queued;
    let returned: unknown;
    try {
      const check = (guard: NonNullable<GuardSource>) => this.#guard(guard)({ context, event }, frame);
      returned = collect({ context, event, enqueue: this.#enqueue, check, self, system } as object, params);
    } finally {
      this.#queued = outer;
    }
    frame.contexts.collected?.(returned, returned ? queued.map(({ source }) => source) : NO_SOURCES, frame);
    for (let at = 0; at < queued.length; at++) (queued[at] as Queued)(frame);
  }

  #guard(source: NonNullable<GuardSource>): CompiledGuard {
    if (typeof source !== 'string') return compileGuard(source, this.#machine);
    let guard = this.#guards.get(source);
    if (!guard) {
      guard = compileGuard(source, this.#machine);
      this.#guards.set(source, guard);
    }
    return guard;
  }

  #dynamic(source: ActionSource): ActionInstruction {
    if (typeof source !== 'string') return this.compile(source, 'an enqueueActions()');
    let instruction = this.#named.get(source);
    if (!instruction) {
      instruction = this.compile(source, 'an enqueueActions()');
      this.#named.set(source, instruction);
    }
    return instruction;
  }

  /** Creates one `enqueue` for all steps. XState allocates a new one, with eight methods, on every call. */
  #createEnqueue() {
    const push = (queued: Queued) => void this.#queued?.push(queued);
    const other =
      (construct: keyof LiveActors['actionCreators']) =>
      (...args: unknown[]): void => {
        const actors = this.#actors;
        if (!actors) throw compileUnsupportedError(this.#machine.id, construct, 'an enqueueActions()');
        const code = actors.actionCreators[construct](...args);
        push((frame) => this.#perform(frame, actors.resolveBuiltInAction(frame, code, undefined)));
      };
    return Object.assign(
      (source: ActionSource) => {
        const instruction = this.#dynamic(source);
        push(Object.assign((frame: MacrostepFrame) => runInstructions(frame, [instruction]), { source }));
      },
      {
        assign: (assignment: unknown) => push((frame) => runAssign(frame, assignment, undefined, this.spawn(frame))),
        emit: (event: unknown) => push((frame) => runEmit(frame, event, undefined)),
        raise: (event: unknown, options: RaiseOptions = {}) =>
          push((frame) => this.#raise(frame, event, options, undefined)),
        cancel: (sendId: unknown) => push((frame) => runCancel(frame, sendId, undefined)),
        sendTo: other('sendTo'),
        sendParent: other('sendParent'),
        spawnChild: other('spawnChild'),
        stopChild: other('stopChild'),
      },
    );
  }
}
