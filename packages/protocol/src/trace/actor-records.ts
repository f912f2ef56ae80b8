import type { StandardSchemaV1 } from '@standard-schema/spec';
import {
  type Address,
  type Chart,
  chartOf,
  type GuardOutcome,
  receivedAt,
  type TransitionRef,
} from '@synod/statechart/internal';
import type { EventObject, StateValue } from 'xstate';
import type { Protocol } from '../define/protocol.ts';
import type { DurableChange } from '../host/durable.ts';
import { chartSources } from './chart-sources.ts';
import type { TraceEvent } from './trace.ts';

// Builds the trace records of an actor. All hosts use these functions.

/** The parts of a machine's snapshot that a trace records. */
export interface TracedSnapshot {
  readonly value: StateValue;
  readonly context: unknown;
}

type Event<T extends TraceEvent['type']> = Extract<TraceEvent, { readonly type: T }>;

const charts = new WeakMap<Protocol, Chart>();

/** Builds the record of an actor's start, with or without recovered state. `input`: the input of its machine. */
export function spawnRecord(
  actor: Address,
  protocol: Protocol,
  { value: state, context }: TracedSnapshot,
  recovered: boolean,
  input?: Readonly<Record<string, unknown>>,
): Event<'spawn'> {
  let chart = charts.get(protocol);
  if (!chart) {
    const described = Object.entries(protocol.messages).flatMap(([type, schema]) => {
      const description = descriptionOf(schema);
      return description === undefined ? [] : [[type, description] as const];
    });
    const messages = described.length > 0 && { messages: Object.fromEntries(described) };
    const member = protocol.memberMachine && { member: chartOf(protocol.memberMachine) };
    chart = { ...chartOf(protocol.machine, protocol.view), ...messages, ...member };
    charts.set(protocol, chart);
    chartSources().set(chart, protocol);
  }
  return { type: 'spawn', actor, protocol: protocol.name, chart, state, context, recovered, ...(input && { input }) };
}

/** Standard Schema has no descriptions. Valibot keeps one in the schema's `pipe`, Zod in a field. */
function descriptionOf(schema: StandardSchemaV1): string | undefined {
  const { pipe = [] } = schema as { readonly pipe?: unknown };
  const parts: readonly object[] = schema['~standard'].vendor === 'zod' ? [schema] : Array.isArray(pipe) ? pipe : [];
  return parts.map((part) => Reflect.get(part, 'description')).findLast((text) => typeof text === 'string');
}

/** Builds the record of a received event. For a message, `source` is its id and sender. */
export const eventRecord = (
  actor: Address,
  event: EventObject,
  source?: { id: string; from: Address },
): Event<'receive'> => ({
  type: 'receive',
  actor,
  event,
  ...(source && { id: source.id, from: source.from }),
  ...(receivedAt(event) !== undefined && { receivedAt: receivedAt(event) as number }),
});

/** Builds the record of the step that an event caused. `guards`: the guards evaluated, if the host collects them. */
export function stepRecord(
  actor: Address,
  event: string,
  before: TracedSnapshot,
  after: TracedSnapshot,
  transitions: readonly TransitionRef[],
  guards: readonly GuardOutcome[] = [],
): Event<'transition'> {
  const old = before.context as Record<string, unknown>;
  const now = after.context as Record<string, unknown>;
  const changed: Record<string, unknown> = {};
  for (const field in now) if (!Object.is(old[field], now[field])) changed[field] = now[field];
  const record = { type: 'transition', actor, event, state: after.value, transitions, changed } as const;
  return guards.length > 0 ? { ...record, guards } : record;
}

/** Builds the record that durable fields have reached stable storage. */
export const durableRecord = (actor: Address, changes: readonly DurableChange[]): Event<'durable'> => ({
  type: 'durable',
  actor,
  fields: changes.map((change) =>
    change.kind === 'value'
      ? { field: change.field }
      : {
          field: change.field,
          from: change.keep,
          count: change.items.length,
          ...(change.start !== undefined && { start: change.start }),
        },
  ),
});
