import type { DescribedFact } from '@synod/inspector/internal';
import type { Evidence, NodeView, Oracle, Property } from '@synod/protocol';
import { isAddress, type StateProperty, type StepProperty } from '@synod/protocol/internal/define';
import { redactValue } from '@synod/protocol/internal/secrets';
import { describeState } from '@synod/protocol/internal/trace';
import { canonical } from '@synod/protocol/internal/values';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { RunStates, ViewChange } from './run-states.ts';
import { describeDifferences, describeValue, isSameValue, partOf } from './values.ts';

/** Evidence whose values are text. */
export interface DescribedEvidence extends Partial<Evidence> {
  readonly facts: readonly DescribedFact[];
  readonly contributingSteps?: readonly number[];
}

/** The key of the chart's state among the names of context fields. */
const STATE = Symbol('state');
type Field = string | typeof STATE;

const MAX_FACTS = 8;
const MAX_CLAUSE = 50;
const MAX_IN_SUMMARY = 3;
/** How many earlier values of a field are tried in its place. */
const MAX_UNDONE = 8;

const read = (view: NodeView, field: Field): unknown =>
  field === STATE ? (view.up ? describeState(view.value) : 'down') : Reflect.get(asRecord(view.context), field);
const labelOf = (field: Field): string => (field === STATE ? 'state' : field);

/** Evaluates a predicate, and returns the fields that it read of each view. */
function fieldsRead(views: readonly NodeView[], holds: (views: NodeView[]) => unknown): Set<Field>[] {
  const all = views.map(() => new Set<Field>());
  const watch = <T extends object>(copy: T, onRead: (key: string) => void): T =>
    new Proxy(copy, {
      get(target, key) {
        if (typeof key === 'string' && Object.hasOwn(target, key)) onRead(key);
        return Reflect.get(target, key);
      },
    });
  const watched = views.map((view, at) => {
    const context = watch({ ...(view.context as object) }, (key) => all[at]?.add(key));
    return watch({ ...view, context }, (key) => (key === 'value' || (key === 'up' && !view.up)) && all[at]?.add(STATE));
  });
  unlessThrown(() => holds(watched));
  return all;
}

/**
 * Whether a predicate reads a view once the others of its role are holes in the list, which `every` and `filter` skip.
 */
function isReadAlone(views: readonly NodeView[], at: number, holds: (views: NodeView[]) => unknown): boolean {
  const reads = fieldsRead(views, (watched) => {
    for (const [other, { role }] of views.entries())
      if (other !== at && role === views[at]?.role) delete watched[other];
    return holds(watched);
  });
  return Boolean(reads[at]?.size);
}

/** The evidence for a state property that does not hold at the end of a run. */
export function evidenceOfState(
  property: Pick<Property, 'kind'> & Pick<StateProperty, 'holds' | 'evidence'>,
  run: RunStates,
): DescribedEvidence {
  const { views } = run;
  const reads = fieldsRead(views, (watched) => property.holds(watched));
  const isSafety = property.kind === 'always';
  const facts = views.flatMap((view, at) => {
    // A goal stops reading at the first actor that has not reached it, but the others of its role may matter as much.
    const isInGoal = !isSafety && (reads[at]?.size || isReadAlone(views, at, (watched) => property.holds(watched)));
    const sources = reads.filter((_, other) => (isInGoal ? views[other]?.role === view.role : other === at));
    const fields = new Set<Field>(sources.flatMap((each) => [...each]));
    if (reads.every(({ size }) => size === 0)) fields.add(STATE);
    const holdsWith = (other: NodeView) =>
      isSafety && Boolean(unlessThrown(() => property.holds(views.with(at, other))));
    return [...fields].flatMap((field) => factsOfField(view, field, run, holdsWith));
  });
  const evidence = withDeclared(facts, () => withRestarts(property, run), run);
  return isSafety ? { ...evidence, contributingSteps: contributingSteps(property, run) } : evidence;
}

/** A property's own evidence. Marks what is true only of the state in which a crashed actor would restart. */
function withRestarts(property: Pick<StateProperty, 'evidence'>, run: RunStates): Evidence | undefined {
  const declare = (views: readonly NodeView[]): Evidence | undefined => {
    const declared = property.evidence?.(views) || undefined;
    return typeof declared === 'string' ? { summary: declared } : declared;
  };
  let evidence = declare(run.views);
  const summary = evidence?.summary;
  for (const [at, view] of run.views.entries()) {
    if (view.up || !evidence) continue;
    const { actor } = view;
    const past = unlessThrown(() => declare(run.views.with(at, { ...view, ...run.lastRunning(actor), up: false })));
    const facts = evidence.facts?.map((fact) =>
      fact.actor !== actor || past?.facts?.some((each) => isSameValue(each, fact))
        ? fact
        : { ...fact, isAfterRestart: true },
    );
    const caveat =
      past?.summary !== summary && summary?.includes(actor) && !summary.includes('restart')
        ? ` ${actor} is down; this is its state after a restart.`
        : '';
    evidence = { ...evidence, summary: evidence.summary + caveat, ...(facts && { facts }) };
  }
  return evidence;
}

/** Finds each actor's last step without which the property would hold, or would give other evidence. */
function contributingSteps({ holds, evidence }: Pick<StateProperty, 'holds' | 'evidence'>, run: RunStates): number[] {
  const judge = (views: readonly NodeView[]) => unlessThrown(() => holds(views) || canonical(evidence?.(views)));
  const now = judge(run.views);
  return run.views.flatMap(({ actor }, at) => {
    const recent = [...run.historyOf(actor)].slice(0, MAX_UNDONE);
    return recent.find(({ previous }) => previous && judge(run.views.with(at, previous.view)) !== now)?.record ?? [];
  });
}

/** Describes a field. It counts as wrong if the property would hold with one of its earlier values. */
function factsOfField(
  view: NodeView,
  field: Field,
  run: RunStates,
  holdsWith: (view: NodeView) => boolean,
): DescribedFact[] {
  const { actor } = view;
  const label = labelOf(field);
  const now = read(view, field);
  // A machine without states has no state to name.
  if (field === STATE && now === '') return [];
  const writes: { readonly record: number; readonly old: NodeView; readonly after: NodeView }[] = [];
  let restart: number | undefined;
  for (const { previous, record, view: after } of run.historyOf(actor)) {
    if (!previous || writes.length === MAX_UNDONE) break;
    if (after.up && !previous.up) restart = record;
    // A value that a crash leads to appears in the trace only when the actor restarts.
    if (!isSameValue(read(previous.view, field), read(after, field)))
      writes.push({ record: after.up ? record : (restart ?? record), old: previous.view, after });
  }
  const culprit = writes.find(({ old }) =>
    holdsWith(
      field === STATE
        ? { ...old, context: view.context }
        : { ...view, context: { ...(view.context as object), [field]: read(old, field) } },
    ),
  );
  const isAfterRestart = field !== STATE && !isSameValue(now, read(run.lastRunning(actor) ?? view, field));
  const fact = {
    actor,
    label,
    value: describeValue(run.redact(now, label)),
    record: writes[0]?.record,
    ...(isAfterRestart && { isAfterRestart }),
  };
  // An address that never changed says nothing.
  if (!culprit) return (writes.length === 0 && isAddress(now)) || now === view.node ? [] : [fact];
  const parts = describeDifferences(label, now, read(culprit.old, field), run.redact);
  if (parts.length === 0 || parts.length > MAX_IN_SUMMARY) return [{ ...fact, isWrong: true }];
  // The last write of a field need not have touched the part that is wrong.
  const writerOf = (part: string) =>
    writes.find(
      ({ old, after }) => !isSameValue(partOf(read(old, field), label, part), partOf(read(after, field), label, part)),
    );
  return parts.map(({ label, one }) => ({
    ...fact,
    label,
    value: one,
    record: writerOf(label)?.record,
    isWrong: true,
  }));
}

/**
 * The evidence for a step that violates a property.
 * An oracle cannot be asked again, so its evidence is all that the step changed.
 */
export function evidenceOfStep(
  check: StepProperty | Oracle,
  { previous, view, record, event }: ViewChange,
  run: RunStates,
): DescribedEvidence {
  const { actor } = view;
  const before = previous?.view ?? view;
  const property = 'holds' in check ? check : undefined;
  const fields: Field[] = property
    ? fieldsRead([before, view], ([old, now]) => property.holds(old as NodeView, now as NodeView)).flatMap((each) => [
        ...each,
      ])
    : [STATE, ...Object.keys(asRecord(view.context))];
  // A restart is compared with the values from before the crash.
  const past = before.up ? before : { ...before, context: (previous?.previous?.view ?? before).context };
  const facts = [...new Set(fields)].flatMap((field): DescribedFact[] => {
    const label = labelOf(field);
    const [old, now] = [past, view].map((each) => read(each, field));
    const parts = describeDifferences(label, old, now, run.redact);
    if (parts.length === 0)
      return property || field === STATE ? [{ actor, label, value: describeValue(run.redact(now, label)) }] : [];
    return parts.map(({ label, one, other }) => ({
      actor,
      label,
      value: `${one} → ${other}`,
      record,
      isWrong: property !== undefined,
    }));
  });
  return withDeclared(
    facts,
    () =>
      'holds' in check
        ? check.evidence?.(before, view)
        : check.evidence?.({ before, after: view, ...(event && { event }) }, run.views),
    run,
  );
}

/** Combines what a property says about its violation with the most telling of the values that it read. */
function withDeclared(
  all: readonly DescribedFact[],
  declare: () => Evidence | string | undefined,
  run: RunStates,
): DescribedEvidence {
  const wrong = all.filter(({ isWrong }) => isWrong);
  const rank = ({ isWrong, actor, record }: DescribedFact) =>
    (isWrong ? 4 : 0) + (wrong.some((each) => each.actor === actor) ? 2 : 0) + (record === undefined ? 0 : 1);
  const kept = all.toSorted((a, b) => rank(b) - rank(a)).slice(0, MAX_FACTS);
  const facts = all.filter((fact) => kept.includes(fact));
  const isShort = ({ value }: DescribedFact) => value.length <= MAX_CLAUSE;
  const fits = (some: readonly DescribedFact[]) => some.length <= MAX_IN_SUMMARY && some.every(isShort);
  // The sentence names as many of the values as fit, because it is unknown which of them the bug has caused.
  const changed = facts.filter(({ isWrong, record }) => isWrong || record !== undefined);
  const named = [facts, changed].find(fits) ?? wrong.filter(isShort);
  const clauses = named
    .slice(0, MAX_IN_SUMMARY)
    .map(({ actor, label, value, isAfterRestart }) =>
      value.includes(' → ')
        ? `${actor} changes ${label} from ${value.replace(' → ', ' to ')}`
        : `${actor} ${isAfterRestart ? 'would restart with' : 'has'} ${label} ${value}`,
    );
  const derived = { facts, ...(clauses.length > 0 && { summary: `${clauses.join('; ')}.` }) };
  try {
    const declared = declare();
    if (!declared) return derived;
    if (typeof declared === 'string') return { facts, summary: run.redact(declared) };
    const own = declared.facts?.map((fact) => ({
      ...fact,
      label: run.redact(fact.label),
      value: describeValue(run.redact(fact.value, fact.label)),
    }));
    return { ...redactValue(declared), facts: own ?? facts };
  } catch (error) {
    // A mistake in `evidence` must not hide the violation.
    return { ...derived, facts: [...facts, { label: 'evidence() threw', value: run.redact(describeError(error)) }] };
  }
}
