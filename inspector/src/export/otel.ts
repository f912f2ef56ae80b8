import { type Address, actorOf, type TraceRecord } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import { hashToHexId } from './hash.ts';
import {
  OTLP_SCOPE,
  type OtlpSpan,
  type OtlpSpanIds,
  otlpAttributes,
  SPAN_KIND,
  STATUS_ERROR,
  spanLink,
  unixNanos,
} from './otel-span.ts';
import { eventName } from './text.ts';

export interface OtelOptions {
  /** The Unix time in milliseconds when the trace's clock was 0. Trace times have an arbitrary origin. Default 0. */
  readonly epochMs?: number;
  /** The resources' `service.name`. Default: `synod`. */
  readonly service?: string;
}

/** The number of spans per node written in one batch. */
const BATCH = 500;

/**
 * Exports a trace as OpenTelemetry spans in OTLP JSON (one `TracesData`), with a resource for each node.
 *
 * `send RequestVote` is a PRODUCER span; `process RequestVote` is its linked CONSUMER child.
 * A step that no message caused is an INTERNAL root span, and a lost message is an error span.
 * Attributes follow the semantic conventions for messaging.
 *
 * A message sent directly by a step is that step's child. A message that waited for the disk may belong to an earlier
 * step, so it starts a new trace with a link to the actor's last step.
 *
 * Ids are hashes of record ids, so the output is deterministic.
 */
export function* otel(records: Iterable<TraceRecord>, options: OtelOptions = {}): Generator<string> {
  checkOptions('otel', options, 'epochMs service');
  const { epochMs = 0, service = 'synod' } = options;
  const batches = new Map<string, OtlpSpan[]>();
  let isFirst = true;
  const written = (node: string, spans: readonly OtlpSpan[]): string => {
    const resource = { attributes: otlpAttributes({ 'service.name': service, 'service.instance.id': node }) };
    const text = JSON.stringify({ resource, scopeSpans: [{ scope: OTLP_SCOPE, spans }] });
    const head = isFirst ? '{"resourceSpans":[\n' : ',\n';
    isFirst = false;
    return head + text;
  };
  const spans = new Spans(epochMs);
  for (const record of records) {
    for (const span of spans.of(record)) {
      const batch = batches.get(record.node) ?? [];
      batches.set(record.node, batch);
      batch.push(span);
      if (batch.length >= BATCH) yield written(record.node, batch.splice(0));
    }
  }
  for (const { node, span } of spans.end()) batches.set(node, [...(batches.get(node) ?? []), span]);
  for (const [node, batch] of batches) if (batch.length > 0) yield written(node, batch);
  yield isFirst ? '{"resourceSpans":[]}\n' : '\n]}\n';
}

/** The number of sent messages remembered. An older message's receive span gets no link. */
const REMEMBERED = 100_000;

/** An actor's current or most recent step. */
interface Step {
  readonly span: OtlpSpan;
  readonly node: string;
  isOpen: boolean;
}

class Spans {
  readonly #epochMs: number;
  readonly #steps = new Map<string, Step>();
  /** For each node, the actor whose step outputs are being read. Any unrelated record clears it. */
  readonly #stepping = new Map<string, string>();
  /** The span ids of sent messages, by message id, oldest first. */
  readonly #sent = new Map<string, OtlpSpanIds>();

  constructor(epochMs: number) {
    this.#epochMs = epochMs;
  }

  *of(record: TraceRecord): Generator<OtlpSpan> {
    switch (record.type) {
      case 'receive':
        yield* this.#ended(record.actor);
        this.#steps.set(record.actor, { span: this.#process(record), node: record.node, isOpen: true });
        this.#stepping.delete(record.node);
        return;
      case 'transition': {
        const step = this.#steps.get(record.actor);
        if (step?.isOpen) {
          Object.assign(step.span, { endTimeUnixNano: later(step.span.startTimeUnixNano, this.#time(record)) });
          this.#stepping.set(record.node, record.actor);
          yield* this.#ended(record.actor);
        }
        return;
      }
      case 'send':
        if (this.#stepping.get(record.node) !== record.from) this.#stepping.delete(record.node);
        yield this.#send(record);
        return;
      case 'emit':
      case 'timer.set':
      case 'timer.cancelled':
        if (this.#stepping.get(record.node) !== record.actor) this.#stepping.delete(record.node);
        return;
      case 'drop':
        this.#stepping.delete(record.node);
        yield this.#drop(record);
        return;
      case 'crash':
        this.#stepping.delete(record.node);
        yield this.#crash(record);
        return;
      case 'stop':
        this.#stepping.delete(record.node);
        yield* this.#ended(record.actor);
        this.#steps.delete(record.actor);
        return;
      default:
        this.#stepping.delete(record.node);
    }
  }

  /** Yields the steps still open at the end of the trace. */
  *end(): Generator<{ readonly node: string; readonly span: OtlpSpan }> {
    for (const { span, node, isOpen } of this.#steps.values()) if (isOpen) yield { node, span };
  }

  *#ended(actor: string): Generator<OtlpSpan> {
    const step = this.#steps.get(actor);
    if (!step?.isOpen) return;
    step.isOpen = false;
    yield step.span;
  }

  #remember(id: string, place: OtlpSpanIds): void {
    this.#sent.set(id, place);
    const [oldest] = this.#sent.keys();
    if (this.#sent.size > REMEMBERED && oldest !== undefined) this.#sent.delete(oldest);
  }

  #time({ at }: TraceRecord): string {
    return unixNanos(at, this.#epochMs);
  }

  #send(record: Extract<TraceRecord, { type: 'send' }>): OtlpSpan {
    const { id, from, to, message, node } = record;
    const step = this.#steps.get(from)?.span;
    const isOfStep = step !== undefined && this.#stepping.get(node) === from;
    const own = placeOf(`send ${id}`);
    const place = isOfStep ? { traceId: step.traceId, spanId: own.spanId } : own;
    this.#remember(id, place);
    return {
      ...place,
      ...(isOfStep && { parentSpanId: step.spanId }),
      name: `send ${eventName(message.type)}`,
      kind: SPAN_KIND.producer,
      startTimeUnixNano: this.#time(record),
      endTimeUnixNano: this.#time(record),
      attributes: otlpAttributes({
        ...messaging('send', id, to),
        'synod.message.type': message.type,
        'synod.actor': from,
      }),
      ...(step && !isOfStep && { links: [spanLink(step, { 'synod.link': 'follows' })] }),
    };
  }

  #process(record: Extract<TraceRecord, { type: 'receive' }>): OtlpSpan {
    const { actor, event, id, seq, node, clock } = record;
    const name = eventName(event.type);
    const sent = id === undefined ? undefined : this.#sent.get(id);
    const own = placeOf(`step ${node} ${seq} ${clock[node] ?? 0}`);
    const times = { startTimeUnixNano: this.#time(record), endTimeUnixNano: this.#time(record) };
    if (id === undefined) {
      const known = { 'synod.actor': actor, 'synod.event.type': event.type };
      return { ...own, name: `process ${name}`, kind: SPAN_KIND.internal, ...times, attributes: otlpAttributes(known) };
    }
    const known = { ...messaging('process', id, actor), 'synod.message.type': event.type, 'synod.actor': actor };
    return {
      ...own,
      ...(sent && { traceId: sent.traceId, parentSpanId: sent.spanId }),
      name: `process ${name}`,
      kind: SPAN_KIND.consumer,
      ...times,
      attributes: otlpAttributes(known),
      ...(sent && { links: [spanLink(sent)] }),
    };
  }

  #drop(record: Extract<TraceRecord, { type: 'drop' }>): OtlpSpan {
    const { node, seq, reason, id, to, message = 'something', detail } = record;
    const sent = id === undefined ? undefined : this.#sent.get(id);
    const known = {
      'error.type': reason,
      ...(id !== undefined && { 'messaging.system': 'synod', 'messaging.message.id': id }),
      ...(to !== undefined && { 'messaging.destination.name': to }),
    };
    return {
      ...placeOf(`drop ${node} ${seq} ${id ?? ''}`),
      ...(sent && { traceId: sent.traceId, parentSpanId: sent.spanId }),
      name: `lose ${eventName(message)}`,
      kind: SPAN_KIND.internal,
      startTimeUnixNano: this.#time(record),
      endTimeUnixNano: this.#time(record),
      attributes: otlpAttributes(known),
      ...(sent && { links: [spanLink(sent)] }),
      status: { code: STATUS_ERROR, message: detail ?? reason },
    };
  }

  #crash(record: Extract<TraceRecord, { type: 'crash' }>): OtlpSpan {
    const { node, seq, actor, reason, clock } = record;
    return {
      ...placeOf(`crash ${node} ${seq} ${clock[node] ?? 0}`),
      name: 'crash',
      kind: SPAN_KIND.internal,
      startTimeUnixNano: this.#time(record),
      endTimeUnixNano: this.#time(record),
      attributes: otlpAttributes({ 'error.type': 'crash', 'synod.actor': actor ?? node }),
      status: { code: STATUS_ERROR, message: reason },
    };
  }
}

const placeOf = (text: string): OtlpSpanIds => ({
  traceId: hashToHexId(`trace ${text}`, 16),
  spanId: hashToHexId(text, 8),
});

const later = (a: string, b: string): string => (BigInt(a) > BigInt(b) ? a : b);

/** The attributes required by the semantic conventions for messaging. */
const messaging = (operation: 'send' | 'process', id: string, to: Address) => ({
  'messaging.system': 'synod',
  'messaging.operation.type': operation,
  'messaging.operation.name': operation,
  'messaging.destination.name': to,
  'messaging.destination.template': `${actorOf(to)}@{node}`,
  'messaging.message.id': id,
});
