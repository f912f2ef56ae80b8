import { assert, encodeTrace, type Specification, SynodError, type TraceRecord } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { faultsOfNotes, traceRecordSchema } from '@synod/protocol/internal/trace';
import { checkOptions, isPromise } from '@synod/statechart/internal';
import { behaviourOf, firstDifference } from '@synod/trace';
import { parseJson, type TraceDifference } from '@synod/trace/internal';
import * as v from 'valibot';
import { diskSchema, networkSchema } from './conditions.ts';
import type { DiskOptions } from './disk.ts';
import { parseSchedule, type Schedule } from './faults.ts';
import type { Deviation } from './fork/controller.ts';
import type { NetworkOptions } from './network.ts';
import { resolveSimulationPlan, SIMULATE_OPTIONS, type SimulateOptions, WITHIN_SIMULATE } from './options.ts';
import type { SimulationResult } from './result.ts';
import { simulate } from './simulate.ts';
import type { Violation } from './violation.ts';

/** The written version of the replay format. Version 1, whose trace recorded faults as notes, can still be read. */
export const REPLAY_VERSION = 2;

/** A reproducible run: its options, the violation, and the complete trace. */
export interface ReplayFile {
  readonly format: 'synod-replay';
  /** The version of the file. Version 1 has fewer details about faults. */
  readonly version: typeof REPLAY_VERSION | 1;
  /** The specification's name. */
  readonly protocol: string;
  readonly mutant?: string;
  readonly simulation: string;
  readonly nodes: number;
  readonly clients: number;
  readonly seed: number;
  readonly seconds: number;
  readonly requests?: readonly number[];
  readonly network?: NetworkOptions;
  readonly disk?: DiskOptions;
  readonly schedule: Schedule;
  /** For a fork: the steps that the user chose. */
  readonly deviations?: readonly Deviation[];
  readonly strict?: boolean;
  /** The violation; absent if there was none. */
  readonly violation?: Violation;
  readonly trace: readonly TraceRecord[];
}

/** The result of a replay. */
export interface ReplayResult {
  readonly result: SimulationResult;
  /** Whether the same property was violated at the same time; for a file with no violation, whether there was none. */
  readonly sameViolation: boolean;
  /** Whether the traces are identical, apart from charts and the names of guards and actions. */
  readonly sameTrace: boolean;
  /** The first record in which the traces differ. */
  readonly difference?: TraceDifference;
}

/** Runs a simulation with a trace and returns a replay file that can reproduce it. */
export function recordReplay(specification: Specification, options: SimulateOptions = {}): ReplayFile {
  checkOptions('recordReplay', options, SIMULATE_OPTIONS, { within: WITHIN_SIMULATE });
  const plan = resolveSimulationPlan(specification, options);
  const { simulation, nodes, clients, seed, seconds, schedule, mutant } = plan;
  const { requests, network, disk, deviations, strict } = options;
  const { trace, violations } = simulate(specification, { ...options, trace: true, guards: true });
  const [violation] = violations.map(({ cause: _, ...rest }) => rest);
  return {
    format: 'synod-replay',
    version: REPLAY_VERSION,
    protocol: specification.name,
    ...(mutant !== undefined && { mutant }),
    simulation: simulation.name,
    nodes,
    clients,
    seed,
    seconds,
    ...(requests && { requests }),
    ...(network && { network }),
    ...(disk && { disk }),
    schedule,
    ...(deviations && { deviations }),
    ...(strict && { strict }),
    ...(violation && { violation }),
    trace: trace ?? [],
  };
}

/** Returns the options that reproduce the run of a replay file. */
export function optionsOfReplay(file: ReplayFile): SimulateOptions {
  const { format, version, protocol, violation, trace, ...options } = file;
  const { seed, simulation, nodes, clients, seconds, schedule, ...more } = options;
  // A generated test lists the options in this order.
  return { seed, simulation, nodes, clients, seconds, schedule, ...more };
}

/**
 * Runs a replay file again.
 * @throws SynodError `REPLAY_PROTOCOL` when the file belongs to another specification. Also throws as `simulate` does.
 */
export function replay(specification: Specification, file: ReplayFile): ReplayResult {
  if (file.protocol !== specification.name) {
    throw new SynodError(
      'REPLAY_PROTOCOL',
      `The replay file belongs to the protocol "${file.protocol}", not "${specification.name}"; load that protocol.`,
    );
  }
  const guards = file.trace.some((record) => record.type === 'transition' && record.guards !== undefined);
  const result = simulate(specification, { ...optionsOfReplay(file), trace: true, guards });
  const recorded = file.trace.map(faultsOfNotes()).map(behaviourOf);
  const difference = firstDifference(recorded, (result.trace ?? []).map(behaviourOf));
  return {
    result,
    sameViolation: sameViolation(file.violation, result.violations[0]),
    sameTrace: difference === undefined,
    ...(difference && { difference }),
  };
}

const sameViolation = (a: Violation | undefined, b: Violation | undefined): boolean =>
  a?.property === b?.property && a?.kind === b?.kind && a?.atMs === b?.atMs && a?.part === b?.part;

/** Encodes a replay file as JSON, with one trace record per line. */
export function encodeReplay({ trace, ...rest }: ReplayFile): string {
  const head = JSON.stringify(rest, undefined, 2).slice(0, -2);
  const lines = trace.map((record) => `    ${encodeTrace(record)}`).join(',\n');
  return `${head},\n  "trace": [${lines && `\n${lines}\n  `}]\n}\n`;
}

const text = v.string();
const count = v.pipe(v.number(), v.integer());

const replaySchema = v.strictObject({
  format: v.literal('synod-replay'),
  version: v.picklist([1, REPLAY_VERSION]),
  protocol: text,
  mutant: v.optional(text),
  simulation: text,
  nodes: count,
  clients: count,
  seed: count,
  seconds: v.number(),
  requests: v.optional(v.array(count)),
  network: v.optional(networkSchema),
  disk: v.optional(diskSchema),
  schedule: v.unknown(),
  deviations: v.optional(v.array(v.strictObject({ after: v.pipe(count, v.minValue(0)), choice: text }))),
  strict: v.optional(v.boolean()),
  violation: v.optional(
    v.strictObject({
      property: text,
      kind: v.picklist(['always', 'step', 'eventually', 'leadsTo', 'deadlock', 'assertion', 'progress', 'history']),
      atMs: v.number(),
      message: text,
      part: v.optional(text),
      drawing: v.optional(text),
    }),
  ),
  trace: v.array(traceRecordSchema),
});

/**
 * Parses a replay file.
 * @throws SynodError `REPLAY_INVALID` or `SCHEDULE_INVALID`, with the invalid part; `REPLAY_VERSION` for an unsupported
 * version.
 */
export function parseReplay(json: string): ReplayFile {
  const value = parseJson(json, 'The replay file', 'REPLAY_INVALID');
  const { version } = (value ?? {}) as { version?: unknown };
  if (typeof version === 'number' && version !== REPLAY_VERSION && version !== 1) {
    throw new SynodError(
      'REPLAY_VERSION',
      `The replay file has version ${version}, but this release reads versions 1 to ${REPLAY_VERSION}; record the run again.`,
    );
  }
  const result = replaySchema['~standard'].validate(value);
  assert(!isPromise(result), 'the replay schema is synchronous');
  if (result.issues) {
    throw new SynodError(
      'REPLAY_INVALID',
      `The replay file is invalid: ${describeIssues(result.issues)}. Record the run again.`,
    );
  }
  // Use the original trace, because the schema's output reorders fields.
  const { schedule, trace } = value as ReplayFile;
  const records = version === 1 ? trace.map(faultsOfNotes()) : trace;
  return { ...result.value, schedule: parseSchedule(schedule), trace: records } as unknown as ReplayFile;
}
