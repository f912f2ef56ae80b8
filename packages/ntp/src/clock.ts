import { setTimeout } from 'node:timers/promises';
import type { ClockStepped, Request, Response } from '@synod/machines/internal/ntp';
import { errorBound, read } from '@synod/machines/ntp';
import { type Address, SynodError } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { type Clock, systemClock } from '@synod/runtime';
import { ClientSocket } from './client-socket.ts';
import { packetToResponse, responseToPacket } from './convert.ts';
import { NtpMachineHost } from './machine-host.ts';
import {
  type ClockOptions,
  type NtpSettings,
  parseClockOptions,
  parseServerAddress,
  type ServerAddress,
} from './options.ts';
import type { Packet } from './packet.ts';
import { refidOfCode, refidOfServer } from './refid.ts';
import { ServerSocket } from './server-socket.ts';
import { describeServerProblems, type ServerStatus, serverStatuses } from './status.ts';
import { preciseWallTime } from './wall-time.ts';

/** A clock that follows NTP servers. The computer's clock stays as it is. */
export interface DisciplinedClock {
  /** The time in milliseconds since 1970, with fractions. It goes back only when the clock is set: see `onStep`. */
  now(): number;
  /**
   * The maximum error of `now()`, in milliseconds. It is 0 without servers, because the computer's time then counts
   * as correct.
   */
  readonly errorMs: number;
  /** The frequency correction of the computer's clock, in parts per million. Save it for the next start. */
  readonly frequencyPpm: number;
  readonly servers: readonly ServerStatus[];
  /** The address on which the clock serves NTP, if it does. */
  readonly address: ServerAddress | undefined;
  /** Stops polling and serving. `now()` keeps working. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** The stratum of a clock without servers. It is high, so that clients prefer synchronised servers. */
const OWN_STRATUM = 10;
/** For how long the first requests wait for names to be looked up. */
const LOOKUP_MS = 1_000;

const CLIENT: Address = 'ntp@client';
const addressOf = (index: number): Address => `ntp@s${index + 1}`;

class NtpClock implements DisciplinedClock {
  readonly #names: readonly string[];
  readonly #clock: Clock;
  readonly #clients: readonly ClientSocket[];
  readonly #machine: NtpMachineHost;
  #server: ServerSocket | undefined;
  /** The machine's response to the latest request. */
  #answer: Response | undefined;
  #closed: Promise<void> | undefined;
  /** Called when the clock is set. */
  onSet = () => {};

  constructor(settings: NtpSettings, clients: readonly ClientSocket[]) {
    const { servers, pollMs, minServers, frequencyPpm, onStep, clock = systemClock } = settings;
    this.#names = servers;
    this.#clock = clock;
    this.#clients = clients;
    for (const [index, client] of clients.entries())
      client.onResponse = (packet, t1) => this.#hear(addressOf(index), client, packet, t1);
    const input = {
      ...{ servers: servers.map((_, index) => addressOf(index)), pollMs, stratum: OWN_STRATUM },
      time: preciseWallTime(clock) - clock.now(),
      ...(minServers !== undefined && { minServers }),
      ...(frequencyPpm !== undefined && { frequency: frequencyPpm / 1e6 }),
    };
    this.#machine = new NtpMachineHost(clock, input, {
      send: (to, message) => this.#send(to, message as Request | Response),
      emit: (event) => {
        this.onSet();
        onStep?.((event as ClockStepped).offset);
      },
    });
  }

  now(): number {
    return read(this.#machine.context.clock, this.#clock.now());
  }

  get errorMs(): number {
    return errorBound(this.#machine.context, this.#clock.now());
  }

  get frequencyPpm(): number {
    return this.#machine.context.clock.frequency * 1e6;
  }

  get servers(): readonly ServerStatus[] {
    return serverStatuses(this.#machine.context, this.#clock.now(), this.#names).map((status, index) => {
      const fault = this.#clients[index]?.fault;
      return fault ? { ...status, problem: `sends invalid packets (${fault})` } : status;
    });
  }

  get address(): ServerAddress | undefined {
    return this.#server?.place;
  }

  async serve(place: ServerAddress): Promise<void> {
    this.#server = await ServerSocket.open(place, (request) => this.#respond(request));
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#machine.stop();
    for (const client of this.#clients) client.close();
    await this.#server?.close();
  }

  #send(to: Address, message: Request | Response): void {
    if (message.type === 'Response') this.#answer = message;
    else this.#clients.find((_, index) => addressOf(index) === to)?.request(message.transmit);
  }

  #hear(from: Address, { localHost }: ClientSocket, packet: Packet, t1: number): void {
    const at = this.#clock.now();
    const own = localHost && this.address && refidOfServer(localHost, this.address.port);
    this.#machine.take(
      toReceivedEvent(packetToResponse(packet, t1, this.#machine.context, own || undefined), from, at),
      at,
    );
  }

  #respond(request: Packet): Packet | undefined {
    const receive = this.now();
    const at = this.#clock.now();
    this.#machine.take(toReceivedEvent({ type: 'Request', transmit: 0 }, CLIENT, at), at);
    const { clock, system } = this.#machine.context;
    const followed = this.#clients.find((_, index) => addressOf(index) === system.refid);
    const refid = followed?.refid ?? refidOfCode(system.refid);
    const reference = read(clock, system.at);
    return this.#answer && responseToPacket(this.#answer, request, { reference, receive, transmit: this.now() }, refid);
  }
}

const OPTIONS = 'servers serve trustedNetwork minServers pollMs timeoutMs frequencyPpm onStep clock';

/**
 * Starts a clock, and waits until a first time is known, which takes about six seconds. It checks packets as in figure
 * 22 of RFC 5905, except for authentication.
 * @throws SynodError `NTP_OPTIONS_INVALID`, `NTP_NO_TIME`, `PORT_UNPROTECTED`, `PORT_IN_USE`, `PORT_FORBIDDEN` or
 * `LISTEN_FAILED`.
 */
export async function disciplinedClock(options: ClockOptions): Promise<DisciplinedClock> {
  checkNodeOptions('disciplinedClock', options, OPTIONS, { within: { serve: 'host port' } });
  const settings = parseClockOptions(options);
  const clients = settings.servers.map((server) => new ClientSocket(parseServerAddress(server)));
  const connected = Promise.all(clients.map((client) => client.connect()));
  await Promise.race([connected, setTimeout(LOOKUP_MS, undefined, { ref: false })]);
  const clock = new NtpClock(settings, clients);
  try {
    if (settings.serve) await clock.serve(settings.serve);
    if (clients.length > 0) await firstTime(clock, settings.timeoutMs);
    return clock;
  } catch (error) {
    await clock.close();
    throw error;
  }
}

async function firstTime(clock: NtpClock, timeoutMs: number): Promise<void> {
  const isSet = new Promise<true>((resolve) => {
    clock.onSet = () => resolve(true);
  });
  const ended = new AbortController();
  const isLate = setTimeout(timeoutMs, false as const, { signal: ended.signal });
  const inTime = await Promise.race([isSet, isLate]);
  if (inTime) return ended.abort();
  throw new SynodError(
    'NTP_NO_TIME',
    `No time within ${timeoutMs} ms: ${describeServerProblems(clock.servers)}. Check the servers, and that UDP packets pass to their ports.`,
    { details: { servers: clock.servers } },
  );
}
