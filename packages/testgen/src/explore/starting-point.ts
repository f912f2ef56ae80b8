import { SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import {
  activeStates,
  describeError,
  invocationsOf,
  isMachine,
  type StartingPoint,
  snapshotOf,
} from '@synod/statechart/internal';
import type { AnyMachineSnapshot, AnyStateMachine, Snapshot, StateValue } from 'xstate';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { asRecord } from '../values/as-record.ts';
import { withStartingPoint } from '../values/guarded-input.ts';
import { distinctByValue } from '../values/identity.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { describeUnknown } from '../values/unknown-name.ts';
import type { LazySubjectState } from '../world/world.ts';

/** A snapshot, live or persisted; or a state, fields that replace those of the initial context, or both. */
export type RunStart = Snapshot<unknown> | { readonly state?: StateValue; readonly context?: object };

/** The parts that live and persisted snapshots have in common. */
interface AnySnapshot {
  readonly status?: string;
  readonly value?: StateValue;
  readonly context?: object;
  readonly input?: unknown;
  readonly historyValue?: Readonly<Record<string, readonly { readonly id: string }[]>>;
  readonly children?: Readonly<Record<string, { readonly snapshot?: AnySnapshot; getSnapshot?(): AnySnapshot }>>;
}

const invalid = (problem: string): SynodError => new SynodError('START_INVALID', `The starting point ${problem}.`);

/**
 * Returns payloads whose runs begin at `from`.
 * The starting point becomes part of each input, so tests and saved runs contain it.
 * @throws SynodError `START_INVALID`, or the error that the machine throws when it starts.
 */
export function startingFrom<T extends Payloads>(from: RunStart | undefined, subject: TestSubject, payloads: T): T {
  if (from === undefined) return payloads;
  const { machine } = subject;
  const snapshotAfter = (input: unknown) => snapshotOf((subject.start(input).world as LazySubjectState).open);
  assertShape(from);
  const pointFor = (input: unknown): StartingPoint => {
    if ('status' in from) return pointOf(machine, from);
    const initial = snapshotAfter(input);
    rejectSpawned(initial, initial.children);
    return pointOf(machine, { value: from.state ?? {}, context: { ...initial.context, ...from.context } });
  };
  const starts = payloads.inputs.map((input) => {
    const point = pointFor(input);
    // The adapter needs the state after eventless transitions. With placeholder guards, it differs between runs.
    if (subject.inputVariants) return { input, point };
    const { status, value, context, historyValue } = snapshotAfter(withStartingPoint(point, input));
    if (status !== 'active') throw invalid('ends the machine at once; choose one from which it can take a step');
    return { input, point: { ...point, ...pointOf(machine, { value, context, historyValue }) } };
  });
  const distinct = new Set(distinctByValue(starts.map(({ point }) => point)));
  const inputs = starts.flatMap(({ point, input }) => (distinct.has(point) ? [withStartingPoint(point, input)] : []));
  return { ...payloads, inputs };
}

/**
 * Names the fields of a valid starting point that no initial context has.
 * They are no error, because a field may be optional.
 */
export function startNotes(from: RunStart | undefined, subject: TestSubject, payloads: Payloads): readonly string[] {
  if (!from || 'status' in from || !from.context) return [];
  const known = payloads.inputs.flatMap((input) => Object.keys(asRecord(subject.start(input).world.context)));
  return Object.keys(from.context)
    .filter((key) => !known.includes(key))
    .map((key) => `The starting point adds a field. In the initial context, ${describeUnknown('field', key, known)}`);
}

const isRecord = (value: unknown): boolean => isObject(value) && !Array.isArray(value);

function assertShape(from: RunStart): void {
  const advice = 'give the snapshot of a machine, or { state, context }';
  if (!isRecord(from)) throw invalid(`is ${displayValueOnOneLine(from)}; ${advice}`);
  const unknown = Object.keys(from).find((key) => key !== 'state' && key !== 'context');
  if (unknown !== undefined && !('status' in from && 'value' in from))
    throw invalid(`has the unknown field "${unknown}"; ${advice}`);
  const { context = {} } = from as AnySnapshot;
  if (!isRecord(context)) throw invalid(`has the context ${displayValueOnOneLine(context)}; give an object`);
}

const childOf = ({ children }: AnySnapshot, id: string): AnySnapshot | undefined =>
  children?.[id]?.getSnapshot?.() ?? children?.[id]?.snapshot;

function pointOf(machine: AnyStateMachine, snapshot: AnySnapshot): StartingPoint {
  const { resolved, history } = resolve(machine, snapshot);
  const status = resolved.status === 'done' ? 'done' : (snapshot.status ?? 'active');
  if (status !== 'active') throw invalid(`has the status "${status}"; choose one in which the machine is active`);
  rejectSpawned(resolved, snapshot.children);
  const invoked = activeStates(resolved).flatMap(({ invoke }) => invoke);
  const children = invocationsOf(machine).flatMap(({ id, src, logic }) => {
    if (!isMachine(logic) || !invoked.some((each) => each.id === id && each.src === src)) return [];
    const own = childOf(snapshot, id);
    return own?.status === 'active' ? [[id, pointOf(logic, own)] as const] : [];
  });
  const inputs = invoked.flatMap(({ id }) => {
    const input = childOf(snapshot, id)?.input;
    return input === undefined ? [] : [[id, input] as const];
  });
  return {
    state: resolved.value,
    context: { ...snapshot.context },
    ...(history.length > 0 && { history: Object.fromEntries(history) }),
    ...(children.length > 0 && { children: Object.fromEntries(children) }),
    ...(inputs.length > 0 && { inputs: Object.fromEntries(inputs) }),
  };
}

const stateValueOf = ([key, ...rest]: readonly string[]): StateValue =>
  key !== undefined && rest.length > 0 ? { [key]: stateValueOf(rest) } : (key ?? {});

/** Looks up the states of a snapshot. A string may also be a path, such as `paying.card`, or an id. */
function resolve(machine: AnyStateMachine, { value = {}, historyValue }: AnySnapshot) {
  try {
    if (typeof value !== 'string' && !isRecord(value)) throw new Error(`${displayValueOnOneLine(value)} is no state`);
    const pathOf = (name: string) => (name.startsWith('#') ? machine.getStateNodeById(name).path : name.split('.'));
    const isPath = typeof value === 'string' && !Object.hasOwn(machine.states, value);
    const resolved: AnyMachineSnapshot = machine.resolveState({
      value: isPath ? stateValueOf(pathOf(value)) : value,
      context: {},
    });
    if (activeStates(resolved).some(({ type }) => type === 'history'))
      throw new Error('a history state is never active');
    if (!isPath && Object.keys(value).length > 0 && !includes(resolved.value, value))
      throw new Error(`the states ${displayValueOnOneLine(value)} are never active together`);
    const history = Object.entries(historyValue ?? {}).map(
      ([key, states]) => [key, states.map(({ id }) => machine.getStateNodeById(id).id)] as const,
    );
    return { resolved, history };
  } catch (error) {
    throw invalid(`does not fit the machine ${machine.id}: ${describeError(error).replace(/\.$/, '')}`);
  }
}

const childrenOf = (value: StateValue = {}) => (typeof value === 'string' ? { [value]: {} } : value);

const includes = (whole: StateValue | undefined, part: StateValue | undefined): boolean =>
  whole !== undefined &&
  Object.entries(childrenOf(part)).every(([key, each]) => includes(childrenOf(whole)[key], each));

function rejectSpawned(snapshot: AnyMachineSnapshot, children: object | undefined): void {
  const invoked = activeStates(snapshot).flatMap(({ invoke }) => invoke.map(({ id }) => id));
  const [spawned] = Object.entries(children ?? {}).find(([id, child]) => child && !invoked.includes(id)) ?? [];
  if (spawned !== undefined)
    throw invalid(
      `has the spawned actor "${spawned}", which cannot be restarted; start before it is spawned, or invoke it`,
    );
}
