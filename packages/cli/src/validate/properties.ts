import type { RunVerdict } from '@synod/cluster/launcher/protocol';
import type { Protocol, SimulationConfiguration } from '@synod/protocol';
import { isOperationEvent, LINEARIZABILITY } from '@synod/protocol/internal/verify';
import type { SimulateOptions } from '@synod/simulator';
import { configurationOf } from '@synod/simulator/internal';
import { describeError } from '@synod/statechart/internal';
import type { TraceVerdict } from '@synod/validator';
import type { TraceReader, ValidationTarget } from '@synod/validator/internal';
import * as v from 'valibot';
import { checksOfSimulatorOnly, notJudged } from '../run/judge.ts';
import { RecordedHistory } from './history.ts';

const parameters = { nodes: v.number(), clients: v.number(), seed: v.number(), seconds: v.number() };

/** The simulation and its parameters, as `synod sim` writes them into the header of a trace. */
const simulatedSchema = v.object({
  ...v.partial(v.object(parameters)).entries,
  simulation: v.string(),
  seed: v.number(),
});

/** What a node of `synod run` says about its run in the header of its trace. */
const runSchema = v.object({
  id: v.string(),
  simulation: v.string(),
  parameters: v.object(parameters),
});

const ONLY_STEPS = 'the validator checks steps; "synod run" and "synod sim" judge properties';

/** Judges the history in the traces of a run, and names the properties that it does not judge. */
export class RecordedProperties {
  readonly #protocols: readonly Protocol[];
  readonly #configuration: SimulationConfiguration | undefined;
  readonly #history: RecordedHistory | undefined;
  readonly #whyNoHistory: string = 'the simulation has no "object"';
  #hasOperations = false;

  constructor(traces: readonly TraceReader[], targets: readonly ValidationTarget[]) {
    this.#protocols = targets.flatMap((target) => ('roles' in target ? Object.values(target.roles) : target));
    try {
      const { specification, configuration } = simulationOf(traces, targets);
      this.#configuration = configuration;
      this.#history = configuration.object && new RecordedHistory(specification, configuration, configuration.object);
    } catch (error) {
      this.#whyNoHistory = describeError(error).replace(/\.$/, '');
    }
  }

  /** Passes on the records of a trace, and looks at each. */
  async *watch(records: TraceReader['records']): TraceReader['records'] {
    for await (const each of records) {
      const { record, opaque } = each;
      this.#hasOperations ||= record.type === 'emit' && isOperationEvent(record.event);
      this.#history?.next(record, opaque);
      yield each;
    }
  }

  /** `isHistoryRequired`: whether linearizability gets a verdict even in a run without operations. */
  verdicts(validation: TraceVerdict, complete: boolean, isHistoryRequired: boolean): RunVerdict[] {
    const configuration = this.#configuration;
    const declared = configuration
      ? [...configuration.properties, ...checksOfSimulatorOnly(configuration)]
      : this.#protocols.flatMap(({ properties }) => properties);
    const others = declared.map(({ name, kind }) => ({ name, kind, ...notJudged(ONLY_STEPS) }));
    if (this.#history) return [this.#history.verdict(validation, complete), ...others];
    // A simulation without an object makes no claim about its operations.
    if (!isHistoryRequired && (configuration || !this.#hasOperations)) return others;
    return [{ ...LINEARIZABILITY, ...notJudged(this.#whyNoHistory), operations: 0 }, ...others];
  }
}

/** The run that the headers of the traces describe. @throws Error that says why there is none. */
function runOf(traces: readonly TraceReader[]): SimulateOptions {
  const simulated = v.safeParse(simulatedSchema, traces[0]?.header.about);
  if (simulated.success && traces.length === 1) return simulated.output as SimulateOptions;
  const parsed = v.safeParse(
    v.array(runSchema),
    traces.map(({ header }) => header.about.run),
  );
  const [run, ...others] = parsed.success ? parsed.output : [];
  if (!run)
    throw new Error('only the traces of "synod run PROTOCOL" and "synod sim" name their simulation and share a clock');
  if (others.some(({ id }) => id !== run.id)) throw new Error('the traces are of different runs');
  return { simulation: run.simulation, ...run.parameters };
}

/** The simulation that the traces name. @throws Error that says why there is none. */
function simulationOf(traces: readonly TraceReader[], targets: readonly ValidationTarget[]) {
  const run = runOf(traces);
  const { simulation } = run;
  const specifications = targets.filter((target) => 'roles' in target);
  const named = specifications.filter(({ simulations }) => simulations.some(({ name }) => name === simulation));
  const [specification] = named;
  if (!specification || named.length > 1)
    throw new Error(`--machine must name one specification with the simulation "${simulation}"`);
  return { specification, configuration: configurationOf(specification, { ...run, schedule: [] }) };
}
