import { isPlainObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import { lastOf, stepsOf, type TakenRun } from '../app/search/confirm.ts';
import { differingFields, isSameValue } from '../app/search/describe.ts';
import { codeOfLogic } from '../code/actor-code.ts';
import { isCallable } from '../code/source.ts';
import { atStart } from '../payloads/contexts.ts';
import { summaryOf } from '../summary/summary.ts';
import { asRecord } from '../values/as-record.ts';
import { type PromiseProbe, type Suspicion, transitionsOf } from './probe.ts';

/** Finds a run in which a promise's input changes, and the result for the old input is applied. */
export function findStaleResult(probe: PromiseProbe): Suspicion | undefined {
  const { run, promise, invocation } = probe;
  if (promise.input === undefined || (invocation && typeof invocation.definition?.input !== 'function'))
    return undefined;
  for (const step of probe.stepsAfter(run)) {
    const next = probe.take(run, step);
    if (!next || !probe.callsAfter(next).some(({ ref }) => ref === promise.ref)) continue;
    const found = invocation ? afterChangedContext(probe, next) : afterNewerCall(probe, next);
    if (found) return found;
  }
  return undefined;
}

/** The last step of `changed` has set a field from which an invocation computes its input. */
function afterChangedContext(probe: PromiseProbe, changed: TakenRun): Suspicion | undefined {
  const fields = changedInputFields(probe, probe.contextAfter(changed));
  if (fields.length === 0) return undefined;
  const settled = probe.resolve(changed);
  if (settled.some((each) => noticesChange(probe, each, changed.length))) return undefined;
  // New credentials matter to data that was loaded, but not to a command that has succeeded.
  const isStored = settled.some((each) => !isSameValue(probe.contextAfter(each), probe.contextAfter(settled[0] ?? [])));
  if (!isStored && fields.some((field) => /(access|auth|id|^)_?token$/i.test(field))) return undefined;
  const run = settled.find((each) => isApplied(probe, each) && !startsAgain(probe, each));
  const names = fields.map((field) => `context.${field}`).join(', ');
  return (
    run && {
      run,
      subjects: fields,
      message: `The result of ${probe.title} is applied although its input has changed (${names}). Restart the promise on a change, or compare the input in a guard of onDone.`,
    }
  );
}

/** Whether a run ends with other transitions without its change, which is the step before the index `from`. */
function noticesChange(probe: PromiseProbe, run: TakenRun, from: number): boolean {
  let undisturbed: TakenRun | undefined = probe.run;
  for (const step of stepsOf(run.slice(from))) undisturbed &&= probe.take(undisturbed, step);
  return undisturbed !== undefined && !isSameValue(transitionsOf(undisturbed), transitionsOf(run));
}

/** Whether the last step changed the owner's state or context, or had another effect. */
function isApplied(probe: PromiseProbe, run: TakenRun): boolean {
  const [before, after] = [run.slice(0, -1), run].map((each) => probe.ownerAfter(each)?.snapshot);
  return (
    !isSameValue([before?.value, before?.context], [after?.value, after?.context]) ||
    lastOf(run).members.some(({ result }) => result && result.actions.length + result.sent.length > 0)
  );
}

/** Whether the promise may run again without a further event. */
function startsAgain(probe: PromiseProbe, run: TakenRun): boolean {
  return probe.withFollowUps(run).some((each) => probe.callsAfter(each).length > 0) || probe.isExhausted;
}

/** Returns the fields of a new context that would give the promise another input. */
function changedInputFields(probe: PromiseProbe, context: unknown): readonly string[] {
  const old = asRecord(probe.contextAfter(probe.run));
  const input = inputFor(probe, old);
  if (!isSameValue(input, inputFor(probe, old))) return [];
  // A promise that gets the whole context depends only on the fields that it names.
  const isWhole = [input, ...(isPlainObject(input) ? Object.values(input) : [])].some(
    (each) => isPlainObject(each) && Object.keys(old).every((key) => key in each),
  );
  const reads = [codeOfLogic(probe.promise.ref.logic), probe.invocation?.definition?.input]
    .filter(isCallable)
    .flatMap((fn) => [...summaryOf(fn).reads.keys()]);
  const isRead = (field: string) => !isWhole || reads.some(({ origin, key }) => origin === 'argument' && key === field);
  return differingFields(old, context).filter(
    (field) => isRead(field) && !isSameValue(input, inputFor(probe, { ...old, [field]: asRecord(context)[field] })),
  );
}

/** Computes an invocation's input from a context, and from the event that started it. Undefined if that throws. */
function inputFor(probe: PromiseProbe, context: unknown): unknown {
  const action = asRecord(probe.run[probe.startedAt]?.members[0]?.input.action);
  const args = { context, event: action.event ?? { type: '', ...action }, self: probe.ownerAfter(probe.run)?.ref };
  const compute = probe.invocation?.definition?.input as (args: object) => unknown;
  return unlessThrown(() => atStart(() => compute(args)));
}

/**
 * The last step of `both` has spawned the promise again with another input.
 * The older result then replaces the newer one.
 */
function afterNewerCall(probe: PromiseProbe, both: TakenRun): Suspicion | undefined {
  const newer = probe.callsAfter(both).at(-1);
  if (!newer || isSameValue(newer.input, probe.promise.input)) return undefined;
  const writtenBy = (run: TakenRun) => differingFields(probe.contextAfter(run.slice(0, -1)), probe.contextAfter(run));
  const inOrder = probe.resolve(both);
  for (const answered of probe.resolve(both, newer))
    for (const run of probe.resolve(answered)) {
      const alone = inOrder.find((each) => isSameValue(lastOf(each).step, lastOf(run).step));
      if (!alone) continue;
      const kept = differingFields(probe.contextAfter(alone), probe.contextAfter(run));
      const field = writtenBy(run).find((each) => writtenBy(answered).includes(each) && !kept.includes(each));
      if (field === undefined) continue;
      const message = `The result of ${probe.title} for an old input replaces that for a newer one (context.${field}). Stop the old promise, or compare the input in a guard.`;
      return { run, message, subjects: [field] };
    }
  return undefined;
}
