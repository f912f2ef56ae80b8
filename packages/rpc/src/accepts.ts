import * as v from 'valibot';

type Accepts = (value: unknown) => boolean;

/** The fields of a Valibot schema or action that this module reads. */
interface Part {
  readonly type: string;
  readonly pipe?: readonly Part[];
  readonly wrapped?: Part;
  readonly entries?: Readonly<Record<string, Part>>;
  readonly literal?: unknown;
  readonly requirement?: unknown;
}

/**
 * Returns a fast predicate that accepts only values that `schema` accepts. Valibot copies what it parses, which costs
 * a tenth of an RPC call's time. The predicate checks common schemas directly, and passes the rest to Valibot.
 */
export const compileFastCheck = (schema: v.GenericSchema): Accepts => testOf(schema as Part);

function testOf(part: Part): Accepts {
  const { type, wrapped, entries, literal } = part;
  const known = part.pipe ? rangeOf(part) : undefined;
  if (known) return known;
  if (!part.pipe) {
    if (type === 'unknown') return () => true;
    if (type === 'literal') return (value) => value === literal;
    if (type === 'strict_object' && entries) return fieldsOf(entries);
    if (type === 'optional' && wrapped) return testOf(wrapped);
  }
  return (value) => v.is(part as v.GenericSchema, value);
}

const flat = (part: Part): readonly Part[] => part.pipe?.flatMap(flat) ?? [part];

const OF_STRINGS = ['string', 'min_length', 'max_length'];
const OF_NUMBERS = ['number', 'finite', 'safe_integer', 'min_value', 'max_value'];

/** Builds the check for a string or number with bounds. */
function rangeOf(part: Part): Accepts | undefined {
  const parts = flat(part);
  const bounds = (prefix: string) =>
    parts.filter(({ type }) => type.startsWith(prefix)).map(({ requirement }) => requirement as number);
  const least = Math.max(...bounds('min_'));
  const most = Math.min(...bounds('max_'));
  const isOf = (types: readonly string[]) => parts.every(({ type }) => types.includes(type));
  if (isOf(OF_STRINGS)) return (value) => typeof value === 'string' && value.length >= least && value.length <= most;
  if (!isOf(OF_NUMBERS)) return undefined;
  const isWhole = parts.some(({ type }) => type === 'safe_integer');
  return (value) =>
    (isWhole ? Number.isSafeInteger(value) : Number.isFinite(value)) &&
    (value as number) >= least &&
    (value as number) <= most;
}

function fieldsOf(entries: Readonly<Record<string, Part>>): Accepts {
  const fields = new Map(
    Object.entries(entries).map(([key, part]) => [
      key,
      { test: testOf(part), needs: Number(part.type !== 'optional') },
    ]),
  );
  const needed = [...fields.values()].reduce((sum, { needs }) => sum + needs, 0);
  return (value) => {
    if (typeof value !== 'object' || value === null) return false;
    let found = 0;
    for (const key in value) {
      const field = fields.get(key);
      if (!field?.test((value as Record<string, unknown>)[key])) return false;
      found += field.needs;
    }
    return found === needed;
  };
}
