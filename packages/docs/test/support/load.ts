// Customers who keep ordering tea from the shop. Each counts its own teas, and compares every answer with that count.

import { onTestFinished } from 'vitest';
import { importInApp } from './project.ts';

interface View {
  readonly state: string;
  readonly items: readonly string[];
}

interface LiveOrder {
  getState(): { snapshot?: View; connection: string; error?: Error };
  subscribe(listener: (state: ReturnType<LiveOrder['getState']>) => void): () => void;
  send(event: object): Promise<View>;
}

interface ClientModule {
  createEntityClient(url: string, options: object): { get(id: string): LiveOrder };
}

const ANN = { authorization: 'Bearer ann' };
const TEA = { type: 'ADD', item: 'tea' };

/** Each customer keeps this many orders in use, and begins a new one in each round. */
const OPEN_ORDERS = 10;

export async function startLoad(url: string) {
  const { createEntityClient } = await importInApp<ClientModule>('synod/entities/client');
  const client = createEntityClient(`${url}/api/orders`, { headers: ANN });
  const teas = new Map<string, number>();
  const failures: string[] = [];
  let requests = 0;
  let isOver = false;

  async function call(method: string, path: string, body?: object, headers = {}) {
    const init = { method, headers: { ...ANN, ...headers }, body: body ? JSON.stringify(body) : null };
    const response = await fetch(url + path, init);
    const text = await response.text();
    requests++;
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text);
  }
  const read = async (id: string): Promise<View> => (await call('GET', `/api/orders/${id}`)).view;
  const post = async (id: string, headers = {}): Promise<View> =>
    (await call('POST', `/api/orders/${id}`, TEA, headers)).view;

  const ways: Record<string, (id: string) => Promise<Pick<View, 'items'>>> = {
    keyless: post,
    keyed: (id) => post(id, { 'idempotency-key': crypto.randomUUID() }),
    client: (id) => client.get(id).send(TEA),
    route: (id) => call('POST', `/api/orders/${id}/tea`),
  };

  function compare(id: string, { items }: Pick<View, 'items'>): void {
    if (items.length !== teas.get(id)) failures.push(`${id} has ${items.length} teas instead of ${teas.get(id)}`);
  }

  async function create(id: string): Promise<string> {
    await call('PUT', `/api/orders/${id}`);
    teas.set(id, 0);
    return id;
  }

  async function shop(first: string, add: (typeof ways)[string]): Promise<void> {
    const later: string[] = [];
    while (!isOver) {
      later.push(await create(`${first}-${later.length}`));
      for (const id of [first, ...later.slice(-OPEN_ORDERS)]) {
        const view = await add(id);
        teas.set(id, (teas.get(id) ?? 0) + 1);
        compare(id, view);
        compare(id, await read(id));
      }
    }
  }

  const customers = Object.entries(ways).flatMap(([way, add]) => [1, 2, 3].map((at) => ({ id: `${way}${at}`, add })));
  for (const { id } of customers) await create(id);
  // Each has its own stream, and no answer to a write updates it.
  const views = customers.map(({ id }) => {
    const order = createEntityClient(`${url}/api/orders`, { headers: ANN }).get(id);
    onTestFinished(order.subscribe(({ error }) => error && failures.push(`The view of ${id}: ${error.message}`)));
    return { id, order };
  });
  const running = customers.map(({ id, add }) => shop(id, add).catch((error) => failures.push(String(error))));
  const stop = async () => {
    isOver = true;
    await Promise.all(running);
  };
  onTestFinished(stop);

  return {
    failures,
    requests: () => requests,
    /** Returns a function that lists the live views that still lack a tea of now, or are in another state. */
    staleViews(state: string): () => string[] {
      const before = new Map(teas);
      return () =>
        views.flatMap(({ id, order }) => {
          const { snapshot, connection } = order.getState();
          const isCurrent = snapshot?.state === state && snapshot.items.length >= (before.get(id) ?? 0);
          return isCurrent && connection === 'live' ? [] : [id];
        });
    },
    /** Stops, and counts the teas of all orders once more. */
    async finish(): Promise<void> {
      await stop();
      for (const id of teas.keys()) compare(id, await read(id));
    },
  };
}
