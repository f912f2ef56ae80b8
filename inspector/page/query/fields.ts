import type { TraceRecord } from '@synod/protocol';
import type { RecordColumn } from '../../src/model/store/block.ts';
import { isInferred, recordText, shortEventName } from '../../src/model/store/record-text.ts';
import type { RecordKind } from '../../src/model/system/read.ts';

/** A searchable field of a record. */
export type QueryFieldSpec = {
  /** A short description for the help panel. */
  readonly meaning: string;
  readonly example: string;
} & (
  | {
      /** The store column that holds the field for a record type; undefined if that type lacks it. */
      readonly column: (kind: RecordKind) => RecordColumn | undefined;
      /** Returns the search terms that match a column value, such as the parts of an address. */
      readonly calls: (name: string) => readonly string[];
    }
  | {
      /** Reads the field from the parsed record or its JSON text. Slower than a column. */
      readonly read: ((record: TraceRecord) => readonly string[]) | 'json';
      /** The record types that have the field. Default: all. */
      readonly kinds?: readonly RecordKind[];
      /** Whether a substring match is enough. */
      readonly within?: true;
    }
);

/** Builds a `column` function that returns `label` for the given record types, and undefined for others. */
const labelOf =
  (...kinds: readonly RecordKind[]) =>
  (kind: RecordKind): RecordColumn | undefined =>
    kinds.includes(kind) ? 'label' : undefined;

const asIs = (name: string): readonly string[] => [name];
/** `raft@n1` also matches `raft` and `n1`. */
const ofAddress = (address: string): readonly string[] => [address, ...address.split(/@(?!.*@)/)];
const ofEvent = (name: string): readonly string[] => [
  name,
  shortEventName(name),
  ...(name.match(/(?<=^xstate\.after\.)\d+(?=\.)/) ?? []),
];

const FROM: Partial<Record<RecordKind, RecordColumn>> = {
  send: 'actor',
  deliver: 'other',
  receive: 'other',
  drop: 'other',
};
const TO: Partial<Record<RecordKind, RecordColumn>> = {
  send: 'other',
  deliver: 'actor',
  receive: 'actor',
  drop: 'actor',
};

const MESSAGES = ['send', 'deliver', 'drop', 'receive'] as const;
const TIMERS = ['timer.set', 'timer.fired', 'timer.cancelled'] as const;

const FIELD_LIST = {
  type: {
    meaning: 'record type',
    example: 'type:timer.*',
    column: () => 'kind',
    calls: (name) => [name, name.split('.')[0] as string],
  },
  node: { meaning: 'node of the record', example: 'node:n1', column: () => 'node', calls: asIs },
  actor: { meaning: 'actor of the record', example: 'actor:raft@n1', column: () => 'actor', calls: ofAddress },
  from: { meaning: 'sender of the message', example: 'from:n1', column: (kind) => FROM[kind], calls: ofAddress },
  to: { meaning: 'receiver of the message', example: 'to:raft@n2', column: (kind) => TO[kind], calls: ofAddress },
  message: {
    meaning: 'message type',
    example: 'message:AppendEntries',
    column: labelOf(...MESSAGES),
    calls: ofEvent,
  },
  event: {
    meaning: 'event that an actor received or emitted',
    example: 'event:electionTimeout',
    column: labelOf('receive', 'transition', 'emit'),
    calls: ofEvent,
  },
  timer: { meaning: 'timer name', example: 'timer:heartbeat', column: labelOf(...TIMERS), calls: ofEvent },
  state: {
    meaning: 'state of the actor after the record',
    example: 'state:leader',
    column: () => 'state',
    calls: (words) => [words, ...words.split(/ · |, /)],
  },
  transition: {
    meaning: 'transition that was taken',
    example: 'transition:raft.leader#*',
    column: (kind) => (kind === 'transition' ? 'step' : undefined),
    calls: (step) => step.split('\n'),
  },
  changed: {
    meaning: 'context field that changed',
    example: 'changed:currentTerm',
    kinds: ['transition'],
    read: (record) => (record.type === 'transition' ? Object.keys(record.changed) : []),
  },
  reason: {
    meaning: 'reason for a lost message or a crash',
    example: 'reason:unreachable',
    kinds: ['drop', 'crash'],
    read: (record) => ('reason' in record ? [record.reason] : []),
  },
  fault: {
    meaning: 'fault that starts or ends',
    example: 'fault:partition',
    column: labelOf('fault'),
    calls: asIs,
  },
  code: { meaning: 'code of a note', example: 'code:CONTROL', column: labelOf('note'), calls: asIs },
  text: {
    meaning: 'text of the row; same as words without a field',
    example: 'text:"vote granted"',
    within: true,
    read: (record) => [`${record.node} ${record.type} ${recordText(record)}${isInferred(record) ? ' inferred' : ''}`],
  },
  json: {
    meaning: 'text anywhere in the JSON of the record; slow',
    example: 'json:prevLogIndex',
    within: true,
    read: 'json',
  },
} as const satisfies Record<string, QueryFieldSpec>;

export type QueryFieldName = keyof typeof FIELD_LIST;

/** The fields of a query, by name. */
export const QUERY_FIELDS: Readonly<Record<QueryFieldName, QueryFieldSpec>> = FIELD_LIST;

export const isQueryField = (name: string): name is QueryFieldName => Object.hasOwn(QUERY_FIELDS, name);
