import { isExemption, redactValue, SecretPolicy, secretsIn } from '@synod/protocol/internal/secrets';
import { plainJson, unredactedJson, VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { ExactPages, TroublePages } from '../catalog/catalog.ts';
import type { QueriedTable } from '../catalog/rows.ts';
import type { EntityTable } from '../contract/store.ts';
import { Redactor } from '../history/redact.ts';
import type { OwnerContext } from '../owner/context.ts';
import type { EntitySettings } from '../settings/settings.ts';

const MAX_TEXT = 1_000;

/** The entities of one name, as the inspector's queries reach them. */
export interface InspectedEntities {
  readonly settings: EntitySettings;
  readonly table: EntityTable;
  /** The rows with the states that their migrations give them. */
  readonly rows: QueriedTable;
  readonly peers: OwnerContext['peers'];
  readonly pagesInTrouble: TroublePages;
  readonly exactPages: ExactPages;
  /** Runs a read of the store. @throws SynodError `ENTITY_BUSY` if the inspector has too many open. */
  limited<T>(read: () => Promise<T>): Promise<T>;
}

/** Converts a value to JSON of a limited size, without its secrets and those of `actor`, which an error may quote. */
export function shownValue({ redact }: EntitySettings, value: unknown, actor?: ActorRecord | null): unknown {
  const redactor = new Redactor(redact);
  if (actor) redactor.actor(actor);
  return shownBy(redactor, redact, value);
}

/** Like `shownValue`, for a value that may quote the secrets within `quoted`. */
export function shownBeside({ redact }: EntitySettings, value: unknown, quoted: unknown): unknown {
  const redactor = new Redactor(redact);
  redactor.entry({ kind: 'created', input: unredactedJson(quoted) });
  return shownBy(redactor, redact, value);
}

function shownBy(redactor: Redactor, names: readonly string[], value: unknown): unknown {
  if (value === undefined) return undefined;
  const policy = SecretPolicy.of(names);
  secretsIn(value, policy, redactor.copies);
  // The further names apply to the JSON, where an error is only its message.
  const builtIn = SecretPolicy.of(names.filter(isExemption));
  const input = typeof value === 'string' ? value : plainJson(redactValue(value, builtIn), VIEWER_LIMITS, policy);
  const shown = redactor.entry({ kind: 'created', input }).input;
  // Cutting a text first could leave a part of a secret.
  return typeof shown === 'string' ? plainJson(shown, { characters: MAX_TEXT }) : shown;
}
