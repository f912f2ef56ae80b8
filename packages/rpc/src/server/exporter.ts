import { address, SynodError } from '@synod/protocol';
import { type Clock, systemClock, Tracer } from '@synod/runtime/internal/wire';
import { resolveLimits, SERVER_CLOSED } from '../errors.ts';
import type { Interface } from '../interface.ts';
import type { LinkEndpoint } from '../links/link.ts';
import { Marshaller, type MarshallingStats } from '../marshaller.ts';
import {
  MAX_RPC_VALUE_BYTES,
  type RefusedFrame,
  RPC_WIRE_VERSION,
  type RpcHello,
  type RpcWelcome,
  randomName,
  refusalFrame,
} from '../wire.ts';
import { Callee } from './callee.ts';
import { DEFAULT_SERVER_LIMITS, exportedProcedures, type ServerLimits, type ServiceState } from './service.ts';

export interface CalleeTableOptions extends Partial<ServerLimits> {
  /** Receives the errors that a procedure throws, unless its interface declares the code. Default: the console. */
  readonly onError?: (error: unknown, procedure: string) => void;
  /** Default: the process's monotonic clock. */
  readonly clock?: Clock;
}

export interface ServerStats extends MarshallingStats {
  readonly running: number;
  readonly activities: number;
  readonly keptBytes: number;
}

/** When a limit is reached, callees are evicted down to this fraction of it, so that they rarely need sorting. */
const CLEARED = 0.9;

/** How often `close` checks whether the procedures have ended. */
const LOOK_MS = 10;

/** A server's table of callees, with one for each recently active caller. */
export class CalleeTable implements ServiceState {
  readonly name: string;
  readonly node: string;
  readonly clock: Clock;
  readonly tracer: Tracer;
  readonly marshaller = new Marshaller();
  readonly procedures: ServiceState['procedures'];
  readonly limits: ServerLimits;
  readonly onError: ServiceState['onError'];
  /** Functions that close the server's listeners and connections. */
  readonly closers = new Set<() => unknown>();
  isClosing = false;
  running = 0;
  /** A unique id for this start of the server, so that bindings need no disk. */
  readonly #life = randomName(8);
  readonly #callees = new Set<Callee>();
  /** The callees by client and activity. */
  readonly #clients = new Map<string, Map<string, Callee>>();
  #made = 0;
  #heard = 0;
  #keptBytes = 0;
  #closed: Promise<void> | undefined;

  constructor(declared: Interface, implementation: object, options: CalleeTableOptions) {
    this.name = declared.name;
    this.node = `${declared.name}-${this.#life.slice(0, 6)}`;
    this.procedures = exportedProcedures(declared, implementation);
    this.limits = resolveLimits(DEFAULT_SERVER_LIMITS, options);
    if (this.limits.maxValueBytes > MAX_RPC_VALUE_BYTES)
      throw new SynodError('OPTION_INVALID', 'The option maxValueBytes is above 256 MiB; send such values in parts.');
    this.clock = options.clock ?? systemClock;
    // biome-ignore lint/suspicious/noConsole: nobody else learns of this error
    this.onError = options.onError ?? ((error, procedure) => console.error(`${this.name}.${procedure} failed:`, error));
    this.tracer = new Tracer(this.node, this.clock, 1, () => [...this.#callees].map((each) => each.present()));
  }

  get stats(): ServerStats {
    const { running, marshaller } = this;
    return { running, activities: this.#callees.size, keptBytes: this.#keptBytes, ...marshaller.stats };
  }

  answer(hello: RpcHello): RpcWelcome | RefusedFrame {
    if (this.isClosing) return refusalFrame(SERVER_CLOSED);
    if (hello.version !== RPC_WIRE_VERSION)
      return refusalFrame({
        code: 'FRAME_VERSION',
        message: `The server speaks version ${RPC_WIRE_VERSION}; use the same one.`,
      });
    if (hello.interface !== this.name)
      return refusalFrame({
        code: 'INTERFACE_UNKNOWN',
        message: `This server exports "${this.name}"; check the address.`,
      });
    return { type: 'Welcome', silenceMs: this.limits.silenceMs, maxValueBytes: this.limits.maxValueBytes };
  }

  /**
   * Creates the link endpoint for one client.
   * Only a connection with the same `client` and `caller` reaches its activities.
   */
  endFor(client = randomName(16), caller?: string): LinkEndpoint {
    const scope = JSON.stringify([client, caller]);
    return {
      marshaller: this.marshaller,
      receive: (message, link) => {
        const { activity } = message;
        const callee = this.#clients.get(scope)?.get(activity) ?? this.#add(scope, activity, caller);
        callee.heard = ++this.#heard;
        callee.receive(message, link);
        if (this.#callees.size > this.limits.maxActivities)
          this.#forget(() => this.#callees.size > Math.ceil(CLEARED * this.limits.maxActivities));
      },
    };
  }

  close(): Promise<void> {
    this.isClosing = true;
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    // Yield first, so that a procedure that called `close` can return its result.
    await undefined;
    const until = this.clock.now() + this.limits.drainMs;
    while (this.running > 0 && this.clock.now() < until)
      await new Promise<void>((resolve) => this.clock.setTimer(resolve, LOOK_MS));
    await Promise.all([...this.closers].map((close) => close()));
    this.#forget(() => true);
    this.tracer.complete();
  }

  #add(scope: string, activity: string, caller: string | undefined): Callee {
    const ofClient = this.#clients.get(scope) ?? new Map<string, Callee>();
    const number = ++this.#made;
    const callee: Callee = new Callee({
      service: this,
      address: address(`callee-${number}`, this.node),
      exporter: `${this.#life}${number.toString(36)}`,
      caller,
      kept: (bytes) => this.#kept(bytes),
      ended: () => {
        if (!this.#callees.delete(callee)) return;
        callee.stop();
        ofClient.delete(activity);
        if (ofClient.size === 0) this.#clients.delete(scope);
      },
    });
    this.#callees.add(callee);
    this.#clients.set(scope, ofClient.set(activity, callee));
    return callee;
  }

  #kept(bytes: number): void {
    const { maxKeptBytes } = this.limits;
    this.#keptBytes += bytes;
    if (bytes > 0 && this.#keptBytes > maxKeptBytes)
      this.#forget(({ keptBytes }) => keptBytes > 0 && this.#keptBytes > CLEARED * maxKeptBytes);
  }

  /** Evicts the callees that the predicate selects: the longest idle first, executing ones last. */
  #forget(isWanted: (callee: Callee) => boolean): void {
    const order = (a: Callee, b: Callee) => Number(a.isExecuting) - Number(b.isExecuting) || a.heard - b.heard;
    for (const callee of [...this.#callees].sort(order)) if (isWanted(callee)) callee.forget();
  }
}
