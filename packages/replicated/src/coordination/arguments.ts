// Checks the arguments of `coordinate`, `elect`, `lock` and `singleton` for callers without types.
import { SynodError } from '@synod/protocol';
import { isProtocol } from '@synod/protocol/internal/define';
import { logOf } from '@synod/runtime/internal/hosting';
import { TOGETHER_MS } from './times.ts';

const invalid = (what: string, remedy: string) => new SynodError('OPTION_INVALID', `Invalid ${what}; ${remedy}.`);

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

const hasMethod = (value: unknown, name: string): boolean => typeof Object(value)[name] === 'function';

const isSignal = (value: unknown): boolean => hasMethod(value, 'addEventListener') && 'aborted' in Object(value);

/** Reads a number, which may be the text of an environment variable. NaN for any other value. */
function numberOf(value: unknown): number {
  if (typeof value === 'string' && value.trim() !== '') return Number(value);
  return typeof value === 'number' ? value : Number.NaN;
}

/** A negative duration is valid, because it may be the time until a deadline that has passed. */
function durationOf(what: string, value: unknown): number {
  // Releases up to 0.5.0 took null for 0.
  const ms = value === null ? 0 : numberOf(value);
  if (Number.isNaN(ms)) throw invalid(what, 'pass a number of milliseconds');
  return ms;
}

function optionsOf(owner: string, options: unknown = {}): Readonly<Record<string, unknown>> {
  if (isSignal(options)) throw invalid(`options of ${owner}`, 'pass an object, not a bare AbortSignal');
  if (!isObject(options)) throw invalid(`options of ${owner}`, 'pass an object');
  return options as Record<string, unknown>;
}

function signalOf(owner: string, signal: unknown): AbortSignal | undefined {
  if (signal === undefined || isSignal(signal)) return signal as AbortSignal | undefined;
  throw invalid(`option signal of ${owner}`, 'pass an AbortSignal, such as controller.signal');
}

/** @throws SynodError `OPTION_INVALID`. */
export function readCoordinateArguments(options: unknown) {
  const given = optionsOf('coordinate', options);
  const { system, name, clock, raft, leaseMs: lease = 5_000, clockDriftBound: bound = 1.1 } = given;
  const [leaseMs, clockDriftBound] = [numberOf(lease), numberOf(bound)];
  if (!logOf(system)) throw invalid('option system of coordinate', 'pass the result of await createSystem');
  if (name !== undefined && typeof name !== 'string') throw invalid('option name of coordinate', 'pass a text');
  if (clock !== undefined && !(hasMethod(clock, 'now') && hasMethod(clock, 'setTimer')))
    throw invalid('option clock of coordinate', 'pass a clock with the methods now and setTimer');
  if (raft && !isObject(raft)) throw invalid('option raft of coordinate', 'pass an object');
  if (!(leaseMs > 0)) throw invalid('option leaseMs of coordinate', 'pass a number of milliseconds above 0');
  if (!(clockDriftBound >= 1 && Number.isFinite(clockDriftBound)))
    throw invalid('option clockDriftBound of coordinate', 'pass a finite number from 1, such as 1.1');
  return { leaseMs, clockDriftBound };
}

/** The values of `once` that mean what they say. The text `false` would count as true. */
const FLAGS: readonly unknown[] = [true, 1, '1', 'true', false, 0, null];

/** @throws SynodError `OPTION_INVALID`. */
export function readElectArguments(job: unknown, options: unknown) {
  if (typeof job !== 'function') throw invalid('job of elect', 'pass a function as the second argument');
  const { signal, once = true, togetherMs: together = TOGETHER_MS } = optionsOf('elect', options);
  if (!FLAGS.includes(once)) throw invalid('option once of elect', 'pass true or false');
  const togetherMs = durationOf('option togetherMs of elect', together);
  if (togetherMs === Number.NEGATIVE_INFINITY) throw invalid('option togetherMs of elect', 'pass a number from 0');
  return { signal: signalOf('elect', signal), once: Boolean(once), togetherMs };
}

/** Takes all arguments after the name. @throws SynodError `OPTION_INVALID`. */
export function readLockArguments(given: readonly unknown[]) {
  if (given.some((each) => typeof each === 'function'))
    throw invalid(
      'argument of lock, which takes no callback',
      'await the lock and release it after the work, or call elect(name, job, { once: false })',
    );
  // `names.map(cluster.lock)` passes an index and the array.
  const { signal, timeoutMs = 30_000 } = optionsOf('lock', Array.isArray(given[1]) ? {} : given[0]);
  return { signal: signalOf('lock', signal), timeoutMs: durationOf('option timeoutMs of lock', timeoutMs) };
}

/** Another node may win the election, so `spawn` would refuse these too late. @throws SynodError `OPTION_INVALID`. */
export function checkSingletonArguments(logic: unknown, options: unknown): void {
  if (!isObject(logic) || !(isProtocol(Object(logic)) || hasMethod(logic, 'transition')))
    throw invalid('machine of singleton', 'pass the result of createMachine, or a protocol, as the second argument');
  const { mailbox, supervision } = optionsOf('singleton', options);
  for (const [name, group] of Object.entries({ mailbox, supervision }))
    if (group && !isObject(group)) throw invalid(`option ${name} of singleton`, 'pass an object');
  const { capacity } = Object(mailbox);
  const { maxRestarts, withinMs, minDelayMs, maxDelayMs } = Object(supervision);
  for (const [name, value] of Object.entries({ capacity, maxRestarts, withinMs, minDelayMs, maxDelayMs }))
    if (Number.isNaN(numberOf(value ?? 0))) throw invalid(`option ${name} of singleton`, 'pass a number');
}
