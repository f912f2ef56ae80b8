import type { Counterexample } from '@synod/checker';
import type { PropertyResult, RecheckOptions } from '@synod/checker/internal';
import { assert, encodeTrace, SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { faultsOfNotes, traceRecordSchema } from '@synod/protocol/internal/trace';
import * as v from 'valibot';
import type { FaultOptions } from '../load/faults.ts';

/** The format version that is written. Version 1, whose trace recorded faults as notes, can still be read. */
const VERSION = 2;

/** A saved run of the checker: the property that it violates or reaches, the model, and the trace. */
export interface CounterexampleFile extends Omit<Counterexample, 'tracks'> {
  readonly format: 'synod-counterexample';
  readonly version: typeof VERSION;
  /** The name of the specification. */
  readonly protocol: string;
  readonly model: string;
  readonly nodes: number;
  readonly mutant?: string;
  readonly property: string;
  readonly kind: PropertyResult['kind'];
  readonly verdict: PropertyResult['verdict'];
  readonly message?: string;
  /** The command that finds this run again. */
  readonly command: string;
  /** Fault budgets that replace those of the model. */
  readonly faults?: FaultOptions;
  /** The options of the search that differ from the defaults. */
  readonly search?: Pick<RecheckOptions, 'order' | 'seed' | 'maxDepth' | 'minStates' | 'symmetry' | 'reduction'>;
  /** The verdicts of the same search on all properties. */
  readonly verdicts?: readonly PropertyVerdict[];
  /** Where each property holds along this run. */
  readonly tracks?: Counterexample['tracks'];
}

/** The verdict of a search on one property. */
export type PropertyVerdict = Pick<PropertyResult, 'name' | 'kind' | 'verdict' | 'message'>;

/** Where a counterexample comes from. */
export type CounterexampleOrigin = Pick<
  CounterexampleFile,
  'protocol' | 'model' | 'nodes' | 'mutant' | 'faults' | 'search' | 'command'
>;

/** Creates the file for the run behind a verdict. Undefined if the verdict has no run. */
export function counterexampleFile(
  about: CounterexampleOrigin,
  result: PropertyResult,
  all: readonly PropertyResult[],
): CounterexampleFile | undefined {
  const { name: property, trace, kind, verdict, message } = result;
  if (!trace) return undefined;
  const verdicts = all.map(({ trace: _, cause: __, ...rest }) => rest);
  return {
    format: 'synod-counterexample',
    version: VERSION,
    ...about,
    property,
    kind,
    verdict,
    ...(message !== undefined && { message }),
    verdicts,
    ...trace,
  };
}

/** Encodes the file as JSON, with one step, record or property per line. */
export function encodeCounterexample({ steps, trace, verdicts, tracks, ...rest }: CounterexampleFile): string {
  const head = JSON.stringify(rest, undefined, 2).slice(0, -2);
  const list = (name: string, lines: readonly string[]) => `,\n  "${name}": [\n    ${lines.join(',\n    ')}\n  ]`;
  const each = (items: readonly unknown[]) => items.map((item) => JSON.stringify(item));
  const said = verdicts ? list('verdicts', each(verdicts)) : '';
  const told = tracks ? list('tracks', each(tracks)) : '';
  const records = trace.map((record) => encodeTrace(record));
  return `${head}${said}${told}${list('steps', each(steps))}${list('trace', records)}\n}\n`;
}

const text = v.string();
const whole = v.pipe(v.number(), v.integer(), v.minValue(0));
const kind = v.picklist(['always', 'sometimes', 'eventually', 'step', 'leadsTo', 'deadlock', 'linearizable']);
const verdict = v.picklist(['holds', 'violated', 'unknown']);
const schema = v.strictObject({
  format: v.literal('synod-counterexample'),
  version: v.picklist([1, VERSION]),
  protocol: text,
  model: text,
  nodes: whole,
  mutant: v.optional(text),
  property: text,
  kind,
  verdict,
  message: v.optional(text),
  command: text,
  faults: v.optional(
    v.strictObject({
      partition: v.optional(v.boolean()),
      crashes: v.optional(whole),
      drops: v.optional(whole),
      duplicates: v.optional(whole),
    }),
  ),
  search: v.optional(
    v.strictObject({
      order: v.optional(v.picklist(['depth', 'walk'])),
      seed: v.optional(v.number()),
      maxDepth: v.optional(whole),
      minStates: v.optional(whole),
      symmetry: v.optional(v.boolean()),
      reduction: v.optional(v.boolean()),
    }),
  ),
  verdicts: v.optional(v.array(v.strictObject({ name: text, kind, verdict, message: v.optional(text) }))),
  tracks: v.optional(
    v.array(
      v.strictObject({
        name: text,
        kind,
        // A property that is written in JavaScript may lack its source.
        source: v.optional(text, ''),
        changes: v.array(v.tuple([whole, v.boolean()])),
      }),
    ),
  ),
  cycleFrom: v.optional(whole),
  draw: v.optional(whole),
  steps: v.array(v.strictObject({ action: text, node: text, text })),
  trace: v.array(traceRecordSchema),
});

/**
 * Validates the parsed content of a file and converts it to the current version.
 * @throws SynodError `COUNTEREXAMPLE_INVALID`, with the invalid field.
 */
export function parseCounterexample(value: unknown): CounterexampleFile {
  const { version } = (value ?? {}) as { readonly version?: unknown };
  if (typeof version === 'number' && version > VERSION)
    throw new SynodError(
      'COUNTEREXAMPLE_INVALID',
      `The counterexample has version ${version}, but this release reads versions 1 to ${VERSION}; use the release that wrote it, or a later one.`,
    );
  const result = schema['~standard'].validate(value);
  assert(!(result instanceof Promise), 'the schema is synchronous');
  if (!result.issues) {
    // Use the trace as it was read: the schema returns its fields in another order.
    const { trace } = value as CounterexampleFile;
    return { ...result.value, version: VERSION, trace: trace.map(faultsOfNotes()) } as CounterexampleFile;
  }
  throw new SynodError(
    'COUNTEREXAMPLE_INVALID',
    `The counterexample file is invalid: ${describeIssues(result.issues)}. Save it again with synod check --save.`,
  );
}
