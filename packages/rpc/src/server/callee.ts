import {
  type CalleeContext,
  type CalleeEmitted,
  type CalleeEvent,
  type Failure,
  windowIsOpen,
} from '@synod/machines/internal/rpc';
import { callee } from '@synod/machines/rpc';
import type { Address } from '@synod/protocol';
import type { EventObject } from 'xstate';
import { HostedRpcMachine } from '../hosted.ts';
import { PEER_ADDRESS, type RpcLink } from '../links/link.ts';
import type { TracedMessage } from '../wire.ts';
import { type ExecutionCallbacks, ProcedureExecution } from './execution.ts';
import type { ServiceState } from './service.ts';

interface CalleeParts {
  readonly service: ServiceState;
  readonly address: Address;
  readonly exporter: string;
  readonly caller: string | undefined;
  /** Reports a change in the number of bytes that the callee retains. */
  readonly kept: (bytes: number) => void;
  /** Called when the callee has discarded its state. */
  readonly ended: () => void;
}

/** The callee's machine for one activity, with the procedure that it runs. */
export class Callee extends HostedRpcMachine<CalleeContext, CalleeEvent, CalleeEmitted> implements ExecutionCallbacks {
  readonly caller: string | undefined;
  /** The recency of this callee's last message, which sets the order of eviction. */
  heard = 0;
  keptBytes = 0;
  readonly #parts: CalleeParts;
  /** Answers use the link of the last message, so they follow a client that has reconnected. */
  #link: RpcLink | undefined;
  #execution: ProcedureExecution | undefined;
  #resultBytes = 0;
  readonly #itemBytes: number[] = [];

  constructor(parts: CalleeParts) {
    const { service, address, exporter } = parts;
    super(service, callee, address, { exporter, silenceMs: service.limits.silenceMs });
    this.caller = parts.caller;
    this.#parts = parts;
  }

  get hasRoom(): boolean {
    return windowIsOpen(this.context);
  }

  get isExecuting(): boolean {
    return this.#execution !== undefined;
  }

  override receive(message: TracedMessage, link: RpcLink): void {
    this.#link = link;
    super.receive(message, link);
  }

  yielded(value: unknown, bytes: number): void {
    this.#itemBytes.push(bytes);
    this.take({ type: 'rpc.yield', value, at: this.#now() });
  }

  returned(value: unknown, bytes: number): void {
    this.#resultBytes = bytes;
    this.takeFirst({ type: 'rpc.return', value, at: this.#now() });
  }

  failed(error: Failure, bytes: number): void {
    this.#resultBytes = bytes;
    this.takeFirst({ type: 'rpc.return', error, at: this.#now() });
  }

  /** Discards the callee's state. This is always safe, because it also invalidates the binding. */
  forget(): void {
    this.take({ type: 'rpc.silence', at: this.#now() });
  }

  protected linkFor({ type, activity }: TracedMessage, cause: EventObject): RpcLink | undefined {
    const isRepeat = (type === 'Result' || type === 'Item') && (cause.type === 'Call' || cause.type === 'Probe');
    return isRepeat && (this.#link?.isCongested || this.#link?.isCarrying?.(activity)) ? undefined : this.#link;
  }

  protected override stamps(): boolean {
    return this.peer !== PEER_ADDRESS;
  }

  protected emitted(event: CalleeEmitted): void {
    if (event.type === 'rpc.execute') {
      this.#resultBytes = 0;
      this.#execution = new ProcedureExecution(this.#parts.service, event.call, this);
      return this.#execution.start(event.call, this.#link?.via === 'shared-memory');
    }
    if (event.type === 'rpc.abort') this.#execution?.abort(event.isLate);
    this.#execution = undefined;
  }

  protected override settled(): void {
    const { result, items, binding } = this.context;
    while (this.#itemBytes.length > items.length) this.#itemBytes.shift();
    const before = this.keptBytes;
    this.keptBytes = this.#itemBytes.reduce((sum, bytes) => sum + bytes, result ? this.#resultBytes : 0);
    if (this.keptBytes !== before) this.#parts.kept(this.keptBytes - before);
    if (binding === null) this.#parts.ended();
    this.#execution?.resume();
  }

  #now(): number {
    return this.#parts.service.clock.now();
  }
}
