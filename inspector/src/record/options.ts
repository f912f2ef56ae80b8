import { assert } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { checkRedact, SecretPolicy } from '@synod/protocol/internal/secrets';
import type { ActorReference } from '@synod/protocol/internal/trace';
import type { AnyEventObject } from 'xstate';
import type { NoteSecret, RecordSecrets } from './record-secrets.ts';

/** How much of a value a record holds. The page loads the rest on demand, while the app still has it. */
export interface ValueLimits {
  /** Levels of nesting. Default: 10. */
  readonly depth?: number;
  /** Items of a list, set, map or nested object. Default: 100. */
  readonly items?: number;
  /** Characters of a string. Default: 2,000. */
  readonly characters?: number;
  /** Values at all levels together. The fields beyond this limit share a reserve of the same size. Default: 2,000. */
  readonly values?: number;
}

/** What is recorded about an app. A `path` starts with `context`, `event`, `input`, `params` or `error`. */
export interface RecordingOptions {
  /**
   * Return false to omit an event. It is also called without an event when an actor starts, to omit that actor and
   * its children.
   */
  readonly filter?: (subject: { readonly actor: string; readonly event?: AnyEventObject }) => boolean;
  /**
   * The names or paths of further fields to hide, and exemptions such as `!fromToken`. A function returns true to hide
   * a value, false to show it, and undefined for the default, which hides what looks like a credential.
   */
  readonly redact?: readonly string[] | ((value: unknown, path: readonly string[]) => boolean | undefined);
  /** Returns what to record instead of a field or item, or the value itself. */
  readonly serialize?: (value: unknown, path: readonly string[]) => unknown;
  readonly limits?: ValueLimits;
  /** Calls `read` outside a framework's dependency tracking, as Svelte's `untrack` does. Vue needs none. */
  readonly untrack?: <T>(read: () => T) => T;
  /**
   * Whether to record the results of guards, and the values that they read. Without them, a chart has no labels from
   * the machine's code. Default: true.
   */
  readonly guards?: boolean;
}

export type EncodingOptions = RecordingOptions & {
  /** The secrets that were seen. An encoder hides their copies. */
  readonly secrets?: RecordSecrets;
  readonly noteSecret?: NoteSecret;
  /** An encoder adds the texts, keys and numbers that it shows, which may turn out to be secret later in the step. */
  readonly shownTexts?: (string | number | bigint)[];
  /** An encoder adds the names of the fields that hold a hidden value which is not a text. */
  readonly nonTextFields?: Set<string>;
  /** Returns a reference with the actor's name. */
  readonly referTo?: (find: () => unknown) => ActorReference;
};

/** A class instance counts as this many levels, because it often leads into a framework's internals. */
export const INSTANCE_LEVELS = 3;

export const untracked = <T>({ untrack }: RecordingOptions, read: () => T): T => (untrack ? untrack(read) : read());

/** Returns the limits with their defaults. `scale` multiplies all but the depth. */
export function limitsOf(options: RecordingOptions, scale = 1): Required<ValueLimits> {
  const { depth = 10, items = 100, characters = 2_000, values = 2_000 } = options.limits ?? {};
  return { depth, items: items * scale, characters: characters * scale, values: values * scale };
}

/** Throws if an app's name, limits or option `redact` are invalid. */
export function assertAppOptions(options: RecordingOptions & { readonly name?: string }): void {
  const { name = 'app', limits = {}, redact = [] } = options;
  assert(isName(name), `"${name}" is not a valid app name; use letters, digits, ".", "-" and "_"`);
  for (const [limit, value = 1] of Object.entries(limits)) assert(value >= 1, `limits.${limit} must be at least 1`);
  assert(
    typeof redact === 'function' || (Array.isArray(redact) && redact.every((each) => typeof each === 'string')),
    'redact must be a list of field names, or a function',
  );
  if (typeof redact !== 'function') checkRedact(redact);
}

/** The policy of an app. A function in `redact` overrides it for single values. */
export const policyOf = ({ redact }: RecordingOptions): SecretPolicy =>
  SecretPolicy.of(typeof redact === 'function' ? undefined : redact);
