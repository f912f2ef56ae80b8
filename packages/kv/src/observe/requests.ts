import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { context, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode, type Tracer, trace } from '@opentelemetry/api';
import type { DurationHistogram } from '@synod/replicated/internal/observe';

/** All values of the label `operation`. Nothing that a client writes becomes a label. */
const OPERATIONS = [
  'get',
  'put',
  'delete',
  'list',
  'transact',
  'lease',
  'watch',
  'session',
  'backup',
  'admin',
  'other',
] as const;
type Operation = (typeof OPERATIONS)[number];

/** All values of the label `outcome`. */
const OUTCOMES = [
  'ok',
  'not_found',
  'conflict',
  'invalid',
  'denied',
  'unavailable',
  'timeout',
  'no_space',
  'error',
  'aborted',
] as const;
type Outcome = (typeof OUTCOMES)[number];

const BY_METHOD = new Map<unknown, Operation>([
  ['GET', 'get'],
  ['HEAD', 'get'],
  ['PUT', 'put'],
  ['DELETE', 'delete'],
]);

const BY_RESOURCE = new Map<unknown, Operation>([
  ['keys', 'list'],
  ['transactions', 'transact'],
  ['leases', 'lease'],
  ['watch', 'watch'],
  ['sessions', 'session'],
  ['backup', 'backup'],
  ['status', 'admin'],
  ['members', 'admin'],
  ['shards', 'admin'],
  ['comparisons', 'admin'],
]);

function operationOf({ url = '', method }: IncomingMessage): Operation {
  if (url.startsWith('/v1/kv/')) return BY_METHOD.get(method) ?? 'other';
  return BY_RESOURCE.get(/^\/v1\/([a-z]+)/.exec(url)?.[1]) ?? 'other';
}

const BY_STATUS = new Map<number, Outcome>([
  [401, 'denied'],
  [403, 'denied'],
  [404, 'not_found'],
  [409, 'conflict'],
  [412, 'conflict'],
  [421, 'denied'],
  [503, 'unavailable'],
  [504, 'timeout'],
  [507, 'no_space'],
]);

function outcomeOf({ headersSent, statusCode }: ServerResponse): Outcome {
  if (!headersSent) return 'aborted';
  if (statusCode < 400) return 'ok';
  return BY_STATUS.get(statusCode) ?? (statusCode < 500 ? 'invalid' : 'error');
}

interface Tally {
  readonly operation: Operation;
  open: number;
  readonly outcomes: Record<Outcome, number>;
}

/** Starts every outcome at 0, because Prometheus' `rate` misses the first increment of a new series. */
const newTally = (operation: Operation): Tally => ({
  operation,
  open: 0,
  outcomes: Object.fromEntries(OUTCOMES.map((outcome) => [outcome, 0])) as Tally['outcomes'],
});

/** Counts and times the requests of a server, and gives each a span if there is a tracer. */
export class RequestMetrics {
  readonly #tallies = new Map(OPERATIONS.map((operation) => [operation, newTally(operation)]));
  readonly #durations: DurationHistogram;
  readonly #tracer: Tracer | undefined;
  readonly #node: string;

  constructor(node: string, durations: DurationHistogram, tracer: Tracer | undefined) {
    this.#node = node;
    this.#durations = durations;
    this.#tracer = tracer;
  }

  get tallies(): Tally[] {
    return [...this.#tallies.values()];
  }

  serve(listener: RequestListener, request: IncomingMessage, response: ServerResponse): void {
    const operation = operationOf(request);
    const tally = this.#tallies.get(operation) as Tally;
    const began = performance.now();
    tally.open++;
    response.on('close', () => {
      tally.open--;
      tally.outcomes[outcomeOf(response)]++;
      if (operation !== 'watch') this.#durations.observe(performance.now() - began, operation);
    });
    if (!this.#tracer) return void listener(request, response);
    const caller = propagation.extract(ROOT_CONTEXT, request.headers);
    const attributes = { 'synod.node': this.#node, 'http.request.method': request.method };
    const span = this.#tracer.startSpan(operation, { kind: SpanKind.SERVER, attributes }, caller);
    response.on('close', () => {
      span.setAttribute('synod.outcome', outcomeOf(response));
      if (response.headersSent) span.setAttribute('http.response.status_code', response.statusCode);
      if (response.statusCode >= 500) span.setStatus({ code: SpanStatusCode.ERROR });
      span.end();
    });
    context.with(trace.setSpan(caller, span), listener, undefined, request, response);
  }
}
