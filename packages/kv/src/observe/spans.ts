import {
  context,
  type Span,
  type SpanContext,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  type Tracer,
  trace,
} from '@opentelemetry/api';
import { type Address, actorOf, type Message, nodeOf } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import { contextBelow, parseTraceparent, traceparentOf } from '@synod/replicated/internal/observe';
import type { SpanOfStep, Spans } from '@synod/runtime/internal';

/** The SDK's default limit of links per span. */
const MAX_LINKS = 128;

/** The commands that a message of Raft carries. */
function commandsIn(message: Message): object[] {
  const { command, commands, entries } = message as { command?: unknown; commands?: unknown; entries?: unknown };
  if (Array.isArray(entries)) return entries.map((entry) => entry?.command).filter(isObject);
  return (Array.isArray(commands) ? commands : [command]).filter(isObject);
}

class Step implements SpanOfStep {
  readonly span: Span;
  /** Whether the step's messages belong to the same request. After a reply, a leader continues with other requests. */
  readonly continuesRequest: boolean;

  constructor(span: Span, continuesRequest: boolean) {
    this.span = span;
    this.continuesRequest = continuesRequest;
  }

  end(error?: unknown): void {
    if (error !== undefined) this.span.setStatus({ code: SpanStatusCode.ERROR });
    this.span.end();
  }
}

/**
 * Traces sampled requests through Raft. The trace context is attached to the command rather than to a step, because
 * the leader may replicate the command much later, in a batch. Spans contain no keys or values.
 */
export class RaftSpans implements Spans {
  readonly #tracer: Tracer;
  readonly #node: string;
  /** The spans that wait for each command or message. */
  readonly #waiting = new WeakMap<object, SpanContext[]>();

  constructor(tracer: Tracer, node: string) {
    this.#tracer = tracer;
    this.#node = node;
  }

  join(part: unknown): void {
    const span = trace.getSpan(context.active());
    // A timer that a request has set keeps the context after the request has ended.
    if (!span?.isRecording() || !isObject(part)) return;
    const own = span.spanContext();
    if (!(own.traceFlags & TraceFlags.SAMPLED)) return;
    this.#waiting.set(part, [...(this.#waiting.get(part) ?? []), own].slice(-MAX_LINKS));
  }

  sending(to: Address, message: Message, step: SpanOfStep | undefined): string | undefined {
    const waiting = new Set([message, ...commandsIn(message)].flatMap((part) => this.#waiting.get(part) ?? []));
    const [first] = waiting;
    if (!first)
      return step instanceof Step && step.continuesRequest ? traceparentOf(step.span.spanContext()) : undefined;
    if (waiting.size === 1) return traceparentOf(first);
    // A span has one parent, so a batch continues the trace of its first request, and links to all.
    const links = Array.from(waiting, (each) => ({ context: each }));
    const attributes = { 'synod.node': this.#node, 'synod.to': to, 'messaging.batch.message_count': waiting.size };
    const options = { kind: SpanKind.PRODUCER, links, attributes };
    const batch = this.#tracer.startSpan(`batch ${message.type}`, options, contextBelow(first));
    batch.end();
    return traceparentOf(batch.spanContext());
  }

  taking(traceparent: string, from: Address, to: Address, message: Message): SpanOfStep | undefined {
    const parent = parseTraceparent(traceparent, nodeOf(from) !== this.#node);
    if (!parent) return undefined;
    const attributes = { 'synod.node': this.#node, 'synod.actor': actorOf(to), 'synod.from': nodeOf(from) };
    const span = this.#tracer.startSpan(message.type, { kind: SpanKind.CONSUMER, attributes }, contextBelow(parent));
    if (!span.isRecording()) return undefined;
    const waiting = [span.spanContext()];
    for (const command of commandsIn(message)) this.#waiting.set(command, waiting);
    return new Step(span, !message.type.endsWith('Reply'));
  }
}
