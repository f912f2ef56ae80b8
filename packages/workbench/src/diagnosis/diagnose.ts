import { type JudgedProperty, mainViolation, type Verdicts } from '@synod/inspector/internal';
import {
  type Address,
  type ClusterConfiguration,
  nodeOf,
  type SimulationConfiguration,
  type Specification,
  type TraceRecord,
} from '@synod/protocol';
import type { NetworkView, StateProperty } from '@synod/protocol/internal/define';
import type { Roles } from '@synod/protocol/internal/verify';
import { unlessThrown } from '@synod/statechart/internal';
import type { ActorChange } from '@synod/trace/internal';
import { causesOf } from './causes.ts';
import { type DescribedEvidence, evidenceOfState, evidenceOfStep } from './evidence.ts';
import { conflictingAnswers, evidenceOfHistory } from './history.ts';
import { compareWithOriginal, type Mutation } from './mutant.ts';
import { evidenceWithNetwork } from './network.ts';
import { RunStates } from './run-states.ts';
import { stallOf } from './stall.ts';

/** A run of the checker or the simulator. */
interface JudgedRun {
  readonly configuration: ClusterConfiguration & Pick<SimulationConfiguration, 'oracles' | 'progress' | 'majority'>;
  readonly scenario: string | undefined;
  readonly roles: Roles;
  readonly mutation: Mutation | undefined;
  readonly records: readonly TraceRecord[];
  /** The property that the run is meant to violate. Default: the first that it violates. */
  readonly property?: string | undefined;
  /** The network at the violation, which comes after this many records. */
  network(records: number): NetworkView | undefined;
  /** The actor whose step violated a property. Others may take a step after it in the same turn of a simulation. */
  violator?(property: string): Address | undefined;
  changes(): readonly ActorChange[];
}

/** The maximum number of steps to undo before a violation. */
const MAX_STEPS = 5_000;

const ABOUT_KINDS: Partial<Record<JudgedProperty['kind'], string>> = {
  assertion: 'No machine throws an error or fails one of its own assertions.',
  leadsTo: 'Whenever its condition is true, its goal must become true then or later.',
  deadlock: 'A run may come to a halt only in a state that is meant as an end.',
  progress: 'This must become true within a time limit.',
  linearizable: 'Each operation appears to take effect at one moment between its call and its answer.',
};

/** Looks up a mutant and its original. */
export function mutationOf({ mutants, roles }: Specification, name: string | undefined): Mutation | undefined {
  const mutant = mutants.find((each) => each.name === name);
  const original = mutant && roles[mutant.role];
  return original && { mutant, original };
}

/**
 * Adds to a run's verdicts what each property means, and the evidence for its violation. Only a mutant has a deciding
 * step: without a correct protocol to compare with, it is unknown which step is wrong.
 */
export function withDiagnosis(verdicts: Verdicts, run: JudgedRun): Verdicts {
  const { configuration, mutation } = run;
  const declared = [...configuration.properties, ...(configuration.oracles ?? [])];
  const properties = verdicts.properties.map((judged): JudgedProperty => {
    const about = declared.find(({ name }) => name === judged.name)?.about ?? ABOUT_KINDS[judged.kind];
    return about === undefined ? judged : { ...judged, about };
  });
  const violated = mainViolation({ properties }, run.property);
  if (!violated?.at) return { ...verdicts, properties };
  const {
    name,
    kind,
    at: [, end],
  } = violated;
  const states = new RunStates(
    run
      .changes()
      .filter(({ record }) => record < end)
      .map((change) => atCrashRecord(change, run.records)),
    configuration,
    run.roles,
  );
  const history = kind === 'linearizable' ? verdicts.history : undefined;
  const { summary, facts, waits, contributingSteps } = history
    ? evidenceOfHistory(history, end)
    : evidenceOf(violated, states, run);
  const isStuck = ['eventually', 'leadsTo', 'deadlock'].includes(kind);
  const compared = mutation && compareWithOriginal(mutation, states, configuration, isStuck);
  const property = configuration.properties.find((each) => each.name === name);
  const against = property?.kind === 'always' ? conflictingStep(property, states) : undefined;
  // The deciding step of a mutant already is the cause of a wrong state.
  const isWrongState = (kind === 'always' || kind === 'step') && !compared?.deciding;
  const violator = run.violator?.(name);
  const last = states.changes.findLast(({ actor }) => actor === (violator ?? actor));
  const wrongSteps = isWrongState ? [last?.record ?? [], against ?? []].flat() : [];
  const causes = causesOf(history ? conflictingAnswers(history, end) : wrongSteps, states, run.records);
  return {
    ...verdicts,
    properties: properties.map((each) => (each === violated && against !== undefined ? { ...each, against } : each)),
    diagnosis: {
      property: name,
      scenario: run.scenario,
      summary,
      facts,
      contributingSteps,
      ...(causes.length > 0 && { causes }),
      waits: waits ?? [],
      deciding: compared?.deciding,
      mutatedSteps: compared?.mutatedSteps ?? [],
      ...((isStuck || kind === 'progress') && {
        stall: stallOf(states, run.records.slice(0, end), verdicts.circleFrom),
      }),
    },
  };
}

/** A crash is reported with the latest record, which may be another node's. Moves it to the record of the crash. */
function atCrashRecord(change: ActorChange, records: readonly TraceRecord[]): ActorChange {
  const hasThrown = change.event && records[change.record]?.type !== 'transition';
  if (change.up && !hasThrown) return change;
  const time = records[change.record]?.at;
  const node = nodeOf(change.actor);
  const record = records.findIndex((each) => each.type === 'crash' && each.at === time && each.node === node);
  return record < 0 ? change : { ...change, record };
}

function evidenceOf(
  { name, kind, at }: JudgedProperty,
  states: RunStates,
  { configuration, network, violator }: JudgedRun,
): DescribedEvidence {
  const property = configuration.properties.find((each) => each.name === name && each.kind === kind);
  if (property && property.kind !== 'step') {
    const view = at && network(at[1]);
    return view ? evidenceWithNetwork(property, states, view) : evidenceOfState(property, states);
  }
  const goal = [configuration.progress, configuration.majority].find((each) => each?.about === name);
  if (goal) return evidenceOfState({ kind: 'eventually', holds: (now) => goal.holds(now, states.views, 0) }, states);
  const culprit = violator?.(name);
  const step = states.changes.findLast(({ up, actor }) => up && actor === (culprit ?? actor));
  const check = property ?? configuration.oracles?.find((each) => each.name === name);
  return check && step ? evidenceOfStep(check, step, states) : { facts: [] };
}

/**
 * Finds the earlier step that conflicts with the last one.
 * To do so, it undoes the steps of the other actors, the latest first, until the property holds again.
 */
function conflictingStep(property: StateProperty, { views, changes }: RunStates): number | undefined {
  const undone = new Map(views.map((view) => [view.actor, view]));
  const steps = changes.filter(({ event }) => event).slice(-MAX_STEPS);
  const last = changes.at(-1)?.actor;
  return steps.findLast(
    ({ actor, previous }) =>
      actor !== last && previous && unlessThrown(() => property.holds([...undone.set(actor, previous.view).values()])),
  )?.record;
}
