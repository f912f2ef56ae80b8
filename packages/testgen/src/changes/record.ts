import { type Chart, isSynodError, SynodError } from '@synod/protocol';
import { type ChartState, unlessThrown, withPatchedGlobals } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { GeneratedSuite } from '../generate/generate.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { TestSubject } from '../steps/subject.ts';
import { asRecord } from '../values/as-record.ts';
import { runOf } from '../world/try-step.ts';

const RECORD_VERSION = 1;

const TRANSITION = v.object({
  kind: v.picklist(['event', 'after', 'always']),
  event: v.string(),
  guard: v.exactOptional(v.string()),
  /** The ids of the target states. */
  targets: v.exactOptional(v.array(v.string())),
  untested: v.exactOptional(v.literal(true)),
});

interface RecordedState extends Pick<ChartState, 'id' | 'key' | 'kind'> {
  readonly transitions?: v.InferOutput<typeof TRANSITION>[];
  readonly states?: RecordedState[];
}

const STATE: v.GenericSchema<RecordedState> = v.object({
  id: v.string(),
  key: v.string(),
  kind: v.picklist(['atomic', 'compound', 'parallel', 'final', 'history']),
  transitions: v.exactOptional(v.array(TRANSITION)),
  states: v.exactOptional(v.array(v.lazy(() => STATE))),
});

const RECORD = v.object({
  format: v.literal('synod-behaviour'),
  version: v.literal(RECORD_VERSION),
  coverage: v.array(v.object({ kind: v.string(), covered: v.number(), total: v.number() })),
  /** The machine, whose path is empty, and each child machine that it invokes. */
  machines: v.array(v.object({ path: v.string(), root: STATE })),
});

/** What a machine could do when its tests were generated, and how much of it they covered. It holds no values. */
export type BehaviourRecord = v.InferOutput<typeof RECORD>;

export function recordOf(subject: TestSubject, suite: Pick<GeneratedSuite, 'tests' | 'coverage'>): BehaviourRecord {
  const steps = withPatchedGlobals(() =>
    suite.tests.flatMap(({ input, steps }) => [...runOf(subject, input, steps.map(stimulusOfStep))]),
  );
  const taken = steps.flatMap((step) => (isSynodError(step) ? [] : step.transitions));
  const tested = new Set(taken.map(({ actor, transition }) => `${actor}|${transition}`));
  const recorded = (path: string, { id, key, kind, transitions, states }: ChartState): RecordedState => ({
    id,
    key,
    kind,
    ...(transitions.length > 0 && {
      transitions: transitions.map(({ ref, kind, event, guard, targets }) => ({
        kind,
        event,
        ...(guard !== undefined && { guard }),
        ...(targets.length > 0 && { targets: [...targets] }),
        ...(!tested.has(`${path}|${ref}`) && { untested: true as const }),
      })),
    }),
    ...(states.length > 0 && { states: states.map((each) => recorded(path, each)) }),
  });
  return {
    format: 'synod-behaviour',
    version: RECORD_VERSION,
    coverage: [...suite.coverage],
    machines: [...subject.charts].map(([path, { root }]) => ({ path, root: recorded(path, root) })),
  };
}

/**
 * Reads the text of the record `file`. Returns undefined if it is no record, as after a merge conflict.
 * @throws SynodError `RECORD_VERSION`.
 */
export function decodeRecord(text: string, file: string): BehaviourRecord | undefined {
  const json: unknown = unlessThrown(() => JSON.parse(text));
  const { format, version } = asRecord(json);
  if (format === 'synod-behaviour' && typeof version === 'number' && version > RECORD_VERSION)
    throw new SynodError(
      'RECORD_VERSION',
      `${file} has version ${version}, but this release reads ${RECORD_VERSION}; use the release that wrote it, or delete it.`,
    );
  return unlessThrown(() => v.parse(RECORD, json));
}

/** Returns the chart of a recorded machine. `untested` gets the names of the transitions that no test has taken. */
export function chartOfRecord(root: RecordedState, untested: Set<string>): Chart {
  const stateOf = ({ transitions = [], states = [], ...state }: RecordedState): ChartState => ({
    ...state,
    tags: [],
    entry: [],
    exit: [],
    transitions: transitions.map(({ untested: isUntested, targets = [], ...transition }, at) => {
      const ref = `${state.id}#${at}`;
      if (isUntested) untested.add(ref);
      return { ...transition, ref, targets, actions: [], reenter: false };
    }),
    states: states.map(stateOf),
  });
  return { id: root.id, root: stateOf(root) };
}

/** Lists the kinds of coverage of which the tests now miss more targets. */
export const fallenCoverage = (before: BehaviourRecord, now: BehaviourRecord) =>
  now.coverage.flatMap((count) => {
    const old = before.coverage.find(({ kind }) => kind === count.kind);
    return old && count.total - count.covered > old.total - old.covered ? [{ ...count, before: old }] : [];
  });
