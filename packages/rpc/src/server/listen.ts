import { SynodError } from '@synod/protocol';
import { Heartbeat, type Socket, systemClock } from '@synod/runtime/internal/wire';
import { advertisedHost, isLoopback, Listener, readOptions } from '@synod/runtime/internal/wire/node';
import { type FailureReason, resolveLimits } from '../errors.ts';
import type { LinkEndpoint, RpcLink } from '../links/link.ts';
import { acceptLocalLink } from '../links/local.ts';
import { SocketLink } from '../links/socket.ts';
import {
  FRAME_OVERHEAD,
  malformedFrameError,
  type RpcHello,
  randomName,
  refusalFrame,
  TO_SERVER_SCHEMAS,
  type TracedMessage,
} from '../wire.ts';
import type { CalleeTable } from './exporter.ts';
import type { ListenOptions } from './options.ts';

/** Maximum number of connections that have not sent Hello yet. A further one replaces the oldest. */
const MAX_PENDING_HANDSHAKES = 128;
const HANDSHAKE_MS = 5_000;

const WRONG_TOKEN = { code: 'TOKEN_REFUSED', message: 'The server does not know this token; pass the right token.' };
const FULL = { code: 'SERVER_BUSY', message: 'The server cannot take a connection now; try again later.' };

/** The state shared by the connections of a listener. */
interface ListenerState {
  readonly exporter: CalleeTable;
  readonly strangers: Set<Socket>;
  readonly admitted: Set<RpcLink>;
  readonly maxConnections: number;
  identify(token: string | undefined): Promise<{ readonly caller?: string } | undefined>;
}

/** Accepts calls over WebSockets. */
export async function listen(exporter: CalleeTable, options: ListenOptions) {
  const { host = '127.0.0.1', port = 0, tls, allowedOrigins = [], tokens: named } = options;
  if (named && options.token !== undefined) throw new SynodError('TOKEN_INVALID', 'Pass token or tokens, not both.');
  if (options.token === false && (!isLoopback(host) || allowedOrigins.length > 0))
    throw new SynodError('TOKEN_INVALID', 'A server that other machines or web pages reach needs a token; pass one.');
  const token = named || options.token === false ? undefined : (options.token ?? randomName(24));
  const tokens = token === undefined ? named : { [token]: 'anybody' };
  const { maxConnections } = resolveLimits({ maxConnections: 1_024 }, options);
  const settings = readOptions({
    ...{ cluster: exporter.name, path: '/', listen: { host, port }, allowedOrigins },
    ...{ maxPeers: maxConnections, maxPendingHandshakes: MAX_PENDING_HANDSHAKES, handshakeMs: HANDSHAKE_MS },
    maxFrameBytes: exporter.limits.maxValueBytes + FRAME_OVERHEAD,
    ...(tokens && { tokens }),
    ...(tls && { tls: { server: tls } }),
  });
  const identify: ListenerState['identify'] = async (given) => {
    if (!tokens) return {};
    const caller = given && (await settings.admission.nodeOf?.(given));
    if (typeof caller !== 'string' || caller === '') return undefined;
    return named ? { caller } : {};
  };
  const door: ListenerState = { exporter, strangers: new Set(), admitted: new Set(), maxConnections, identify };
  const listener = new Listener(settings, (socket) => accept(door, socket));
  const bound = await listener.start((error) => exporter.onError(error, 'listen'));
  exporter.closers.add(async () => {
    for (const socket of door.strangers) socket.terminate();
    for (const link of door.admitted) link.close();
    const timer = systemClock.setTimer(() => void listener.destroy(), exporter.limits.drainMs);
    await listener.close();
    timer.cancel();
  });
  return { url: `${tls ? 'wss' : 'ws'}://${advertisedHost(bound.host)}:${bound.port}`, token };
}

function accept({ exporter, strangers, admitted, maxConnections, identify }: ListenerState, socket: Socket): void {
  let hasGreeted = false;
  let end: LinkEndpoint | undefined;
  let local: RpcLink | undefined;
  let pingedAt = systemClock.now();
  const cut = () => {
    strangers.delete(socket);
    socket.terminate();
  };
  const [oldest] = strangers;
  if (oldest && strangers.size >= MAX_PENDING_HANDSHAKES && strangers.delete(oldest)) oldest.terminate();
  strangers.add(socket);
  const handshake = systemClock.setTimer(cut, HANDSHAKE_MS);
  const heartbeat = new Heartbeat({
    ...{ clock: systemClock, intervalMs: exporter.limits.silenceMs, maxMissed: 2 },
    ...{ received: () => socket.bytesRead, beat: () => socket.ping?.(''), dead: cut },
  });
  const refuse = (reason: FailureReason) => {
    link.send(refusalFrame(reason));
    link.close();
  };
  const greet = async (hello: RpcHello) => {
    hasGreeted = true;
    const known = await identify(hello.token);
    if (!link.isOpen) return;
    if (!known) return refuse(WRONG_TOKEN);
    const answer = admitted.size < maxConnections ? exporter.answer(hello) : refusalFrame(FULL);
    if (answer.type === 'Refused') return refuse(answer);
    handshake.cancel();
    strangers.delete(socket);
    admitted.add(link);
    heartbeat.start();
    end = exporter.endFor(hello.client, known.caller);
    local = hello.local && acceptLocalLink(hello.local, end);
    link.send(answer);
  };
  const link: SocketLink = new SocketLink(socket, exporter.marshaller, TO_SERVER_SCHEMAS, {
    // A client hears nothing while its large call is on a slow link. Pings show it that the server is reading.
    reading() {
      const now = systemClock.now();
      if (!end || now - pingedAt < exporter.limits.silenceMs / 8) return;
      pingedAt = now;
      socket.ping?.('');
    },
    frame(frame) {
      if (end && frame.type !== 'Hello') return end.receive(frame as TracedMessage, link);
      if (hasGreeted || frame.type !== 'Hello')
        return refuse(malformedFrameError('is out of turn: send Hello, and await Welcome'));
      greet(frame).catch((error) => {
        refuse(FULL);
        exporter.onError(error, 'tokens');
      });
    },
    fault: refuse,
    closed() {
      handshake.cancel();
      heartbeat.stop();
      strangers.delete(socket);
      admitted.delete(link);
      local?.drain?.();
      local?.close();
    },
  });
}
