import { type Address, actorOf, isEarly, madeDurable, type Output } from '@synod/protocol';
import type { Host } from '../host.ts';
import type { SpanOfStep } from '../instruments.ts';
import type { Arrived } from '../mailbox.ts';
import { Outbox } from '../outbox.ts';
import type { Snapshots } from '../snapshots.ts';
import type { CellRecord, CellStep } from './types.ts';

/** Stores the steps of one actor, and lets their messages and emitted events out after that. */
export class StepWriter {
  readonly #host: Host;
  readonly #address: Address;
  readonly #subscribers: Snapshots;
  readonly #onFailure: (error: unknown) => void;
  #outbox: Outbox | undefined;
  /** The OpenTelemetry span of the step that is being taken. */
  #span: SpanOfStep | undefined;

  constructor(host: Host, address: Address, subscribers: Snapshots, onFailure: (error: unknown) => void) {
    this.#host = host;
    this.#address = address;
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

  beginSpan(traceparent: string, { from, to, message }: Arrived): void {
    this.#span = this.#host.instruments.spans?.taking(traceparent, from, to, message);
  }

  /** The step has failed. */
  endSpan(error: unknown): void {
    this.#span?.end(error);
    this.#span = undefined;
  }

  /** Lets the early messages of a step out, makes it durable, and lets its other outputs out after that. */
  write({ outputs, changes, stored, lost }: CellStep): void {
    const { storage, instruments, tracer } = this.#host;
    const span = this.#span;
    this.#span = undefined;
    for (const output of outputs) if (isEarly(output)) this.#output(output, span);
    if (!changes && !stored && !this.#outbox?.length) return this.#release(outputs, span);
    const written = changes && storage.write(actorOf(this.#address), changes);
    if (written) instruments.writing?.(written);
    const release = () => {
      if (changes && tracer.watched) tracer.record(madeDurable(this.#address, changes));
      if (stored) stored((isKept = true) => this.#release(isKept ? outputs : [], span));
      else this.#release(outputs, span);
    };
    // `stored` may take the next step, so it must not run within this one.
    this.outbox.push(release, written ?? (stored && Promise.resolve()), outputs, lost);
  }

  /** Forgets the outputs that wait. */
  abandon(error: unknown): void {
    this.#outbox?.close(error);
    this.#outbox = undefined;
  }

  #release(outputs: readonly Output[], span: SpanOfStep | undefined): void {
    for (const output of outputs) if (!isEarly(output)) this.#output(output, span);
    span?.end();
  }

  #output(output: Output, span: SpanOfStep | undefined): void {
    if (output.kind === 'send') return this.#host.send(this.#address, output.to, output.message, span);
    this.#host.tracer.record({ type: 'emit', actor: this.#address, event: output.event });
    this.#subscribers.emit(output.event);
  }
}
