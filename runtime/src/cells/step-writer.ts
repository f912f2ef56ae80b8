import { type Address, actorOf } from '@synod/protocol';
import { type ActorOutput, isSentBeforeDurable } from '@synod/protocol/internal/host';
import { durableRecord } from '@synod/protocol/internal/trace';
import type { CellHost } from '../host.ts';
import type { SpanOfStep } from '../instruments.ts';
import type { ArrivedMessage } from '../mailbox.ts';
import { Outbox } from '../outbox.ts';
import type { ActorStreams } from '../snapshots.ts';
import type { CellRecord, CellStep } from './types.ts';

/** Stores the steps of one actor, then sends their messages and emits their events. */
export class StepWriter {
  readonly #host: CellHost;
  readonly #address: Address;
  readonly #name: string;
  readonly #subscribers: ActorStreams;
  readonly #onFailure: (error: unknown) => void;
  #outbox: Outbox | undefined;
  /** The OpenTelemetry span of the step that is being taken. */
  #span: SpanOfStep | undefined;

  constructor(host: CellHost, address: Address, subscribers: ActorStreams, onFailure: (error: unknown) => void) {
    this.#host = host;
    this.#address = address;
    this.#name = actorOf(address);
    this.#subscribers = subscribers;
    this.#onFailure = onFailure;
  }

  get outbox(): Outbox {
    this.#outbox ??= new Outbox(this.#onFailure);
    return this.#outbox;
  }

  /** The messages that wait for the disk. */
  get unsent(): CellRecord['unsent'] {
    return this.outbox.outputs.filter((output) => output.kind === 'send').filter(({ early }) => !early);
  }

  beginSpan(traceparent: string, { from, to, message }: ArrivedMessage): void {
    this.#span = this.#host.instruments.spans?.taking(traceparent, from, to, message);
  }

  takeSpan(): SpanOfStep | undefined {
    const span = this.#span;
    this.#span = undefined;
    return span;
  }

  /** Ends the span of a failed step. */
  endSpan(error: unknown): void {
    this.takeSpan()?.end(error);
  }

  /** Sends a step's early messages, makes the step durable, then sends its other outputs. */
  write({ outputs, changes, stored, lost }: CellStep): void {
    const { storage, instruments, tracer } = this.#host;
    const span = this.takeSpan();
    for (const output of outputs) if (isSentBeforeDurable(output)) this.output(output, span);
    if (!changes && !stored && !this.#outbox?.length) return this.#release(outputs, span);
    const written = changes && storage.write(this.#name, changes);
    if (written) instruments.writing?.(written);
    const release = () => {
      if (changes && tracer.watched) tracer.record(durableRecord(this.#address, changes));
      if (stored) stored((isKept = true) => this.#release(isKept ? outputs : [], span));
      else this.#release(outputs, span);
    };
    // `stored` may take the next step, so it must not run within this one.
    this.outbox.push(release, written ?? (stored && Promise.resolve()), outputs, lost);
  }

  /** Discards the pending outputs. */
  abandon(error: unknown): void {
    this.#outbox?.close(error);
    this.#outbox = undefined;
  }

  #release(outputs: readonly ActorOutput[], span: SpanOfStep | undefined): void {
    for (const output of outputs) if (!isSentBeforeDurable(output)) this.output(output, span);
    span?.end();
  }

  output(output: ActorOutput, span: SpanOfStep | undefined): void {
    if (output.kind === 'send') return this.#host.send(this.#address, output.to, output.message, span);
    this.#host.tracer.record({ type: 'emit', actor: this.#address, event: output.event });
    this.#subscribers.emit(output.event);
  }
}
