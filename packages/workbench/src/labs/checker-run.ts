import type { Counterexample } from '@synod/checker';
import { ASSERTIONS } from '@synod/checker/internal';
import type { JudgedProperty, RecordRange, Verdicts } from '@synod/inspector/internal';
import type { PropertyVerdict } from '../saved-runs/counterexample-file.ts';
import { stepEndIndexes, stepSpans } from './spans.ts';

/** A run of the checker. Old files have no `tracks`. */
export type CheckerRun = Omit<Counterexample, 'tracks'> & Partial<Pick<Counterexample, 'tracks'>>;

/**
 * The verdicts on a run of the checker.
 * `searched`: the verdicts of the search. `shows`: the property that this run violates or reaches.
 */
export function verdictsOfRun(run: CheckerRun, searched: readonly PropertyVerdict[], shows?: string): Verdicts {
  const { steps, trace, cycleFrom, tracks = [] } = run;
  const spans = stepSpans(trace, steps.length);
  const told = steps.map((step, index) => ({ ...step, records: spans[index] as RecordRange }));
  const circle = cycleFrom === undefined ? undefined : (spans[cycleFrom]?.[0] ?? trace.length);
  const context: Context = { spans, ends: stepEndIndexes(spans, trace.length), circle, total: trace.length, shows };
  const named = new Map(tracks.map((track) => [track.name, track]));
  const properties = searched.map((verdict) => judged(verdict, named.get(verdict.name), context));
  return { properties, steps: told, ...(circle !== undefined && { circleFrom: circle }) };
}

/** The verdicts for a model that has not been searched: all unknown. */
export const unknownVerdicts = (tracks: Counterexample['tracks']): readonly PropertyVerdict[] =>
  tracks.map(({ name, kind }) => ({ name, kind, verdict: 'unknown' }));

interface Context {
  readonly spans: readonly RecordRange[];
  readonly ends: readonly number[];
  readonly circle: number | undefined;
  readonly total: number;
  readonly shows: string | undefined;
}

function judged(
  searched: PropertyVerdict,
  track: Counterexample['tracks'][number] | undefined,
  run: Context,
): JudgedProperty {
  const { name, verdict, message } = searched;
  const isSought = name === run.shows;
  const kind: JudgedProperty['kind'] = name === ASSERTIONS ? 'assertion' : searched.kind;
  // Find the first step that reaches a `sometimes` property or violates another kind. A run found for this property
  // falls back to its last step or cycle.
  const wanted = kind !== 'sometimes';
  const step = track?.changes.find(([, holds]) => holds !== wanted)?.[0];
  const seen = kind !== 'eventually' && kind !== 'leadsTo' && step !== undefined ? spanOf(step, run) : undefined;
  const at = seen ?? (isSought ? endOf(run) : undefined);
  const changes = track?.changes.map(([steps, holds]) => [run.ends[steps] ?? run.total, holds] as const);
  const known = { name, kind, ...(track && { source: track.source }), ...(changes && { changes }) };
  if (at && kind === 'sometimes') return { ...known, verdict: 'holds', at };
  if (at) return { ...known, verdict: 'violated', at, message: message ?? 'violated in this run' };
  if (verdict === 'violated')
    return {
      ...known,
      verdict,
      message: [message, 'not in this run, but in another run of the model'].filter(Boolean).join('; '),
    };
  return { ...known, verdict: verdict === 'holds' ? 'holds' : 'open', ...(message !== undefined && { message }) };
}

/** The range of records of a step. Step 0 is the initialisation. */
const spanOf = (step: number, { spans, ends }: Context): RecordRange =>
  step === 0 ? [0, ends[0] ?? 0] : (spans[step - 1] ?? [0, 0]);

const endOf = ({ circle, total, spans, ends }: Context): RecordRange =>
  circle === undefined ? (spans.at(-1) ?? [0, ends[0] ?? 0]) : [Math.min(circle, Math.max(0, total - 1)), total];
