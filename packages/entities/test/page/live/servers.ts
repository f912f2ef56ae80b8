import * as v from 'valibot';
import { assign, setup } from 'xstate';
import type { Entities } from '../../../src/index.ts';
import { serveEntities, serveKinds } from '../../../src/web/server/index.ts';
import { EVERYONE, type Note } from './record.ts';
import type { World } from './world.ts';

export const KINDS = ['notes', 'memos'] as const;
export type Kind = (typeof KINDS)[number];

export const NODES = ['a', 'b', 'c'];

export const SMALL_LIMITS = { maxSubscriptions: 20, maxActive: 3, maxPending: 1 };
export type Limit = keyof typeof SMALL_LIMITS;

/** A sealed or finished note takes no writes, so the test knows all its marks when it deletes it. */
const machine = setup({
  types: { input: {} as Note, context: {} as Note },
  actions: {
    add: assign(({ context, event }) => ({
      owner: event.owner ?? context.owner,
      marks: [...context.marks, event.mark],
    })),
  },
}).createMachine({
  context: ({ input }) => input,
  initial: 'open',
  states: {
    open: { on: { ADD: { actions: 'add' }, SEAL: 'sealed', FINISH: 'finished' } },
    sealed: {},
    finished: { type: 'final' },
  },
});
export type Notes = Entities<typeof machine>;

type Handler = (request: Request) => Promise<Response>;

interface Instance {
  readonly kinds: Record<Kind, Notes>;
  readonly handle: Handler;
  readonly limit: Limit | undefined;
}

export type Api = ReturnType<Servers['serve']>;

/** The running instances. Each serves both kinds at `/joined/KIND`, and at `/single/KIND`. */
export class Servers {
  readonly running = new Map<string, Instance>();
  readonly callerFaults = new Map<string, 'throws' | 'hangs'>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** It lets time run. */
  async start(node: string, limit?: Limit): Promise<void> {
    const { maxSubscriptions = 50_000, ...limits }: Partial<typeof SMALL_LIMITS> = limit
      ? { [limit]: SMALL_LIMITS[limit] }
      : {};
    const fields = ({ context }: { context: Note }) => ({ owner: context.owner });
    const open = (name: Kind) =>
      this.#world.open(node, machine, { name, shards: 4, idleMs: 10_000, fields, ...limits });
    const kinds = { notes: await open('notes'), memos: await open('memos') };
    const single = {
      notes: this.serve(node, kinds.notes, maxSubscriptions),
      memos: this.serve(node, kinds.memos, maxSubscriptions),
    };
    const joined = serveKinds(single);
    const handle: Handler = (request) => {
      const [, route, kind] = new URL(request.url).pathname.split('/');
      return route === 'joined' ? joined(request) : single[kind as Kind](request);
    };
    this.running.set(node, { kinds, handle, limit });
  }

  serve(node: string, notes: Notes, maxSubscriptions: number) {
    return serveEntities(notes, {
      caller: (request) => this.#callerOf(node, request),
      view: ({ context, status }, user): Note | undefined =>
        [user.id, EVERYONE].includes(context.owner) ? { ...context, isDone: status === 'done' } : undefined,
      events: { ADD: v.object({ mark: v.string() }) },
      lists: { mine: (user) => ({ where: { owner: user.id } }) },
      maxSubscriptions,
    });
  }

  /** A token has its user and the time at which it expires. */
  async #callerOf(node: string, request: Request): Promise<{ id: string } | undefined> {
    const fault = this.callerFaults.get(node);
    if (fault) this.#world.cover(`caller ${fault}`);
    if (fault === 'throws') throw new Error('the session store is down');
    if (fault === 'hangs') await new Promise(() => {});
    const [id = '', expiry] = String(request.headers.get('authorization')).split(' ');
    if (Date.now() < Number(expiry)) return { id };
    this.#world.cover('expired token');
    return undefined;
  }
}
