import { redactWithCopies, SecretPolicy, secretsIn } from '@synod/protocol/internal/secrets';
import {
  APP_DATA_FIELDS,
  BEFORE_ENCODING,
  entitiesOfAddress,
  QuotableValues,
  type TraceEvent,
} from '@synod/protocol/internal/trace';
import type { EntitySettings } from '../settings/settings.ts';

type Fields = Record<string, unknown>;

/**
 * Makes the encoders of traces apply the option `redact` to the records of these entities. The records keep their
 * values, because the inspector's debugger needs them.
 */
export function redactEntitiesInTrace({ name, redact, internals }: EntitySettings): void {
  const { markers } = internals.host.tracer;
  if (redact.length === 0) return void markers.delete(name);
  const isOwn = (address: unknown) => entitiesOfAddress(address) === name;
  const actors = new QuotableValues(isOwn);
  // It stays after the entities have closed, because their last records may follow.
  markers.set(name, (record) => {
    const { actor, from, to, [BEFORE_ENCODING]: earlier } = record as TraceEvent & Record<PropertyKey, never>;
    const addresses = [actor, from, to].filter(isOwn);
    if (addresses.length === 0) return record;
    actors.next(record);
    const quoted = addresses.map((address) => actors.of(address));
    const hide = (given: Fields) => withoutSecrets(given, quoted, SecretPolicy.of(redact));
    // A message may pass between two kinds of entities.
    const both = (given: Fields) => hide((earlier as typeof hide | undefined)?.(given) ?? given);
    return { ...record, [BEFORE_ENCODING]: both };
  });
}

function withoutSecrets(record: Fields, quoted: unknown, policy: SecretPolicy): Fields {
  const fields = APP_DATA_FIELDS.filter((field) => field in record);
  const copies = secretsIn([fields.map((field) => record[field]), quoted], policy);
  // The field `event` of a transition is only the event's type.
  const data = fields.filter((field) => field !== 'event' || typeof record.event !== 'string');
  const shown = data.map((field) => [field, redactWithCopies(record[field], copies, policy)]);
  return { ...record, ...Object.fromEntries(shown) };
}
