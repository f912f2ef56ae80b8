import {
  type Context,
  isSpanContextValid,
  ROOT_CONTEXT,
  type SpanContext,
  TraceFlags,
  type Tracer,
  trace,
} from '@opentelemetry/api';

type WarningLog = (entry: { level: 'warning'; code: 'OTEL_INCOMPATIBLE'; text: string }) => void;

/** The global through which all copies of `@opentelemetry/api` 1.x share the SDK. */
const REGISTRY = Symbol.for('opentelemetry.js.api.1');

/** Returns the registered SDK's tracer, or undefined. Logs a warning if an SDK is registered but yields no spans. */
export function sdkTracer(version?: string, log?: WarningLog): Tracer | undefined {
  const tracer = trace.getTracer('synod', version);
  // Only an SDK gives a span valid ids. The probe never ends, so it is not exported.
  if (isSpanContextValid(tracer.startSpan('probe', {}, ROOT_CONTEXT).spanContext())) return tracer;
  const registered: { readonly version?: string; readonly trace?: unknown } | undefined = Reflect.get(
    globalThis,
    REGISTRY,
  );
  if (registered?.trace) {
    const text = `An OpenTelemetry SDK is registered with @opentelemetry/api ${registered.version}, but gives Synod no spans. Synod's copy of that package must not be newer than the SDK's; compare them with "npm ls @opentelemetry/api".`;
    log?.({ level: 'warning', code: 'OTEL_INCOMPATIBLE', text });
  }
  return undefined;
}

// The SDK's propagator is not used: nodes must understand each other whatever the operator chose for HTTP.
const TRACEPARENT = /^00-([\da-f]{32})-([\da-f]{16})-01$/;

/** Formats a sampled span as a `traceparent` of W3C Trace Context. */
export const traceparentOf = ({ traceId, spanId }: SpanContext): string => `00-${traceId}-${spanId}-01`;

/** Returns undefined unless the text names a sampled span. */
export function parseTraceparent(traceparent: string, isRemote: boolean): SpanContext | undefined {
  const [, traceId, spanId] = TRACEPARENT.exec(traceparent) ?? [];
  return traceId && spanId ? { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote } : undefined;
}

/** The context in which new spans are children of `parent`. */
export const contextBelow = (parent: SpanContext): Context => trace.setSpanContext(ROOT_CONTEXT, parent);
