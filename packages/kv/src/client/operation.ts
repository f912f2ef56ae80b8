import { isSynodError, type SynodError } from '@synod/protocol';
import { engineFor } from '@synod/statechart';
import type { EventObject } from 'xstate';
import { endpointUnreachableError, failureKindOf } from './errors.ts';
import { type AttemptReport, type FailoverEmitted, failoverMachine } from './failover.ts';

/** One try of an operation at one endpoint. */
export interface EndpointAttempt {
  readonly endpoint: string;
  /** Aborted when the try fails, times out or is stopped. */
  readonly signal: AbortSignal;
  /** Whether the request needs a new sequence number. */
  readonly isNew: boolean;
  /** Reports activity on a stream, and sets its next idle timeout. */
  heard(idleMs: number): void;
}

/** A request, a watch or a keep-alive. */
export interface FailoverOperation {
  readonly timeoutMs: number;
  /** Only a watch has it: its timeout after it has lost a connection. */
  readonly reconnectMs?: number;
  /** A result with `ttlMs` means that a lease was renewed. The attempt is repeated before the lease expires. */
  attempt(attempt: EndpointAttempt): Promise<{ readonly body: unknown; readonly ttlMs?: number }>;
  succeeded?(body: unknown): void;
  /** `unsettled`: a failed try may have taken effect. */
  gaveUp(error: SynodError, unsettled: boolean): void;
  leaseLost?(cause: SynodError | undefined): void;
}

interface Targets {
  readonly urls: readonly string[];
  readonly first: string;
  readonly tryTimeoutMs: number;
  readonly onFailure: (endpoint: string) => void;
}

/** Runs the failover machine for an operation, with real timers. Returns the function that stops it. */
export function runOperation(
  operation: FailoverOperation,
  { urls, first, tryTimeoutMs, onFailure }: Targets,
): () => void {
  const { timeoutMs, reconnectMs = null } = operation;
  const engine = engineFor(failoverMachine);
  let { snapshot } = engine.initial({
    endpoints: urls.length,
    endpoint: urls.indexOf(first),
    reconnectMs,
    timeoutMs,
    tryTimeoutMs,
  });
  // Each state has at most one timer.
  let timer: ReturnType<typeof setTimeout> | undefined;
  let connection: AbortController | undefined;
  let endpoint = first;
  let body: unknown;
  let error: SynodError | undefined;

  const take = (event: AttemptReport | EventObject) => {
    const step = engine.step(snapshot, Object.assign({ at: performance.now() }, event) as never);
    snapshot = step.snapshot;
    for (const effect of step.effects) {
      if (effect.kind === 'cancelTimer') clearTimeout(timer);
      if (effect.kind === 'setTimer') timer = setTimeout(take, effect.delayMs, effect.event);
    }
    // This comes last, because it may take the next step or stop the operation.
    for (const effect of step.effects) if (effect.kind === 'emit') perform(effect.event as FailoverEmitted);
  };
  const disconnect = () => {
    connection?.abort();
    connection = undefined;
  };
  const fail = (cause?: unknown) => {
    disconnect();
    error = isSynodError(cause) ? cause : endpointUnreachableError(endpoint, cause);
    const kind = failureKindOf(error);
    if (kind !== 'refused') onFailure(endpoint);
    take({ type: 'failed', kind, definite: error.definite });
  };
  const attempt = (isNew: boolean) => {
    connection = new AbortController();
    const { signal } = connection;
    const heard = (idleMs: number) => void (signal.aborted || take({ type: 'heard', idleMs }));
    operation.attempt({ endpoint, signal, isNew, heard }).then(
      (answer) => {
        if (signal.aborted) return;
        [body, error, connection] = [answer.body, undefined, undefined];
        take(answer.ttlMs === undefined ? { type: 'answered' } : { type: 'renewed', ttlMs: answer.ttlMs });
      },
      (cause: unknown) => signal.aborted || fail(cause),
    );
  };
  const perform = (event: FailoverEmitted) => {
    if (event.type === 'timedOut') return fail();
    if (event.type === 'succeeded') return operation.succeeded?.(body);
    if (event.type === 'leaseLost') return operation.leaseLost?.(error);
    if (event.type === 'gaveUp') return operation.gaveUp(error as SynodError, event.unsettled);
    endpoint = urls[event.endpoint] as string;
    attempt(event.isNew);
  };

  take({ type: 'start' });
  return () => {
    clearTimeout(timer);
    disconnect();
  };
}
