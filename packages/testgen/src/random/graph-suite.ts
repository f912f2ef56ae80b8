import { SynodError } from '@synod/protocol';
import { snapshotOf } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { escapedPathOf } from '../play/assertions.ts';
import type { AnyAdapter, Implementation } from '../steps/implementation.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { withStartingPoint } from '../values/guarded-input.ts';
import type { LazySubjectState } from '../world/world.ts';

/**
 * This is the type of a method, because a method also accepts functions with a narrower parameter.
 * In `xstate/graph`, the event of `{ type: 'A' | 'B' }` has the type `never`.
 */
interface Executor<Step> {
  execute(step: Step): unknown;
}

/** The argument of `path.test` in `xstate/graph`, with functions to run around each run. */
export interface GraphSuite<TSnapshot = AnyMachineSnapshot, TEvent extends EventObject = EventObject> {
  /** Performs each type of event on the system. `state` is the model's snapshot after the event. */
  readonly events?: {
    readonly [Type in TEvent['type']]?: Executor<{ event: TEvent & { type: Type }; state: TSnapshot }>['execute'];
  };
  /** Assertions by path or `#id`, which throw if the system is not in that state. `*` runs if no other one does. */
  readonly states?: Readonly<Record<string, (state: TSnapshot) => unknown>>;
  /** Resets the system before each run. Required with `events` and `states`. */
  readonly start?: (...args: Parameters<Implementation['start']>) => unknown;
  /** Cleans up after each run. */
  readonly stop?: () => unknown;
}

const INIT = 'xstate.init';

const incomplete = (message: string): SynodError => new SynodError('ADAPTER_INCOMPLETE', message);

/**
 * Turns a suite into an adapter.
 * The adapter follows each run on the model, because the suite's functions take snapshots.
 * @throws SynodError `ADAPTER_INCOMPLETE`, `ADAPTER_STATE_UNKNOWN`.
 */
export function graphAdapter(subject: TestSubject, suite: GraphSuite): AnyAdapter {
  assertSuite(suite);
  const { machine } = subject;
  const executors = new Map(Object.entries(suite.events ?? {}));
  const assertions = [...assertionsByPath(machine, suite)];
  return () => {
    let world: LazySubjectState;
    let state: AnyMachineSnapshot;
    const execute = async (event: EventObject, taken: SubjectStep) => {
      world = taken.world as LazySubjectState;
      const snapshot = snapshotOf(world.open);
      state = machine.resolveState({ ...snapshot, context: deepCopy(snapshot.context) });
      // As in xstate/graph, an event needs no executor.
      await executors.get(event.type)?.({ event, state });
    };
    const runAll = (all: readonly Assertion[]) => async () => {
      for (const assertion of all) await assertion(state);
    };
    return {
      refusals: false,
      async start(input, from) {
        const taken = subject.start(from ? withStartingPoint(from, input) : input);
        await suite.start?.(input, from);
        await execute({ type: INIT }, taken);
      },
      send: (event) => execute(event, subject.step(world, { send: event })),
      states: Object.fromEntries(assertions.map(([path, all]) => [path, runAll(all)])),
      stop: async () => void (await suite.stop?.()),
    };
  };
}

function assertSuite({ events = {}, states, start }: GraphSuite): void {
  if (Array.isArray(events))
    throw incomplete('"events" is a list; give a function for each type of event, and put payloads into "values".');
  for (const [name, functions] of Object.entries({ events, states }))
    if (
      !functions ||
      typeof functions !== 'object' ||
      Object.values(functions).some((each) => each !== undefined && typeof each !== 'function')
    )
      throw incomplete(`"${name}" must be an object of functions, as for path.test of xstate/graph.`);
  if (typeof (start ?? events[INIT]) !== 'function')
    throw incomplete('With "events" and "states", add a function "start" that resets the system before each run.');
}

type Assertion = (state: AnyMachineSnapshot) => unknown;

/** A state may have one assertion under its path, and another under its id. */
function assertionsByPath(machine: AnyStateMachine, { states = {} }: GraphSuite): Map<string, Assertion[]> {
  const byPath = new Map<string, Assertion[]>();
  for (const [key, assertion] of Object.entries(states))
    for (const path of key.startsWith('#') ? pathsOfId(machine, key) : [key])
      byPath.set(path, [...(byPath.get(path) ?? []), assertion]);
  return byPath;
}

function pathsOfId(machine: AnyStateMachine, id: string): readonly string[] {
  try {
    const node = machine.getStateNodeById(id);
    // The root has no path, but one of its children is always active.
    const nodes = node.parent ? [node] : Object.values(node.states);
    return nodes.length > 0 ? nodes.map(escapedPathOf) : ['*'];
  } catch {
    throw new SynodError('ADAPTER_STATE_UNKNOWN', `An assertion can never run, because no state has the id "${id}".`);
  }
}
