import type { Address, Envelope, Message } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import type { TransportEvents, WebSocketTransportOptions } from '@synod/runtime';
import { createWebSocketTransport, type WebSocketTransport } from '@synod/runtime';
import { Packr } from 'msgpackr/pack';
import { onTestFinished, vi } from 'vitest';
import { type ClientOptions, WebSocket } from 'ws';
import { encodeBatch, encodeEnvelope, encodeHello, WIRE_VERSION } from '../../../../runtime/src/transport/codec.ts';

/** Registers a cleanup function. They run in reverse order. */
export const afterTest = (cleanUp: () => unknown): void => onTestFinished(async () => void (await cleanUp()));

/** An envelope between the actors `a` of two nodes. */
export const envelope = (from: string, to: string, message: Message, count = 1): Envelope => ({
  id: `${from}:${count}`,
  from: `a@${from}` as Address,
  to: `a@${to}` as Address,
  message,
  clock: { [from]: count },
});

export const numberedEnvelope = (from: string, to: string, count: number): Envelope =>
  envelope(from, to, { type: 'Count', count } as Message, count);

interface Drop {
  readonly reason: DropReason;
  readonly id: string | undefined;
  readonly detail: string;
}

/** Records a transport's events. */
export function transportRecorder() {
  const received: Envelope[] = [];
  const drops: Drop[] = [];
  const notes: { readonly text: string; readonly code: string | undefined }[] = [];
  const events: TransportEvents = {
    receive: (incoming) => void received.push(incoming),
    drop: (reason, lost, detail) => void drops.push({ reason, id: lost?.id, detail }),
    note: (text, code) => void notes.push({ text, code }),
  };
  return { received, drops, notes, events, noted: (code: string) => notes.filter((note) => note.code === code) };
}

export interface TestNode extends ReturnType<typeof transportRecorder> {
  readonly name: string;
  readonly transport: WebSocketTransport;
}

/** Short timings for tests, which wait for events rather than for a fixed time. */
const QUICK: WebSocketTransportOptions = {
  cluster: 'test',
  heartbeatMs: 500,
  backoff: { minMs: 5, maxMs: 50, factor: 2, jitter: 0.5, refusedMs: 60_000 },
};

/** A started node; it is stopped after the test. */
export async function startNode(name: string, options: Partial<WebSocketTransportOptions> = {}): Promise<TestNode> {
  const transport = createWebSocketTransport({ ...QUICK, ...options });
  const record = transportRecorder();
  afterTest(() => transport.stop());
  await transport.start(name, record.events);
  return { ...record, name, transport };
}

/** Waits until `check` no longer throws. */
export const eventually = <T>(check: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(check, { timeout: 60_000, interval: 5 });

/** The numbers that arrived, in their order. */
export const receivedNumbers = (node: Pick<TestNode, 'received'>): number[] =>
  node.received
    .filter(({ message }) => message.type === 'Count')
    .map(({ message }) => (message as Message & { readonly count: number }).count);

export const upTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);

/** Sends `message`, numbered 0, until it arrives, as a protocol does on a lossy transport. */
export async function untilReceived(from: TestNode, to: TestNode, message: Message): Promise<void> {
  await eventually(() => {
    from.transport.send(envelope(from.name, to.name, message, 0));
    if (!to.received.some((incoming) => incoming.message.type === message.type)) throw new Error('not yet received');
  });
}

/** How a raw WebSocket was closed. */
export interface CloseInfo {
  readonly number: number;
  readonly reason: string;
}

/** A WebSocket client that sends only the test's frames. */
export async function rawClient(url: string, options: ClientOptions = {}) {
  const socket = new WebSocket(url, options);
  const frames: Buffer[] = [];
  socket.on('error', () => undefined);
  socket.on('message', (data) => void frames.push(data as Buffer));
  const closed = new Promise<CloseInfo>((resolve) => {
    socket.on('close', (number, reason) => resolve({ number, reason: reason.toString() }));
  });
  await new Promise<void>((resolve) => {
    socket.once('open', resolve);
    socket.once('close', () => resolve());
  });
  afterTest(() => socket.terminate());
  return { socket, frames, closed };
}

/**
 * Connects a raw client and completes the handshake. The node's name must sort before `name`, so that the node sends
 * the welcome.
 */
export async function rawPeer(url: string, name: string, options: ClientOptions = {}) {
  const client = await rawClient(url, options);
  client.socket.send(encodeHello({ node: name, cluster: 'test' }));
  await eventually(() => {
    if (client.frames.length < 2) throw new Error('no hello and welcome yet');
  });
  return client;
}

const packr = new Packr({ useRecords: false, variableMapSize: true });

/** A frame with any body. */
export const rawFrame = (body: unknown, version: number = WIRE_VERSION): Buffer =>
  Buffer.concat([Buffer.from([version]), packr.pack(body)]);

export const batchFrame = (...envelopes: readonly Envelope[]): Uint8Array =>
  encodeBatch(envelopes.map((item) => encodeEnvelope(item)));
