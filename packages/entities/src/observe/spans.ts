import {
  type Context,
  context,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  type Tracer,
} from '@opentelemetry/api';
import type { Message } from '@synod/protocol';
import { contextBelow, parseTraceparent, traceparentOf } from '@synod/replicated/internal/observe';
import type { EntityBatch, EntityOperation, EntityResult, SettleBatch } from '../requests/requests.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { rowIdOf, shardOfRow } from '../values/ids.ts';
import { unpackArgument } from '../values/values.ts';
import { outcomeOfEntityError, reportOutcome } from './outcomes.ts';

/** The outcomes that do not mark a span as failed. */
const EXPECTED = ['ok', 'not_found', 'conflict', 'retry'];

function endSpan(span: Span, outcome: string): void {
  span.setAttribute('synod.outcome', outcome);
  if (!EXPECTED.includes(outcome)) span.setStatus({ code: SpanStatusCode.ERROR });
  span.end();
}

function outcomeOf(result: EntityResult | undefined): string {
  if (!result || 'error' in result) return outcomeOfEntityError(result?.error);
  return 'retry' in result ? 'retry' : 'ok';
}

/** Follows sampled requests from their caller to the owner and its store. Spans contain no id and no data. */
export class EntitySpans {
  readonly #tracer: Tracer;
  readonly #settings: EntitySettings;
  /** The spans of the requests that this owner has not answered yet, by row id. */
  readonly #open = new Map<string, Set<Span>>();

  constructor(tracer: Tracer, settings: EntitySettings) {
    this.#tracer = tracer;
    this.#settings = settings;
  }

  /** Sends a request in a span that covers all its tries. */
  request<T>(label: string, operation: EntityOperation, send: () => Promise<T>): Promise<T> {
    // An outbox stores no trace context, and the active one may belong to an unrelated request.
    const span = this.#start(label, SpanKind.CLIENT, operation.sender ? ROOT_CONTEXT : context.active());
    const isSampled = span.spanContext().traceFlags & TraceFlags.SAMPLED;
    if (isSampled && operation.event)
      span.setAttribute('synod.event', (unpackArgument(operation.event) as Message).type);
    if (isSampled) operation.traceparent = traceparentOf(span.spanContext());
    // The queues and timers that this request starts also serve other requests, so they must not inherit its context.
    const answered = context.with(ROOT_CONTEXT, send);
    return reportOutcome(answered, (outcome) => endSpan(span, outcome));
  }

  /** Starts a span for each sampled request of a batch at its owner. The returned function also ends them. */
  follow(batch: EntityBatch, settle: SettleBatch): SettleBatch {
    const { instance, shards } = this.#settings;
    const rowId = rowIdOf(batch.id);
    const ends = batch.requests.map(({ operation: { traceparent = '' } }) => {
      const parent = parseTraceparent(traceparent, batch.caller !== instance);
      if (!parent) return undefined;
      const span = this.#start('step', SpanKind.SERVER, contextBelow(parent));
      span.setAttribute('synod.shard', shardOfRow(rowId, shards));
      const open = this.#open.get(rowId) ?? new Set();
      this.#open.set(rowId, open.add(span));
      return (result: EntityResult | undefined) => {
        open.delete(span);
        if (open.size === 0) this.#open.delete(rowId);
        endSpan(span, outcomeOf(result));
      };
    });
    return (results) => {
      for (const [at, end] of ends.entries()) end?.(results[at]);
      settle(results);
    };
  }

  /** Starts a span below each request that waits for one of the rows. */
  storeCall(operation: string, rowIds: readonly string[]) {
    const started = rowIds.flatMap((id) =>
      Array.from(this.#open.get(id) ?? [], (step) => {
        const span = this.#start(operation, SpanKind.INTERNAL, contextBelow(step.spanContext()));
        return { id, span: span.setAttribute('synod.rows', rowIds.length) };
      }),
    );
    const first = started[0]?.span.spanContext();
    return {
      /** Runs the call so that the spans of a database driver join the first request's trace. */
      within: <T>(run: () => T): T => (first ? context.with(contextBelow(first), run) : run()),
      end(outcome: string, fenced: readonly string[]): void {
        for (const { id, span } of started) endSpan(span, fenced.includes(id) ? 'fenced' : outcome);
      },
    };
  }

  #start(operation: string, kind: SpanKind, parent: Context): Span {
    const { name, system } = this.#settings;
    return this.#tracer.startSpan(`${operation} ${name}`, { kind, attributes: { 'synod.node': system.node } }, parent);
  }
}
