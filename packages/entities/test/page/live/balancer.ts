import { NODES, type Servers } from './servers.ts';
import type { World } from './world.ts';

/** The time after which a server notices that the page of a stalled connection has gone. */
const KEEP_ALIVE_MS = 30_000;

const never = () => new Promise<never>(() => {});

interface Connection {
  readonly node: string;
  readonly page: object;
  /** The signal of a request follows its source only while something holds the request. */
  readonly request: Request;
  isStalled: boolean;
  cut(): void;
}

/** Passes each request to a random instance, over a connection that can be cut or stall. */
export class Balancer {
  readonly connections = new Set<Connection>();
  /** The pages whose new connections stall at once. */
  readonly silentPages = new Set<object>();
  /** The share of answers that are lost after the server has given them. */
  lossRate = 0;
  readonly #world: World;
  readonly #servers: Servers;

  constructor(world: World, servers: Servers) {
    this.#world = world;
    this.#servers = servers;
  }

  fetch(page: object, url: string, init: RequestInit): Promise<Response> {
    const server = new AbortController();
    const request = new Request(url, { ...init, signal: server.signal });
    return new Promise((resolve, reject) => {
      const close = () => {
        this.connections.delete(connection);
        server.abort();
      };
      let fail: (error: unknown) => void = reject;
      const connection: Connection = {
        node: this.#world.pick(NODES),
        page,
        request,
        isStalled: this.silentPages.has(page),
        cut: () => {
          fail(new TypeError('Failed to fetch'));
          close();
        },
      };
      this.connections.add(connection);
      init.signal?.addEventListener('abort', () => {
        fail(init.signal?.reason);
        this.#world.clock.setTimer(close, connection.isStalled ? KEEP_ALIVE_MS : this.#world.between(1, 40));
      });
      const relay = async () => {
        const response = await this.#forward(connection);
        const reader = response.body?.getReader();
        const limit = this.#servers.running.get(connection.node)?.limit;
        const body = new ReadableStream({
          start: (controller) => {
            fail = (error) => controller.error(error);
          },
          pull: async (controller) => {
            const chunk = await reader?.read();
            // A refusal is the body of an answer, or a message in a stream.
            if (limit && chunk?.value && Buffer.from(chunk.value).includes('ENTITY_BUSY'))
              this.#world.cover(`refusal with a small ${limit}`);
            await this.#travel(connection);
            if (chunk?.value) controller.enqueue(chunk.value);
            else controller.close();
          },
        });
        resolve(new Response(reader && body, response));
      };
      relay().catch(reject);
    });
  }

  async #forward(connection: Connection): Promise<Response> {
    await this.#travel(connection);
    const instance = this.#servers.running.get(connection.node);
    if (!instance) return new Response('Bad Gateway', { status: 502 });
    const response = await instance.handle(connection.request);
    if (this.#world.random() < this.lossRate) {
      this.#world.cover('lost answer');
      connection.cut();
    }
    await this.#travel(connection);
    return response;
  }

  async #travel(connection: Connection): Promise<void> {
    await this.#world.sleep(this.#world.between(1, 40));
    if (connection.isStalled || !this.connections.has(connection)) await never();
  }
}
