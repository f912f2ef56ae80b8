import { type Call, DEADLINE, type Failure } from '@synod/machines/internal/rpc';
import { isSynodError, type Received, SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { CANCELLED, type FailureReason, RpcError, SERVER_CLOSED } from '../errors.ts';
import type { CallContext, StreamSource } from '../interface.ts';
import { type ExportedProcedure, type ServiceState, validateValue } from './service.ts';
import { StreamOverflow, streamItemsOf } from './source.ts';

/** Maximum length of an error message. */
const MAX_TEXT = 1_000;

/** The number of items that a stream sends before yielding to the event loop. */
const ITEMS_A_TURN = 64;

const BUSY = { code: 'SERVER_BUSY', message: 'The server runs too many calls; try again later.' };
const FAILED = { code: 'PROCEDURE_FAILED', message: 'The procedure failed; see the log of the server.' };

/** The callbacks through which an execution reports its results. */
export interface ExecutionCallbacks {
  readonly caller: string | undefined;
  readonly hasRoom: boolean;
  yielded(value: unknown, bytes: number): void;
  returned(value: unknown, bytes: number): void;
  failed(error: Failure, bytes: number): void;
}

/** The error for a result that cannot be sent. Its message is safe to show to the caller. */
class Unsendable extends SynodError {}

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as PromiseLike<unknown> | null | undefined)?.then === 'function';

const failure = ({ code, message }: FailureReason, ran: Failure['ran']): Failure => ({
  code,
  message: message.slice(0, MAX_TEXT).toWellFormed(),
  ran,
});

/** One execution of a procedure (the RPC server stub). It reports no results after `abort`. */
export class ProcedureExecution implements CallContext {
  readonly caller: string | undefined;
  readonly #service: ServiceState;
  readonly #name: string;
  readonly #deadline: number;
  #to: ExecutionCallbacks | undefined;
  /** Created lazily, because an AbortController costs more than a whole call. */
  #controller: AbortController | undefined;
  #resume: (() => void) | undefined;

  constructor(service: ServiceState, { procedure, at, timeoutMs }: Received<Call>, to: ExecutionCallbacks) {
    this.caller = to.caller;
    this.#service = service;
    this.#name = procedure;
    this.#deadline = at + (timeoutMs ?? Number.POSITIVE_INFINITY);
    this.#to = to;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  get timeoutMs(): number {
    return Math.max(0, this.#deadline - this.#service.clock.now());
  }

  /** `isLent`: the bytes of the argument are borrowed from a ring buffer. */
  start(call: Call, isLent: boolean): void {
    const { procedures, marshaller, limits, running, isClosing } = this.#service;
    const procedure = procedures.get(call.procedure);
    if (!procedure || !procedure.stream !== !call.window) {
      const message = `The server has no ${call.window ? 'stream' : 'procedure'} "${call.procedure}"; use the same interface on both sides.`;
      return this.#refuse({ code: 'PROCEDURE_UNKNOWN', message });
    }
    if (isClosing) return this.#refuse(SERVER_CLOSED);
    if (running >= limits.maxRunning) return this.#refuse(BUSY);
    if (call.timeoutMs === 0) return this.#refuse(DEADLINE);
    try {
      const input = validateValue(
        procedure.input,
        isLent && !procedure.borrows ? marshaller.own(call.value) : call.value,
      );
      if (input.issues) {
        const message = `Invalid argument of ${this.#name}: ${describeIssues(input.issues)}.`;
        return this.#refuse({ code: 'ARGUMENT_INVALID', message });
      }
      const answer = procedure.run(input.value, this);
      if (procedure.stream || isThenable(answer)) void this.#await(procedure, answer);
      else this.#return(procedure, answer);
    } catch (error) {
      this.#fail(procedure, error);
    }
  }

  abort(isLate: boolean): void {
    const { code, message } = isLate ? DEADLINE : CANCELLED;
    this.#to = undefined;
    this.#controller ??= new AbortController();
    this.#controller.abort(new RpcError(code, message));
    this.resume();
  }

  /** Wakes a stream that is waiting for the caller to acknowledge items. */
  resume(): void {
    this.#resume?.();
  }

  async #await(procedure: ExportedProcedure, promised: unknown): Promise<void> {
    this.#service.running++;
    try {
      let answer: unknown;
      try {
        answer = await promised;
        if (procedure.stream && this.#to) await this.#stream(procedure, answer as StreamSource<unknown>);
      } finally {
        this.#service.running--;
      }
      if (procedure.stream) this.#to?.returned(undefined, 0);
      else this.#return(procedure, answer);
    } catch (error) {
      this.#fail(procedure, error);
    }
  }

  async #stream(procedure: ExportedProcedure, source: StreamSource<unknown>): Promise<void> {
    const { marshaller, clock } = this.#service;
    const prepare = (item: unknown) => [this.#prepare(procedure, item), marshaller.size] as const;
    let count = 0;
    for await (const [value, bytes] of streamItemsOf(source, prepare, this.signal)) {
      this.#to?.yielded(value, bytes);
      if (++count % ITEMS_A_TURN === 0) await new Promise<void>((resolve) => clock.defer(resolve));
      while (this.#to && !this.#to.hasRoom)
        await new Promise<void>((resolve) => {
          this.#resume = resolve;
        });
      if (!this.#to) return;
    }
  }

  #return(procedure: ExportedProcedure, answer: unknown): void {
    this.#to?.returned(this.#prepare(procedure, answer), this.#service.marshaller.size);
  }

  #prepare(procedure: ExportedProcedure, answer: unknown): unknown {
    const output = validateValue(procedure.stream ?? procedure.output, answer);
    if (!output.issues) return this.#capture(output.value);
    throw new SynodError('RESULT_INVALID', `Invalid result of ${this.#name}: ${describeIssues(output.issues)}.`);
  }

  #capture(value: unknown): unknown {
    const { marshaller, limits } = this.#service;
    try {
      return marshaller.capture(value, 'the result', limits.maxValueBytes);
    } catch (error) {
      throw isSynodError(error) ? new Unsendable(error.code, error.message) : error;
    }
  }

  #refuse(reason: FailureReason): void {
    this.#to?.failed(failure(reason, 'no'), 0);
  }

  /** Callers see the errors that the interface declares. Any other may hold secrets, and goes to the log. */
  #fail(procedure: ExportedProcedure, error: unknown): void {
    const to = this.#to;
    if (!to) return;
    if (error instanceof Unsendable || error instanceof StreamOverflow) to.failed(failure(error, 'yes'), 0);
    else if (isSynodError(error) && procedure.errors?.includes(error.code)) {
      try {
        const details = this.#capture({ ...error.details }) as Failure['details'];
        return to.failed({ ...failure(error, 'yes'), details }, this.#service.marshaller.size);
      } catch (cause) {
        return this.#fail(procedure, cause);
      }
    } else to.failed(failure(FAILED, 'yes'), 0);
    // Defer `onError`, so that an exception from it cannot interrupt the machine's step.
    queueMicrotask(() => this.#service.onError(error, this.#name));
  }
}
