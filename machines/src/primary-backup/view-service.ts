import { type Address, defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { checkAddresses, checkCountSettings } from '../_shared/store/settings.ts';
import { viewServiceFigure } from './figure.ts';
import { firstView, membersOf, type Ping, ping, type View, type ViewMessage } from './messages.ts';
import { viewServiceStory } from './story.ts';

export interface ViewServiceContext {
  readonly servers: readonly Address[];
  readonly deadMs: number;
  /** Durable. The latest view. */
  readonly view: View;
  /** Durable. The members of the last active view. Only they are guaranteed to have every acknowledged write. */
  readonly eligible: readonly Address[];
  /** The live servers, in the order of `servers`. */
  readonly alive: readonly Address[];
}

export interface ViewServiceInput extends HostInput<ViewServiceContext> {
  /** All servers, in the same order everywhere. The first is the first primary. */
  readonly servers: readonly Address[];
  /** Milliseconds without a ping after which a server counts as dead. Default 500. */
  readonly deadMs?: number;
}

const { types, guard, act } = rulesFor<{
  context: ViewServiceContext;
  event: Received<Ping> | { readonly type: 'server.silent'; readonly server: Address; readonly at: number };
  input: ViewServiceInput;
  message: ViewMessage;
  emitted: never;
}>();

const watch = (server: Address, delayMs: number) => ({
  id: `silent.${server}`,
  delayMs,
  event: { type: 'server.silent', server } as const,
});

/** A primary keeps its role while it is alive. */
const nextPrimary = ({ view, eligible, alive }: ViewServiceContext) =>
  [view.primary, ...eligible].find((server) => alive.includes(server));

const machine = setup({
  types,
  guards: {
    isOutdated: guard((service) => {
      const members = membersOf(service.view);
      const differs = service.servers.some((server) => members.includes(server) !== service.alive.includes(server));
      return differs && nextPrimary(service) !== undefined;
    }),
    isProposed: guard(({ view }) => !view.active),
    isServer: guard('Ping', ({ servers }, { from }) => servers.includes(from)),
    isComplete: guard(
      'Ping',
      ({ view }, told) => told.complete && told.view === view.number && told.from === view.primary,
    ),
  },
  actions: {
    watchAll: act(({ alive, deadMs }) => ({ set: alive.map((server) => watch(server, deadMs)) })),
    noteAlive: act('Ping', ({ servers, alive, deadMs }, { from }) => ({
      change: alive.includes(from)
        ? {}
        : { alive: servers.filter((server) => server === from || alive.includes(server)) },
      set: watch(from, deadMs),
    })),
    noteDead: act('server.silent', ({ alive }, { server }) => ({
      change: { alive: alive.filter((each) => each !== server) },
    })),
    tellView: act('Ping', ({ view }) => ({ reply: { type: 'View', ...view } })),
    propose: act((service) => {
      const primary = nextPrimary(service) as Address;
      const backups = service.alive.filter((server) => server !== primary);
      const view = { number: service.view.number + 1, primary, backups, active: false };
      return { change: { view }, send: { to: service.alive, message: { type: 'View', ...view } } };
    }),
    activate: act(({ view }) => ({ change: { view: { ...view, active: true }, eligible: membersOf(view) } })),
  },
}).createMachine({
  id: 'viewService',
  context: ({ input: { self, servers, deadMs = 500, recovered } }) => {
    checkAddresses(self, 'servers', servers);
    checkCountSettings(self, { deadMs });
    const { view = firstView(servers), eligible = servers } = recovered ?? {};
    return { servers, deadMs, view, eligible, alive: servers.filter((server) => membersOf(view).includes(server)) };
  },
  entry: 'watchAll',
  on: {
    Ping: { guard: 'isServer', actions: ['noteAlive', 'tellView'] },
    'server.silent': { actions: 'noteDead' },
  },
  always: { guard: 'isOutdated', actions: 'propose', description: 'A server has died or come back' },
  initial: 'active',
  states: {
    active: {
      description: 'The primary of the latest view may serve clients',
      always: { guard: 'isProposed', target: 'changing' },
    },
    changing: {
      description: 'The primary of the latest view brings its backups up to date',
      on: { Ping: { guard: 'isComplete', target: 'active', actions: ['activate', 'noteAlive', 'tellView'] } },
    },
  },
});

/** Decides which server is the primary, and which are its backups: the master of Lamport, Malkhi and Zhou (2009). */
export const viewService = defineProtocol({
  name: 'view-service',
  channels: 'lossy',
  machine,
  messages: { Ping: ping },
  durable: ['view', 'eligible'],
  view: {
    facts: { view: 'view.number', primary: 'view.primary', alive: 'alive' },
    story: viewServiceStory,
    ...viewServiceFigure,
  },
});
