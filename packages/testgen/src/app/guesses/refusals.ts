// Recognises an error that depends on an invented value, although no replacement gets past it.
import { userPlaceOf } from '@synod/files/internal/modules';
import { isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { describeError, isError } from '@synod/statechart/internal';
import type { Part } from '../../payloads/vary.ts';
import { structuralKey } from '../../values/identity.ts';
import { contextsOf } from '../search/describe.ts';
import type { Guess } from '../search/search.ts';
import {
  doubtfulValuesOf,
  guessOfValue,
  type InventedSource,
  isInvented,
  keepsRoute,
  withKnownKey,
} from './invented-values.ts';
import { itemKeysOf, partsIn, usesOf } from './parts.ts';
import { errorAtEndOf, failureOf, lastReadOf, quotes, type RunError } from './run-error.ts';

/** How many parts of one value are tested for being the refused one. */
const MAX_LEAVES = 20;

/** JavaScript's errors for a text that is not encoded as code expects, or that has failed to match a pattern. */
const WRONG_FORMAT =
  /is not valid JSON|end of JSON|URI malformed|convert (?!null|undefined).* to a BigInt|of null \(reading '([1-9]|groups)'\)/;

export function refusalIn(error: RunError): Guess | undefined {
  for (const source of doubtfulValuesOf(error).filter(({ field }) => field !== 'error')) {
    if (isRefusedByLibrary(error, source) || (error.isDeliberate && isRefusedByCode(error, source)))
      return guessOfValue(source, []);
  }
  return undefined;
}

const leavesOf = (error: RunError, source: InventedSource): readonly Part[] =>
  partsIn(source.value)
    .filter((part) => !isPlain(part.value) && isInvented(error, source, part))
    .slice(0, MAX_LEAVES);

/** Finds a part of the last step's value that names nothing. */
export function unknownKeyIn(error: RunError): Guess | undefined {
  const source = doubtfulValuesOf(error).find(({ isLast, field }) => isLast && field !== 'error');
  const key = source && leavesOf(error, source).find((part) => findsNothing(error, source, part));
  return key && guessOfValue(source, [key.path], (given, at) => withKnownKey(error.run, key.path, given, at));
}

/** Finds a part with which a step has looked in vain for the item of the unset field that code has then read. */
export function keyOfUnsetFieldIn(error: RunError): Guess | undefined {
  const field = error.read?.unsetField;
  if (!field) return undefined;
  for (const source of doubtfulValuesOf(error)) {
    const [key] = source.type === undefined ? [] : itemKeysOf(error.app, source.type, field, leavesOf(error, source));
    if (key) return guessOfValue(source, [key.path], (given, at) => withKnownKey(error.run, key.path, given, at));
  }
  return undefined;
}

/** Whether the throwing code has just looked something up with a part, or has searched an empty collection for it. */
function findsNothing({ app, message, read }: RunError, { type, state }: InventedSource, part: Part): boolean {
  const isAbsent = /undefined|not found|no actor/i.test(message) || (!read?.isPayload && /of null/.test(message));
  if (read?.unsetField || !isAbsent) return false;
  if (read?.isPayload && read.value != null && read.value === part.value) return true;
  const args = contextsOf(state).map((context) => [{ context }]);
  return usesOf(app, type, part).comparedWith.some((other) =>
    args.every((each) => other.resolve(each).every((value) => value === undefined)),
  );
}

/** Whether JavaScript, Node or a library may have refused a text or an object, such as a token or a file. */
function isRefusedByLibrary(error: RunError, source: InventedSource): boolean {
  const thrown = errorAtEndOf(error.run);
  const parts = partsIn(source.value).filter((part) =>
    typeof part.value === 'string' ? isInvented(error, source, part) : part.path !== '' && isPlainObject(part.value),
  );
  if (!isError(thrown) || parts.length === 0) return false;
  if (WRONG_FORMAT.test(thrown.message)) return true;
  if (/(of|Received) (null|undefined)|Invalid URL/.test(thrown.message)) return false;
  const thrower = /^ +at .*/m.exec(thrown.stack ?? '')?.[0] ?? '';
  const isForeign = /\bnode:|node_modules[/\\](?!.*\b(xstate|synod)\b)/.test(thrower);
  if (!isForeign && !thrower.endsWith('<anonymous>)')) return false;
  // An assertion or a built-in function that concerns something else throws the same error whatever the value is.
  const changesError = (part: Part) => {
    const again = source.runWith(part.replace(typeof part.value === 'string' && !isForeign ? 'other' : 1));
    return keepsRoute(error.run, again) && failureOf(again) !== failureOf(error.run);
  };
  return (isForeign && !error.isDeliberate) || parts.slice(0, MAX_LEAVES).some(changesError);
}

/** Whether the user's code has tested a part before it threw, or has validated it. */
function isRefusedByCode(error: RunError, source: InventedSource): boolean {
  const { app, run, read } = error;
  if (read?.isPayload) {
    const part = partsIn(source.value).find(({ value }) => structuralKey(value) === structuralKey(read.value));
    return source.isLast && (!part || isInvented(error, source, part));
  }
  const first = errorAtEndOf(run);
  return leavesOf(error, source).some(({ value, replace }) => {
    const again = source.runWith(replace(typeof value === 'string' ? 1 : 'a'));
    if (!keepsRoute(run, again)) return false;
    // The same code has another complaint about a value of another type, as a schema does.
    const second = errorAtEndOf(again);
    const message = describeError(first);
    const isSameCode =
      Object(first).constructor === Object(second).constructor && userPlaceOf(first) === userPlaceOf(second);
    if (isSameCode && message !== describeError(second) && !quotes(message, value)) return true;
    // Code that accepts only an empty value tests the order of the steps.
    if (!read || read.value !== value || !failureOf(source.runWith(replace('')))) return false;
    const longer = `${String(value)}a`;
    return lastReadOf(app, source.runWith(replace(longer)))?.value === longer;
  });
}
