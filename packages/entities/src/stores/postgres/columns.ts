import type {
  CallFailure,
  EntityDetails,
  EntityRow,
  EntityStatus,
  EntitySummary,
  EntityWrite,
  HistoryRow,
} from '../../contract/store.ts';
import type { Marks } from '../../row/marks.ts';

// Rows and records on their way to the server and back.
// Each SQL text is next to the code that writes or reads its values.

export const safeTime = (time: number): number => Math.min(Math.max(-1, time), Number.MAX_SAFE_INTEGER);

/** Joins the binary data of a statement into one parameter. */
export class JoinedBytes {
  readonly #parts: Uint8Array[] = [];
  #end = 1;

  /** Returns the position of `bytes` for `substr`. */
  add(bytes: Uint8Array): number {
    this.#parts.push(bytes);
    this.#end += bytes.length;
    return this.#end - bytes.length;
  }

  all(): Buffer {
    return Buffer.concat(this.#parts);
  }
}

export const DETAIL_COLUMNS = 'updated_at, entered_at, version, error, fields, created_at, failure, timer_at';

export const ROW_COLUMNS = `shard, revision, wake_at, state_hash, id, status, states, data, ${DETAIL_COLUMNS}`;

/**
 * The keys are in the order of jsonb, which saves the server a sort for each row.
 * Numbers are sent as text, because the server would convert each to numeric and back.
 */
export function encodeRow(
  row: EntityRow | EntityWrite,
  bytes: JoinedBytes,
  marks: Marks | undefined = row.details,
): object {
  const { id, shard, revision, status, states, wakeAt, data, details } = row;
  return {
    id,
    size: data?.length.toString(),
    error: details?.error?.toWellFormed().replaceAll('\0', '\ufffd'),
    shard: `${shard}`,
    start: data ? `${bytes.add(data)}` : undefined,
    token: 'token' in row ? `${row.token}` : undefined,
    fields: details?.fields ?? undefined,
    states,
    status,
    failure: marks?.failure,
    version: details && `${details.version}`,
    wake_at: wakeAt === null ? undefined : `${safeTime(wakeAt)}`,
    revision: `${revision}`,
    timer_at: marks?.timerAt?.toString(),
    created_at: details?.createdAt?.toString(),
    entered_at: details && `{${details.enteredAt}}`,
    updated_at: details && `${details.updatedAt}`,
  };
}

export const encodedRowsSql = (json: string, bytes: string): string => `
    SELECT *, hashtextextended(status || states::text, 0) AS state_hash, substr(${bytes}, start, size) AS data
    FROM jsonb_to_recordset(${json}) AS (id text, shard integer, token bigint, revision bigint, status text,
      states text[], wake_at bigint, start integer, size integer,
      updated_at bigint, entered_at bigint[], version bigint, error text, fields jsonb, created_at bigint,
      failure jsonb, timer_at bigint)`;

/** Valid JSON cannot contain this character. */
const RECORD_SEPARATOR = '\x1e';

/** The server parses columns faster than objects. A record's JSON is sent as bytes, so that it needs no escapes. */
export function encodeRecords(ids: readonly string[], records: readonly HistoryRow[], bytes: JoinedBytes): object {
  const column = (numberOf: (row: HistoryRow) => number) => `{${records.map(numberOf)}}`;
  const texts = Buffer.from(records.map(({ record }) => record).join(RECORD_SEPARATOR));
  return {
    ids,
    sequences: column(({ sequence }) => sequence),
    times: column(({ at }) => at),
    starts: column(({ data }) => bytes.add(data)),
    sizes: column(({ data }) => data.length),
    texts: bytes.add(texts),
  };
}

/** The texts of the records are the end of `bytes`. In FROM, each function would first fill a table of its own. */
export const encodedRecordsSql = (json: string, bytes: string): string => `
    SELECT id, sequence, at, record::json, substr(${bytes}, start, size) AS data FROM (SELECT
      jsonb_array_elements_text(${json}->'ids'),
      unnest((${json}->>'sequences')::bigint[]),
      unnest((${json}->>'times')::bigint[]),
      unnest((${json}->>'starts')::integer[]),
      unnest((${json}->>'sizes')::integer[]),
      unnest(string_to_array(convert_from(substr(${bytes}, (${json}->>'texts')::integer), 'UTF8'), chr(${RECORD_SEPARATOR.charCodeAt(0)})))
    ) columns (id, sequence, at, start, size, record)`;

/** The server pays for each key and each nested value, so it sends flat lists. */
const SUMMARY_COLUMNS = `id, status, states, ${DETAIL_COLUMNS}`;

export const SUMMARY_JSON = `json_build_array(${SUMMARY_COLUMNS})`;

/** A row without a `version` has no details. */
export type SummaryJson = readonly [
  id: string,
  status: EntityStatus | null,
  states: string[],
  updatedAt: number,
  enteredAt: number[],
  version: number | null,
  error: string | null,
  fields: EntityDetails['fields'],
  createdAt: number | null,
  failure: CallFailure | null,
  timerAt: number | null,
  ...further: unknown[],
];

export function decodeSummary(json: SummaryJson): EntitySummary {
  const [id, status, states, updatedAt, enteredAt, version, error, fields, createdAt, failure, timerAt] = json;
  if (version === null) return { id, status, states };
  const optional = {
    ...(createdAt !== null && { createdAt }),
    ...(failure && { failure }),
    ...(timerAt !== null && { timerAt }),
  };
  return { id, status, states, details: { updatedAt, enteredAt, version, error, fields, ...optional } };
}

/** The data bypasses the JSON functions, which would search it for escapes. Base64 would have line breaks. */
export const ROW_JSON = `concat('[', json_build_array(${SUMMARY_COLUMNS}, shard, revision, wake_at),
  ',"', encode(data, 'hex'), '"]')`;

export type RowJson = [columns: SummaryJson, data: string];

export function decodeRow([columns, data]: RowJson): EntityRow {
  const [shard, revision, wakeAt] = columns.slice(-3) as [number, number, number | null];
  return Object.assign(decodeSummary(columns), { shard, revision, wakeAt, data: Buffer.from(data, 'hex') });
}

/** Reads a record `r`. A dump also gets this form from the routines of earlier releases. */
export const RECORD_JSON = `json_build_array(r.id, r.sequence, r.at, r.record::text, encode(r.data, 'base64'))`;

export type RecordJson = [string, number, number, string, string];

export function decodeRecord([, sequence, at, record, data]: RecordJson): HistoryRow {
  return { sequence, at, record, data: Buffer.from(data, 'base64') };
}
