// The messages between a command and its workers. No task names a file or a module.
import * as v from 'valibot';

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const name = v.pipe(v.string(), v.maxLength(200));
const maybe = v.exactOptional;

/** A protocol by its name and the fingerprint of its code. */
const ProtocolFingerprint = v.object({ name, code: name });
export type ProtocolFingerprint = v.InferOutput<typeof ProtocolFingerprint>;

/** The version and code that a worker needs for a job. */
export const JobRequirements = v.object({ version: name, code: name, protocols: v.array(ProtocolFingerprint) });
export type JobRequirements = v.InferOutput<typeof JobRequirements>;

const size = (min: number, max: number) => v.pipe(count, v.minValue(min), v.maxValue(max));
const nodes = size(1, 64);
const seconds = v.pipe(v.number(), v.finite(), v.minValue(0));

/** A task of `synod sim`. The simulator validates its faults and schedule. */
const seeds = v.strictObject({
  kind: v.literal('seeds'),
  protocol: ProtocolFingerprint,
  seeds: v.strictObject({ from: count, to: count }),
  options: v.strictObject({
    simulation: name,
    nodes: maybe(nodes),
    clients: maybe(size(0, 1_000)),
    seconds,
    mutant: maybe(name),
    faults: maybe(v.record(name, name)),
    strict: maybe(v.boolean()),
    schedule: maybe(v.array(v.unknown())),
  }),
});

const searched = { protocol: name, mutant: maybe(name) };

/** A task of `synod mutants`. */
const search = v.strictObject({
  kind: v.literal('search'),
  protocol: ProtocolFingerprint,
  search: v.variant('tool', [
    v.strictObject({ tool: v.literal('check'), ...searched, nodes, model: name }),
    v.strictObject({
      tool: v.literal('sim'),
      ...searched,
      nodes: maybe(nodes),
      simulation: name,
      faults: v.array(name),
      seconds,
      seeds: v.strictTuple([count, count]),
      shrink: v.boolean(),
    }),
  ]),
});

/** The options of `synod check` that workers get. Parsing drops local ones, such as `--save` and `--workers`. */
export const RemoteSearchOptions = v.object({
  nodes: maybe(nodes),
  mutant: maybe(name),
  partition: maybe(v.boolean()),
  crashes: maybe(count),
  drops: maybe(count),
  duplicates: maybe(count),
  search: v.picklist(['breadth', 'depth', 'walk']),
  seed: maybe(count),
  exact: maybe(v.boolean()),
  memo: v.boolean(),
  symmetry: v.boolean(),
  reduction: v.boolean(),
  maxDepth: maybe(count),
  maxStates: maybe(count),
  maxSeconds: maybe(count),
  maxMemory: count,
  first: maybe(v.boolean()),
  strict: maybe(v.boolean()),
  draws: maybe(size(1, 10_000)),
});

/** A task of `synod check`. */
const model = v.strictObject({
  kind: v.literal('model'),
  protocol: ProtocolFingerprint,
  model: name,
  options: RemoteSearchOptions,
});

export const RemoteTask = v.variant('kind', [seeds, search, model]);
export type RemoteTask = v.InferOutput<typeof RemoteTask>;

/** The result of a task as JSON, which is how the commands print and save it; or its error. */
export const TaskAnswer = v.union([
  v.strictObject({ json: v.pipe(v.string(), v.parseJson()) }),
  v.strictObject({ refused: v.strictObject({ code: name, message: v.string() }) }),
]);
export type TaskAnswer = v.InferInput<typeof TaskAnswer>;

const texts = v.array(v.string());
const warnings = maybe(v.array(v.object({ code: v.string(), subject: v.string(), message: v.string() })));

// The schemas below validate only the fields that the commands use.

export const RemoteSeedsResult = v.object({
  runs: count,
  failing: v.array(v.object({ seed: count, violations: v.array(v.looseObject({ property: v.string() })) })),
  steps: count,
  events: count,
  simulatedSeconds: seconds,
  warnings,
  coverage: v.object({
    transitions: v.record(v.string(), v.object({ taken: texts, missing: texts })),
    sometimes: v.record(v.string(), v.boolean()),
    premises: v.record(v.string(), v.boolean()),
    operations: v.object({ invoked: count, returned: count, failed: count }),
    faults: v.record(v.string(), count),
    checks: v.object({ safety: count, progress: count, forks: count, histories: count, unjudgedHistories: count }),
  }),
});

export const RemoteFinding = v.strictObject({
  property: maybe(v.string()),
  message: maybe(v.string()),
  run: maybe(v.string()),
  states: maybe(count),
  runs: maybe(count),
  seed: maybe(count),
  seconds,
  complete: maybe(v.boolean()),
});

export const RemoteCheckResult = v.object({
  states: count,
  distinct: count,
  depth: count,
  seconds,
  complete: v.boolean(),
  warnings,
  properties: v.array(
    v.object({
      name: v.string(),
      kind: v.string(),
      verdict: v.picklist(['holds', 'violated', 'unknown']),
      trace: maybe(v.object({ steps: v.array(v.unknown()), trace: v.array(v.unknown()) })),
    }),
  ),
});
