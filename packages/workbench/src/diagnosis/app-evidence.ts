import { valuesReadBy } from '@synod/inspector/internal';
import { redactValue, SECRET_PLACEHOLDER, SecretPolicy } from '@synod/protocol/internal/secrets';
import { describeState, truncateText } from '@synod/protocol/internal/trace';
import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import type { MachineProperty } from '@synod/testgen';
import { type AppSnapshot, stateBefore, validateProperties } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { StateValue } from 'xstate';
import { describeValue, isSameValue } from './values.ts';

const MAX_VALUES = 5;
const MAX_CHARACTERS = 60;

/**
 * Copies a snapshot into plain objects, whose reads can be tracked.
 * Those of `synod property` lack the fields of an app.
 */
function plainSnapshot(snapshot: Partial<AppSnapshot>) {
  const copy = (state: Partial<AppSnapshot>) => {
    const { actors, atMs, matches, hasTag } = state;
    return { ...state, actors, atMs, matches, hasTag };
  };
  const machines = Object.entries(snapshot.machines ?? {}).map(([name, state]) => [name, copy(state)]);
  return { ...copy(snapshot), machines: Object.fromEntries(machines) };
}

/** Wraps a tracked snapshot, so that a use of `matches` or `hasTag` counts as a read of the state. */
const withStateReads = (view: object): object =>
  new Proxy(view, {
    get(target, key) {
      if (key === 'matches' || key === 'hasTag') Reflect.get(target, 'value');
      return Reflect.get(target, key);
    },
  });

/**
 * Gives each property without `evidence` a sentence with the values that it read.
 * @throws SynodError `PROPERTY_INVALID`.
 */
export const withDefaultEvidence = (properties: unknown): readonly MachineProperty[] =>
  validateProperties(properties).map((property) =>
    property.evidence ? property : withEvidence(property, describeReads.bind(undefined, property)),
  );

const withEvidence = (property: MachineProperty, evidence: unknown): MachineProperty =>
  Object.create(property, {
    holds: { value: property.holds.bind(property) },
    when: { value: property.kind === 'leadsTo' ? property.when.bind(property) : undefined },
    evidence: { value: evidence },
  });

/** Hides a value that is, or lies within, a credential. Flags and empty values stay. */
function redactRead(root: object, path: readonly string[], value: unknown): unknown {
  if (typeof value === 'boolean' || (value ?? '') === '') return value;
  let holder = root;
  for (const [at, key] of path.entries()) {
    const inner: unknown = Reflect.get(holder, key);
    if (SecretPolicy.of().secrecyOf(path.slice(0, at), holder, key, inner)) return SECRET_PLACEHOLDER;
    holder = asRecord(inner);
  }
  return redactValue(value);
}

/** A value that a property read, as text without secrets. */
export interface PropertyRead {
  readonly path: readonly string[];
  readonly label: string;
  readonly text: string;
}

type PropertyArguments = [first: AppSnapshot, second?: AppSnapshot, stimulus?: unknown];

/** Makes properties report the values that they read, whenever a violation is explained. */
export const withReadListener = (
  properties: readonly MachineProperty[],
  listener: (reads: readonly PropertyRead[]) => void,
) =>
  properties.map((property): MachineProperty => {
    const evidence = (...args: PropertyArguments) => {
      listener(readsOf(property, ...args));
      return property.evidence && Reflect.apply(property.evidence, property, args);
    };
    return withEvidence(property, evidence);
  });

function describeReads(property: MachineProperty, ...args: PropertyArguments): string | undefined {
  const clauses = readsOf(property, ...args).map(({ label, text }) => `${label} is ${text}`);
  return clauses.length > 0 ? `At the end, ${new Intl.ListFormat('en').format(clauses)}.` : undefined;
}

function readsOf(property: MachineProperty, ...[first, second, stimulus]: PropertyArguments): readonly PropertyRead[] {
  const ask = (...views: object[]) => Reflect.apply(property.holds, property, [...views.map(withStateReads), stimulus]);
  const plain = second ? { before: plainSnapshot(first), after: plainSnapshot(second) } : plainSnapshot(first);
  const askOf = (view: object) => (second ? ask(Reflect.get(view, 'before'), Reflect.get(view, 'after')) : ask(view));
  const reads = unlessThrown(() => valuesReadBy(askOf, plain));
  // A method such as `every` counts as a read of the whole list, although its callback reads only some parts.
  const isRead = ({ path }: PropertyRead) => {
    let wasRead = false;
    unlessThrown(() => askOf(withGetter(plain, path, () => (wasRead = true))));
    return wasRead;
  };
  // `other` has each value as it is at the other end of the last step.
  const [root, other] = second
    ? [
        { before: first, after: second },
        { before: second, after: first },
      ]
    : [first, stateBefore(first)];
  return (reads ?? []).slice(-MAX_VALUES).flatMap(({ path, value }) => {
    const shownPath = redactValue(path);
    const shown = redactRead(root, path, value);
    const [label, text] =
      path.join() === 'value'
        ? ['the state', describeState(value as StateValue)]
        : [shownPath.join('.'), describeRead(shown)];
    // A machine without states has no state to name.
    if (text === '') return [];
    const whole = { path: shownPath, label, text };
    const isCut = text.length > MAX_CHARACTERS || /[[ ]\d+ more, /.test(text);
    const old =
      other &&
      isCut &&
      path.join() !== 'value' &&
      redactValue(path.reduce<unknown>((holder, key) => asRecord(holder)[key], other));
    const parts = old ? changedParts(whole, shown, old).filter(isRead) : [];
    return (parts.length > 0 && parts.length <= MAX_VALUES ? parts : [whole]).map((read) => ({
      ...read,
      text: truncateText(read.text, MAX_CHARACTERS),
    }));
  });
}

/** Puts an object in braces, so that its fields do not read as further clauses of the sentence. */
function describeRead(value: unknown): string {
  const entries = isPlainObject(value) ? Object.entries(value) : [];
  const fields = entries.map(([key, item]) => `${key}: ${describeValue(item, 1)}`);
  return fields.length > 0 ? `{ ${fields.join(', ')} }` : describeValue(value);
}

/** Copies the objects on the way to `path`, so that a read of its last key calls `onRead`. */
function withGetter(holder: unknown, [key = '', ...rest]: readonly string[], onRead: () => unknown): object {
  const value = rest.length > 0 ? withGetter(asRecord(holder)[key], rest, onRead) : asRecord(holder)[key];
  const get = () => {
    if (rest.length === 0) onRead();
    return value;
  };
  return Object.defineProperty(Array.isArray(holder) ? [...holder] : { ...asRecord(holder) }, key, { get });
}

/** The innermost parts of `value` that differ in `other`. */
function changedParts({ path, label }: Omit<PropertyRead, 'text'>, value: unknown, other: unknown): PropertyRead[] {
  if (isSameValue(value, other)) return [];
  if (![value, other].every((each) => isObject(each) && isPlain(each)))
    return [{ path, label, text: describeRead(value) }];
  return Object.entries(asRecord(value)).flatMap(([key, item]) => {
    const part = { path: [...path, key], label: Array.isArray(value) ? `${label}[${key}]` : `${label}.${key}` };
    return changedParts(part, item, asRecord(other)[key]);
  });
}
