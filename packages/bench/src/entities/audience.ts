import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { ORDER_EVENTS } from './order.ts';

const PARALLEL_JOINS = 100;
const MISSED_AFTER_MS = 30_000;

/** A stream holds back the steps of an order that follow each other within this many milliseconds. */
const JOIN_MS = 250;

interface Subscriber {
  readonly response: IncomingMessage;
  /** Resolves with the arrival time of the next view. It rejects unless that view has this number of steps. */
  receive(steps: number): Promise<number>;
}

function subscriberOf(response: IncomingMessage): Subscriber {
  const lines: string[] = [];
  let rest = '';
  let wake = () => {};
  response.setEncoding('utf8').on('data', (chunk) => {
    const events = (rest + chunk).split('\n\n');
    rest = events.pop() ?? '';
    if (lines.push(...events.filter((event) => event.startsWith('data:'))) > 0) wake();
  });
  const receive = async (steps: number) => {
    if (lines.length === 0) await new Promise<void>((resolve) => (wake = resolve));
    const line = lines.shift() as string;
    if (JSON.parse(line.slice('data:'.length)).view?.steps === steps) return performance.now();
    throw new Error(`a subscriber expected step ${steps}, but got ${line}`);
  };
  return { response, receive };
}

function unlessMissed<T>(arrivals: Promise<T>[]): Promise<T[]> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('a subscriber has missed an update')), MISSED_AFTER_MS);
    void Promise.all(arrivals)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** The subscribers of one server. Each is a different user with its own connection. */
export class OrderAudience {
  readonly #port: number;
  readonly #orders: { readonly id: string; readonly subscribers: Subscriber[]; steps: number }[];

  constructor(port: number, orders: number) {
    this.#port = port;
    this.#orders = Array.from({ length: orders }, (_, id) => ({ id: `${id}`, subscribers: [], steps: 1 }));
  }

  /** Spreads subscribers evenly over the orders, and waits for their first views. */
  async join(count: number): Promise<void> {
    const add = async (user: number) => {
      const { id, subscribers, steps } = this.#orderAt(user);
      const subscriber = subscriberOf(await this.#post('-', user, { ids: [id] }));
      subscribers.push(subscriber);
      await subscriber.receive(steps);
    };
    for (let from = 0; from < count; from += PARALLEL_JOINS)
      await unlessMissed(Array.from({ length: Math.min(PARALLEL_JOINS, count - from) }, (_, at) => add(from + at)));
  }

  /** Changes the orders in turn, one at a time. Returns the milliseconds from each request to each of its views. */
  async update(count: number): Promise<number[]> {
    const delays: number[][] = [];
    for (let at = 0; at < count; at++) {
      if (at % this.#orders.length === 0) await sleep(JOIN_MS);
      const order = this.#orderAt(at);
      const start = performance.now();
      const type = ORDER_EVENTS[order.steps++ % ORDER_EVENTS.length];
      const [arrivals] = await Promise.all([
        unlessMissed(order.subscribers.map(({ receive }) => receive(order.steps))),
        this.#post(order.id, 0, { type }).then(text),
      ]);
      delays.push(arrivals.map((time) => time - start));
    }
    return delays.flat();
  }

  leave(): void {
    for (const { subscribers } of this.#orders) for (const { response } of subscribers.splice(0)) response.destroy();
  }

  #orderAt(index: number) {
    const order = this.#orders[index % this.#orders.length];
    if (!order) throw new Error('there are no orders');
    return order;
  }

  async #post(id: string, user: number, body: object): Promise<IncomingMessage> {
    const sent = request(`http://127.0.0.1:${this.#port}/${id}`, { method: 'POST', headers: { user } });
    const [response] = await once(sent.end(JSON.stringify(body)), 'response');
    if (response.statusCode !== 200) throw new Error(await text(response));
    return response;
  }
}
