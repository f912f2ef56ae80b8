// Recognises the errors that come from something which the app sets before it uses the machine.
import { isPlain } from '@synod/protocol/internal/values';
import { describeError, isMap, machineAndDescendants } from '@synod/statechart/internal';
import { allActionsOf } from '../../code/machine-parts.ts';
import { isPlaceholder } from '../../summary/actions.ts';
import { partsOf, type Reference } from '../../summary/reference.ts';
import { outerReadsOf, outsideCallsOf, summaryOf } from '../../summary/summary.ts';
import { asRecord } from '../../values/as-record.ts';
import { deepCopy } from '../../values/deep-copy.ts';
import { lastOf } from '../search/confirm.ts';
import type { Guess } from '../search/search.ts';
import { runningFunctionsOf } from '../steps/effects.ts';
import type { RunError } from './run-error.ts';

/** Returns the empty collection on the path of a read, or the unset variable that the error concerns. */
function unsetPartOf(read: Reference | undefined, error: unknown, keys: unknown[] = []): Reference | undefined {
  if (!read) return undefined;
  const isEmpty = (value: unknown) => (isMap(value) || isPlain(value)) && partsOf(value).length === 0;
  const isUnset = (value: unknown) => value === null || (value === undefined && !read.parent);
  const isBlamed = (key: unknown) => !(error instanceof TypeError) || error.message.includes(`'${String(key)}'`);
  // A setting from a missing environment variable spoils the values that are computed from it.
  const isMissingSetting = (value: unknown) => value === undefined && !read.parent && keys.length === 0;
  const isCause = (value: unknown) =>
    (isEmpty(value) && keys.some(isBlamed)) || (isUnset(value) && isBlamed(keys[0])) || isMissingSetting(value);
  return read.resolve().some(isCause) ? read : unsetPartOf(read.parent, error, [read.key, ...keys]);
}

/** Finds an empty outer variable that the function reads which throws at the end of a run. */
export function unsetVariableIn({ app, run, message }: RunError): Guess | undefined {
  const failed = lastOf(run).members.find(({ failure }) => failure);
  if (!failed) return undefined;
  const { action } = failed.input;
  const { context } = run.at(-2)?.state.worlds.get(failed.member) ?? {};
  for (const fn of runningFunctionsOf(app).filter((each) => outsideCallsOf(each).length === 0)) {
    const reads = outerReadsOf(fn).filter(({ origin }) => origin === 'outer');
    if (!reads.some((read) => unsetPartOf(read, undefined))) continue;
    try {
      fn(deepCopy({ context, event: action, ...action }) as never);
    } catch (error) {
      // Node's assertions have variables of their own, which stay empty until they are needed.
      const isAssertion = Object(error).code === 'ERR_ASSERTION';
      const suspected = reads.filter((read) => !isAssertion || summaryOf(fn).reads.get(read)?.fn === fn);
      const [unset] = suspected.flatMap((read) => unsetPartOf(read, error) ?? []);
      if (unset && message.includes(describeError(error)))
        return {
          text: `"${unset.name}" still empty, which the app may fill; fill it before the check, as with --setup`,
        };
    }
  }
  return undefined;
}

/** Blames an unset part of the context on an action of the run that the app provides later, and that may assign it. */
export function missingActionIn({ app, run, read }: RunError): Guess | undefined {
  const missing = app.rootsAndSpawned.flatMap(machineAndDescendants).flatMap((machine) =>
    allActionsOf(machine).flatMap((action) => {
      if (typeof action === 'function') return [];
      const name = String(asRecord(action).type ?? action);
      const code = machine.implementations.actions[name];
      return !code || (!('resolve' in code) && isPlaceholder(code, [], machine)) ? name : [];
    }),
  );
  const actions = run.flatMap(({ members }) => members).flatMap(({ result }) => result?.actions ?? []);
  const skipped = new Set(actions.map(({ type }) => type).filter((type) => missing.includes(type)));
  if (skipped.size === 0 || !read || read.isPayload || read.value != null) return undefined;
  return { text: `a context that an action without an implementation may fill; provide ${[...skipped].join(', ')}` };
}
