import { assert, type Envelope, nodeOf, SynodError } from '@synod/protocol';
import { createWebSocketTransport, type WebSocketTransport } from '@synod/runtime';
import { realTime } from '../values/real-time.ts';

/** The cluster name that all nodes of a test use. */
export const TEST_CLUSTER_NAME = 'script';

/** Timeouts are long, so that a slow computer does not close a connection. */
export const createTestTransport = (peers: (peer: string) => string | undefined): WebSocketTransport =>
  createWebSocketTransport({
    cluster: TEST_CLUSTER_NAME,
    peers,
    heartbeatMs: 30_000,
    handshakeMs: 30_000,
    drainMs: 50,
    backoff: { minMs: 5, maxMs: 100 },
  });

/**
 * The network between the nodes of a test. The proxy impersonates every peer of every node: it listens on one socket
 * per pair, performs the handshake and acknowledges frames. It holds each message until the test releases it in a frame
 * of its own. Connections therefore last as long as their nodes, and messages in flight outlive their sender, as in the
 * model.
 */
export class ScriptingProxy {
  readonly #sockets = new Map<string, WebSocketTransport>();
  readonly #urls = new Map<string, string>();
  readonly #held = new Map<string, Envelope>();
  readonly #waiting = new Map<string, () => void>();
  readonly deadlineMs: number;

  constructor(deadlineMs: number) {
    this.deadlineMs = deadlineMs;
  }

  /** Opens one socket for each node and each of its peers. `strangers` are clients outside the cluster. */
  async start(nodes: readonly string[], strangers: readonly string[]): Promise<void> {
    const pairs = nodes.flatMap((towards) =>
      [...nodes, ...strangers].filter((name) => name !== towards).map((name) => ({ name, towards })),
    );
    await Promise.all(pairs.map(({ name, towards }) => this.#listen(name, towards)));
  }

  /** Returns the URL at which `node` connects to `peer`. */
  urlFor(node: string, peer: string): string | undefined {
    return this.#sockets.get(`${peer}>${node}`)?.url;
  }

  /** Registers the URL on which a node listens. */
  reach(node: string, url: string): void {
    this.#urls.set(node, url);
  }

  /** Resolves when the proxy has received the message. */
  async arrival(id: string): Promise<void> {
    if (this.#held.has(id)) return;
    const arrived = new Promise<void>((resolve) => this.#waiting.set(id, resolve));
    await awaitWithDeadline(this.deadlineMs, arrived, `Message ${id} did not come out of its node's transport`);
  }

  /** Forwards a held message to its receiver. The proxy keeps it, so that it can be duplicated. */
  release(id: string): void {
    const envelope = this.#held.get(id);
    assert(envelope, 'what is released has come in');
    this.send(envelope);
  }

  /** Sends a message on behalf of its sender, which may be outside the cluster. */
  send(envelope: Envelope): void {
    const socket = this.#sockets.get(`${nodeOf(envelope.from)}>${nodeOf(envelope.to)}`);
    assert(socket, 'the proxy listens in the name of every sender');
    socket.send(envelope);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#sockets.values()].map((socket) => socket.stop()));
  }

  async #listen(name: string, towards: string): Promise<void> {
    const socket = createTestTransport(() => this.#urls.get(towards));
    this.#sockets.set(`${name}>${towards}`, socket);
    await socket.start(name, {
      receive: (envelope) => {
        this.#held.set(envelope.id, envelope);
        this.#waiting.get(envelope.id)?.();
        this.#waiting.delete(envelope.id);
      },
      // A message that the proxy drops is detected by a timeout.
      drop: () => {},
      note: () => {},
    });
  }
}

/** Waits for a promise, or fails after `ms` with a timeout error that begins with `what`. */
export async function awaitWithDeadline(ms: number, promise: Promise<void>, what: string): Promise<void> {
  const message = `${what} within ${ms} ms; check whether this computer is overloaded, or raise deadlineMs.`;
  await new Promise<void>((resolve, reject) => {
    const cancel = realTime.after(ms, () => reject(new SynodError('CLUSTER_TEST_TIMEOUT', message)));
    promise.finally(cancel).then(resolve, reject);
  });
}
