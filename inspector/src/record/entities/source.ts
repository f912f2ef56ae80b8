import { SecretPolicy } from '@synod/protocol/internal/secrets';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { AnyEventObject, AnyStateMachine, StateValue } from 'xstate';
import type { EncodedFields } from '../../model/app/values.ts';
import type { EndedCall } from '../../model/system/one-entity.ts';
import { ValueEncoder } from '../value-encoder.ts';

// The types repeat those of `synod/entities`, which this package does not import.

/** An entity's step, with the state after it. */
export interface EntityStep {
  readonly kind: string;
  readonly sequence: number;
  readonly at: number;
  readonly by?: unknown;
  readonly key?: string;
  readonly sender?: { readonly name: string; readonly id: string };
  readonly input?: unknown;
  readonly event?: AnyEventObject;
  readonly outcome?: { readonly taken: boolean; readonly guards?: readonly string[] | undefined };
  /** Later events of the same step. */
  readonly further?: readonly { readonly event: AnyEventObject; readonly target: readonly string[] }[];
  /** Set if a part of the events or the input was not stored. */
  readonly isCut?: true;
  readonly error?: string;
  readonly cause?: string;
  readonly calls?: readonly EndedCall[];
  readonly version: number;
  readonly value: StateValue;
  readonly context: Readonly<Record<string, unknown>>;
  /** The ids from the entity to the child that has received `event`. */
  readonly target: readonly string[];
}

export interface StoredStep extends EntityStep {
  readonly actor: ActorRecord;
}

/** The entities of one name. */
export interface EntitySource {
  readonly name: string;
  readonly machine: AnyStateMachine;
  readonly version: number;
  /** Further names of secrets. */
  readonly redact: readonly string[];
  actorName(id: string): string;
  /** Hides the secrets in `values` where an error's text quotes them. */
  redactError(text: string, values: unknown): string;
  /** Passes an entity's records to `visit`, until it returns false. */
  read(id: string, range: { after?: number; last?: number }, visit: (step: StoredStep) => boolean): Promise<void>;
}

/** The omitted parts of an entity's values cannot be loaded later, so they need no id. */
export const keepNothing = (): string => '';

/** Encodes an object without its secrets. `scale` multiplies the default limits. */
export const encodeFields = ({ redact }: EntitySource, value: unknown, scale = 1): EncodedFields =>
  new ValueEncoder({ redact, limits: { depth: Math.min(10 * scale, 200) } }, keepNothing, [], scale).fields(
    Object(value),
  );

const MAX_TEXT = 1_000;

export const shownText = ({ redact }: EntitySource, text: string): string =>
  SecretPolicy.of(redact).text(text).slice(0, MAX_TEXT);

/** The id of the child whose output or error an event reports. */
export const childOfResult = (type = ''): string | undefined => /^xstate\.(?:done|error)\.actor\.(.*)/s.exec(type)?.[1];
