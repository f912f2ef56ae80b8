import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import { isHostedPromise } from './contained-logic.ts';

// Whether and when a promise is called again after a failure. Entities and stored machines share these rules.

/** How the promises of one named actor are retried. */
export interface RetryPolicy {
  /**
   * How many calls may fail before the machine gets the last error. Default 1.
   * With more than one, each attempt gets its own copy of the plain data in `input`.
   */
  readonly attempts?: number | undefined;
  /** The pause after the first failure, in milliseconds. It doubles up to six times, with jitter. Default 1,000. */
  readonly backoffMs?: number | undefined;
  /** Unless it returns true, the machine gets the error at once. */
  readonly retryIf?: ((error: unknown) => boolean | Promise<boolean>) | undefined;
  /**
   * The pause that an error asks for, as with `Retry-After`, in milliseconds up to 31 days. It delays only the promise
   * that has failed. A negative number counts as 0. With any other result, `backoffMs` applies.
   */
  readonly retryAfterMs?: ((error: unknown) => number | undefined | Promise<number | undefined>) | undefined;
}

/** The default of `backoffMs`, and how often it doubles. */
const BACKOFF_MS = 1_000;
const MAX_DOUBLINGS = 6;

/** The longest pause that an error may name: 31 days. It keeps a time of day from passing as a duration. */
const MAX_NAMED_MS = 31 * 86_400_000;

export const backoffOf = ({ backoffMs = BACKOFF_MS }: RetryPolicy, failures: number): number =>
  backoffMs * 2 ** Math.min(failures - 1, MAX_DOUBLINGS);

/** Asks `retryIf`. If that throws, the answer is no. */
export async function isRetryable(
  { retryIf }: RetryPolicy,
  error: unknown,
  onThrow: (cause: unknown) => void,
): Promise<boolean> {
  try {
    return !retryIf || (await retryIf(error));
  } catch (cause) {
    onThrow(cause);
    return false;
  }
}

export interface PauseSettings {
  /** Names the policy's machine in a warning, such as `the entities "order"`. */
  readonly owner: string;
  /** Its random part keeps calls that have failed together apart. A test's clock gets none. */
  readonly random: (() => number) | undefined;
  warn(text: string, cause?: unknown): void;
}

/** The pause after a failure, in milliseconds. */
export async function pauseAfterFailure(
  policy: RetryPolicy,
  failures: number,
  error: unknown,
  settings: PauseSettings,
): Promise<number> {
  const backoffMs = backoffOf(policy, failures);
  const leastMs = (await namedPause(policy, error, settings)) ?? backoffMs;
  return Math.ceil(leastMs + ((settings.random?.() ?? 0) * backoffMs) / 2);
}

async function namedPause({ retryAfterMs }: RetryPolicy, error: unknown, { owner, warn }: PauseSettings) {
  const report = (what: string, cause?: unknown) => {
    const text = `The function retryAfterMs of ${owner} ${what}, so backoffMs applies; return undefined, or milliseconds up to 31 days.`;
    return void warn(text, cause);
  };
  try {
    const ms: unknown = await retryAfterMs?.(error);
    if (ms === undefined) return undefined;
    // A date in `Retry-After` may have passed.
    if (typeof ms === 'number' && ms <= MAX_NAMED_MS) return Math.max(0, ms);
    return report(`has returned ${typeof ms === 'number' || ms === null ? ms : `a value of the type ${typeof ms}`}`);
  } catch (cause) {
    return report('has thrown', cause);
  }
}

/** The names of the promises of a machine, and of the machines within it. */
export function promiseNamesOf(root: AnyStateMachine): Set<string> {
  const names = new Set<string>();
  const machines = new Set([root]);
  for (const { implementations, root: top } of machines) {
    const named = Object.entries<AnyActorLogic>(implementations.actors as never);
    const states = [top];
    for (const state of states) states.push(...Object.values(state.states));
    const inline = states.flatMap(({ config }) => config.invoke ?? []).map(({ src }) => src);
    for (const [name, logic] of named) if (logic && isHostedPromise(logic)) names.add(name);
    for (const logic of [...inline, ...named.map(([, each]) => each)] as AnyStateMachine[])
      if (logic?.implementations) machines.add(logic);
  }
  return names;
}

/** Makes the error for an option at a path such as `actors.charge.attempts`. */
export type InvalidOption = (path: string, advice: string) => Error;

const EXAMPLE = 'use an object such as { charge: { attempts: 3 } }';

const MINIMA = { attempts: 1, backoffMs: 0, timeoutMs: 1 } as const;

export function checkWholeNumber(path: string, value: number, least: number, invalid: InvalidOption): void {
  if (!Number.isSafeInteger(value) || value < least) throw invalid(path, `use a whole number from ${least}`);
}

/** Checks the option `actors`. `checkOwn` checks the names in a policy, and the fields that only its host has. */
export function readRetryPolicies<Policy extends RetryPolicy & { readonly timeoutMs?: number | undefined }>(
  machine: AnyStateMachine,
  actors: Readonly<Record<string, Policy>> | undefined,
  invalid: InvalidOption,
  checkOwn: (path: string, policy: Policy) => void,
): ReadonlyMap<unknown, Policy> {
  if (actors === undefined) return new Map();
  if (typeof actors !== 'object' || !actors) throw invalid('actors', EXAMPLE);
  const names = promiseNamesOf(machine);
  for (const [name, policy] of Object.entries(actors)) {
    const path = `actors.${name}`;
    if (!names.has(name))
      throw invalid(path, `name a promise of the machine's setup: ${[...names].join(', ') || 'it has none'}`);
    if (typeof policy !== 'object' || !policy) throw invalid(path, EXAMPLE);
    checkOwn(path, policy);
    for (const [field, least] of Object.entries(MINIMA))
      checkWholeNumber(`${path}.${field}`, policy[field as keyof typeof MINIMA] ?? least, least, invalid);
    for (const field of ['retryIf', 'retryAfterMs'] as const)
      if (policy[field] !== undefined && typeof policy[field] !== 'function')
        throw invalid(`${path}.${field}`, 'use a function');
    if (policy.attempts === undefined && (policy.retryIf ?? policy.retryAfterMs ?? policy.backoffMs) !== undefined)
      throw invalid(path, 'set attempts too');
  }
  return new Map(Object.entries(actors));
}
