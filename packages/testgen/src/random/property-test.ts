import { SynodError } from '@synod/protocol';
import { joinEscaped } from '@synod/protocol/internal/values';
import { checkOptions } from '@synod/statechart/internal';
import type { AnyStateMachine, EventFromLogic, SnapshotFrom } from 'xstate';
import { adviceOnFindings } from '../app/report/findings.ts';
import { createPayloads } from '../payloads/create.ts';
import { createImplementation } from '../play/play.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import type { TestSubject } from '../steps/subject.ts';
import { toAppSubject, toTestSubject } from '../world/subject.ts';
import { describeDoubts, describeFailure, whyUnknown } from './describe.ts';
import { EXPLORE_OPTIONS, explore } from './explore.ts';
import type { ExploreOptions, ExploreResult } from './explored.ts';
import { type GraphSuite, graphAdapter } from './graph-suite.ts';
import { simulate } from './guesses.ts';
import { simulationBeside, withSimulated } from './simulated.ts';

interface PropertyTestOptions<TMachine extends AnyStateMachine, Fixtures>
  extends Omit<ExploreOptions, 'adapter'>,
    GraphSuite<SnapshotFrom<TMachine>, EventFromLogic<TMachine>> {
  /** A real system to compare with the machine after each step. `errors` and `roundTrip` then default to false. */
  readonly adapter?: AnyAdapter<NoInfer<Fixtures>>;
  /** The test runner's fixtures, such as `{ page }`. The adapter receives the same ones in each run. */
  readonly fixtures?: Fixtures;
}

/**
 * A property test for Vitest or any other runner. It explores the machine and throws if a property is violated.
 *
 * ```ts
 * it('satisfies its properties', () => propertyTest(checkoutMachine, { properties, runs: 200 }));
 * ```
 * @throws Error listing each violated property with its steps, or an error from `explore`.
 * @throws SynodError `NOTHING_JUDGED` if no run took a step (with an adapter, a transition),
 * if no run decided one of the properties, or if one is broken only on a guess.
 */
export async function propertyTest<TMachine extends AnyStateMachine, Fixtures = void>(
  machine: TMachine | TestSubject,
  options: PropertyTestOptions<NoInfer<TMachine>, Fixtures> = {},
): Promise<ExploreResult> {
  checkOptions('propertyTest', options, `${EXPLORE_OPTIONS} fixtures events start states stop`);
  const settings = withAdapter(machine, options as unknown as UntypedOptions);
  const explored = await withSimulation(machine, settings, await explore(machine, settings));
  const { failures, defects = [], findingNames = [], seed } = explored;
  const advice = adviceOnFindings({ findingNames });
  if (failures.length + defects.length === 0) {
    const why = whyUnknown(explored);
    const causes = explored.transitions?.covered === 0 ? explored.notes : [];
    if (why === undefined) return explored;
    throw new SynodError('NOTHING_JUDGED', joinEscaped([why, ...causes, ...describeDoubts(explored), ...advice]));
  }
  const reports = failures.map((each) => joinEscaped([...describeFailure(each), `Seed ${seed}, path ${each.path}.`]));
  throw new Error([...reports, ...[...defects, ...advice].map((line) => joinEscaped([line]))].join('\n\n'));
}

/** The model of another system may stay in any state, and a starting point leaves the other runs out. */
async function withSimulation(
  machine: AnyStateMachine | TestSubject,
  { adapter, from, errors, length, values, payloads }: ExploreOptions,
  explored: ExploreResult,
): Promise<ExploreResult> {
  if (adapter || from || errors === false || explored.runs === 0) return explored;
  const subject = toAppSubject(machine);
  const given = payloads ?? createPayloads(subject.machine, { seed: explored.seed, ...values });
  const simulated = await simulate({ subject, payloads: given, properties: [] }, simulationBeside(explored, length));
  return simulated ? withSimulated(explored, simulated) : explored;
}

type UntypedOptions = ExploreOptions & GraphSuite & { readonly fixtures?: object };

/** Turns a suite, or an adapter with its fixtures, into an adapter without a parameter. */
function withAdapter(machine: AnyStateMachine | TestSubject, options: UntypedOptions): ExploreOptions {
  const { adapter, fixtures, events, states, start, stop, ...rest } = options;
  if ((events ?? states ?? start ?? stop) === undefined)
    return adapter ? { ...rest, adapter: fixtures ? () => createImplementation(adapter, fixtures) : adapter } : rest;
  if (adapter)
    throw new SynodError(
      'ADAPTER_INCOMPLETE',
      'Give either "adapter", or "events", "states", "start" and "stop", but not both.',
    );
  return { ...rest, adapter: graphAdapter(toTestSubject(machine), options) };
}
