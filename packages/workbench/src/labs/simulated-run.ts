import type { ClientHistory, JudgedProperty, RecordRange, Verdicts } from '@synod/inspector/internal';
import type { Property, SimulationConfiguration, Specification } from '@synod/protocol';
import { LINEARIZABILITY } from '@synod/protocol/internal/verify';
import { type SimulateOptions, simulateUntil, type Violation } from '@synod/simulator';
import { configurationOf, type StopPoint, type StoppedRun, simulationOf } from '@synod/simulator/internal';
import type { ActorChange } from '@synod/trace/internal';
import { mutationOf, withDiagnosis } from '../diagnosis/diagnose.ts';
import { clientHistory } from './history.ts';

/** Runs a simulation with a trace, and diagnoses its violation if it has one. */
export function simulateAndDiagnose(
  specification: Specification,
  options: SimulateOptions,
  halt: StopPoint = {},
): StoppedRun & { readonly verdicts: Verdicts } {
  const changes: ActorChange[] = [];
  const held = simulateUntil(specification, { ...options, onChange: (change) => changes.push(change) }, halt);
  const configuration = configurationOf(specification, options);
  const verdicts = withDiagnosis(verdictsOfSimulation(configuration, held), {
    configuration,
    scenario: simulationOf(specification, options.simulation).about,
    roles: specification.roles,
    mutation: mutationOf(specification, options.mutant),
    records: held.result.trace ?? [],
    network: () => held.network,
    violator: (name) => held.result.violations.find(({ property }) => property === name)?.part,
    changes: () => changes,
  });
  return { ...held, verdicts };
}

/** The verdicts on a run of the simulator, which may be paused before its end. */
export function verdictsOfSimulation(configuration: SimulationConfiguration, held: StoppedRun): Verdicts {
  const { result, marks, choices, reached } = held;
  const trace = result.trace ?? [];
  const { violations } = result;
  const history = clientHistory(trace, configuration.object);
  const end: RecordRange = [marks.at(-1) ?? 0, trace.length];
  const run: SimulatedRun = { violations, isOver: choices === undefined, end, reached, marks };
  const declared = [
    ...configuration.properties.map((property) => judged(property, run)),
    ...(configuration.progress ? [progress(configuration.progress.about, run)] : []),
  ];
  // Add violations that belong to no declared property, such as failed assertions and oracles.
  const others = violations.flatMap((violation) => {
    const { property, kind } = violation;
    const isDeclared = declared.some((each) => each.name === property && each.kind === kind);
    return isDeclared || kind === 'history' ? [] : [broken(property, kind, violation, end)];
  });
  const properties = [...declared, ...others, ...(history && configuration.object ? [linearizable(history)] : [])];
  return { properties, ...(history && { history }) };
}

interface SimulatedRun {
  /** One step may violate several properties. */
  readonly violations: readonly Violation[];
  /** Whether the run has ended and is not just paused. */
  readonly isOver: boolean;
  readonly end: RecordRange;
  readonly reached: StoppedRun['reached'];
  readonly marks: StoppedRun['marks'];
}

function judged({ name, kind, source }: Property, run: SimulatedRun): JudgedProperty {
  const { violations, end } = run;
  const isSafety = kind !== 'eventually' && kind !== 'leadsTo' && kind !== 'deadlock';
  const violation = violations.find((each) => each.property === name && each.kind === kind);
  if (violation)
    return {
      ...broken(name, kind, violation, end),
      source,
      ...(isSafety && { changes: [[0, true] as const, [end[1], false] as const] }),
    };
  if (kind === 'sometimes') {
    const records = run.reached.get(name);
    if (records === undefined) return { name, kind, source, verdict: 'open', message: 'not reached in this run' };
    return { name, kind, source, verdict: 'holds', at: turnAround(run, records) };
  }
  if (isSafety) return { name, kind, source, verdict: 'holds', changes: [[0, true]] };
  return { name, kind, source, ...atTheEnd(run) };
}

/** The verdict on a property that is checked only after all faults have ended. */
const atTheEnd = ({ isOver, violations }: SimulatedRun): Pick<JudgedProperty, 'verdict' | 'message'> =>
  isOver && violations.every(({ kind }) => kind === 'history')
    ? { verdict: 'holds' }
    : { verdict: 'open', message: 'not checked: the run stops too early' };

function progress(name: string, run: SimulatedRun): JudgedProperty {
  const violation = run.violations.find(({ kind, property }) => kind === 'progress' && property === name);
  return violation ? broken(name, 'progress', violation, run.end) : { name, kind: 'progress', ...atTheEnd(run) };
}

const broken = (
  name: string,
  kind: JudgedProperty['kind'],
  { message }: Violation,
  at: RecordRange,
): JudgedProperty => ({
  name,
  kind,
  verdict: 'violated',
  message,
  at,
});

function linearizable({ verdict, message, operations }: ClientHistory): JudgedProperty {
  const about = {
    ...LINEARIZABILITY,
    ...(message !== undefined && { message }),
  } as const;
  if (verdict !== 'no') return { ...about, verdict: verdict === 'yes' ? 'holds' : 'open' };
  const answers = operations.flatMap(({ stuck, records: [, answered] }) =>
    stuck && answered !== undefined ? [answered] : [],
  );
  const answered = answers.length > 0 ? Math.min(...answers) : undefined;
  return { ...about, verdict: 'violated', ...(answered !== undefined && { at: [answered, answered + 1] as const }) };
}

/** The record range of the simulator turn that produced the record at position `records`, counted from 1. */
function turnAround({ marks, end }: SimulatedRun, records: number): RecordRange {
  const from = marks.findLast((mark) => mark < records) ?? 0;
  return [from, marks.find((mark) => mark >= records) ?? end[1]];
}
