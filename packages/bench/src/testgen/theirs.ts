import { CHART_OPERATORS, createSubject } from '@synod/testgen';
import {
  type ActorView,
  killedBy,
  mutantsOf,
  recordTests,
  type SubjectState,
  type TestCase,
} from '@synod/testgen/internal';
import { createTestModel, getAdjacencyMap, getShortestPaths, getSimplePaths } from '@xstate/graph';
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { __unsafe_getAllOwnEventDescriptors as descriptorsOf } from 'xstate';
import { type BenchMachine, STEP_LIMIT, VALUES_PER_EVENT } from './machine.ts';
import { measureSearchRate } from './rate.ts';
import type { GenerationFailure, TestgenRow } from './row.ts';

interface Path {
  readonly steps: readonly { readonly event: EventObject }[];
}

interface Options {
  readonly events: (snapshot: AnyMachineSnapshot) => readonly EventObject[];
  readonly limit: number;
  readonly input: unknown;
}

/**
 * Generates tests with `@xstate/graph`: the paths of its test model, or plain shortest paths if the test model rejects
 * the machine. It gets the same events as Synod, and the completion of delays and actors as events, which its users
 * would have to write themselves.
 */
export async function measureXStateGraph(measured: BenchMachine): Promise<TestgenRow | GenerationFailure> {
  const { machine } = measured;
  const options = optionsOf(measured);
  const begun = performance.now();
  const found = pathsOf(machine, options);
  if ('trouble' in found && !found.paths) return { trouble: found.trouble };
  const ms = performance.now() - begun;
  const tests = testsOf(measured, found.paths ?? []);
  return {
    tests: tests.length,
    steps: tests.reduce((sum, { steps }) => sum + steps.length, 0),
    ms,
    transitions: transitionsOf(machine, tests),
    score: scoreOf(machine, tests),
    ...(await explored()),
    ...('trouble' in found && { trouble: found.trouble }),
  };

  async function explored(): Promise<Partial<TestgenRow>> {
    try {
      return await measureSearchRate(() => Object.keys(getAdjacencyMap(machine, options as never)).length);
    } catch {
      return {};
    }
  }
}

/** The mutation score of all simple paths, which visit no state twice. These are the most tests it can generate. */
export function scoreOfSimplePaths(measured: BenchMachine): number {
  const { machine } = measured;
  const paths = getSimplePaths(machine, optionsOf(measured) as never) as readonly Path[];
  return scoreOf(machine, testsOf(measured, paths));
}

const optionsOf = (measured: BenchMachine): Options => ({
  events: eventsOf(measured),
  limit: STEP_LIMIT,
  input: measured.payloads.inputs[0],
});

const testsOf = ({ payloads }: BenchMachine, paths: readonly Path[]): readonly TestCase[] =>
  paths.map(({ steps }) => ({
    name: '',
    input: payloads.inputs[0],
    // The first step of a path is the initial event, which a test does not send.
    steps: steps.filter(({ event }) => event.type !== 'xstate.init').map(({ event }) => ({ send: event })),
  }));

function pathsOf(
  machine: AnyStateMachine,
  options: Options,
):
  | { readonly paths: readonly Path[]; readonly trouble?: string }
  | { readonly paths?: undefined; readonly trouble: string } {
  let trouble: string | undefined;
  try {
    return { paths: createTestModel(machine as never, options as never).getShortestPaths(options as never) };
  } catch (error) {
    trouble = messageOf(error);
  }
  try {
    return { paths: getShortestPaths(machine, options as never) as readonly Path[], trouble };
  } catch (error) {
    return { trouble: [trouble, messageOf(error)].filter((each, at, all) => all.indexOf(each) === at).join('; ') };
  }
}

const messageOf = (error: unknown): string =>
  (error instanceof Error ? error.message.split('\n')[0] : String(error)) ?? '';

/** The events of a state: every accepted event with every value, and the completion of its delays and actors. */
export const eventsOf =
  ({ payloads }: BenchMachine, limit = VALUES_PER_EVENT) =>
  (snapshot: AnyMachineSnapshot): readonly EventObject[] => {
    const world = { context: snapshot.context, actors: [] } as unknown as SubjectState;
    return descriptorsOf(snapshot).flatMap((type): readonly EventObject[] => {
      const ended = /^xstate\.(done|error)\.actor\.(.+)$/.exec(type);
      if (ended) {
        const [, how, path = ''] = ended;
        const actor = { path, kind: 'promise', src: path, input: undefined } as ActorView;
        const kind = how === 'done' ? 'done' : 'fail';
        const field = how === 'done' ? 'output' : 'error';
        return payloads.values(kind, actor, world, limit).map((value) => ({ type, [field]: value }));
      }
      return type.startsWith('xstate.') ? [{ type }] : payloads.events(type, world, limit);
    });
  };

function transitionsOf(machine: AnyStateMachine, tests: readonly TestCase[]): number {
  const subject = createSubject(machine);
  const taken = new Set<string>();
  for (const { input, steps } of tests) {
    let step = subject.start(input);
    const note = () => {
      for (const { actor, transition } of step.transitions) if (actor === '') taken.add(transition);
    };
    note();
    for (const stimulus of steps) {
      step = subject.step(step.world, stimulus);
      note();
    }
  }
  return taken.size;
}

/** The mutation score. All mutants count, because none of the measured machines has an equivalent one. */
function scoreOf(machine: AnyStateMachine, tests: readonly TestCase[]): number {
  const recordings = recordTests(createSubject(machine), tests);
  const mutants = mutantsOf(machine, { operators: CHART_OPERATORS });
  const killed = mutants.filter((mutant) => killedBy(mutant.machine, recordings) !== undefined);
  return killed.length / mutants.length;
}
