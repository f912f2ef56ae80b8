import type { OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import { first } from 'rxjs';
import type { SendBatch } from '../client/call-queue.ts';
import { clientSender } from '../client/client-sender.ts';
import { OwnerDirectory } from '../client/directory.ts';
import { EntityRouter } from '../client/router.ts';
import { HostHealth } from '../hosts/health.ts';
import { EDITOR_NODE } from '../hosts/members.ts';
import { type Ownership, startOwnership } from '../hosts/ownership.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import { EntityListener } from '../routing/listener.ts';
import { chartOf } from '../settings/chart.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';

/** How long a starting host waits to be reached by the others, in milliseconds. It keeps trying afterwards. */
const ADMISSION_MS = 200;

/** The parts in which a host and a client differ. */
interface InstanceRole {
  readonly ownership: Ownership;
  readonly send: SendBatch;
  /** Starts to answer other instances. Returns the function that ends this. */
  listen(): Promise<() => unknown>;
}

type StartRole = (settings: EntitySettings, table: BatchedTable, server: EntityServer) => Promise<InstanceRole>;

/** Only an exclusive store has an endless lease. */
const isShared = ({ leaseMs }: EntitySettings) => leaseMs < Number.MAX_SAFE_INTEGER;

const updaterOf = (table: BatchedTable) => (update: OwnershipUpdate) =>
  table.call((store) => store.updateOwnership(update), 'lease');

export const startHostRole: StartRole = async (settings, table, server) => {
  const health = new HostHealth(settings, table);
  const ownership = await startOwnership({
    ...settings,
    id: settings.instance,
    chart: chartOf(settings),
    server,
    update: updaterOf(table),
    ...(isShared(settings) && { health }),
  });
  return {
    ownership,
    send: new EntityRouter(settings, server, ownership).send,
    async listen() {
      const { contacts } = health;
      const listener = await new EntityListener(settings, server, ownership).listen(contacts);
      ownership.table$.subscribe(() => contacts.probe());
      revalidateAfterEdits(ownership, server);
      await admission(settings, ownership);
      // A host keeps its process alive, also if it sends no heartbeats.
      const keepAlive = settings.clock.setTimer(() => {}, Infinity);
      return () => {
        keepAlive.cancel();
        return listener.stop();
      };
    },
  };
};

/** An owner does not poll the store, so an entity that the command has resumed would wait for the next full scan. */
function revalidateAfterEdits({ table$ }: Ownership, server: EntityServer): void {
  let known: string[] = [];
  table$.subscribe(({ members }) => {
    const editors = members.filter(({ node }) => node === EDITOR_NODE).map(({ id }) => id);
    if (editors.some((id) => !known.includes(id))) server.revalidate();
    known = editors;
  });
}

/** Waits until the host can take over, because a deployment may stop its predecessor next. */
async function admission({ instance, clock }: EntitySettings, { table$ }: Ownership): Promise<void> {
  const admitted$ = table$.pipe(first(({ members }) => !members.find(({ id }) => id === instance)?.isLeaving));
  await new Promise<void>((resolve) => {
    const timer = clock.setTimer(resolve, ADMISSION_MS);
    admitted$.subscribe(() => resolve(timer.cancel()));
  });
}

/** The `server` of a client stays closed. */
export const startClientRole: StartRole = async (settings, table, server) => {
  server.close();
  const ownership = new OwnerDirectory(settings, updaterOf(table));
  const reachesHosts = isShared(settings) && settings.internals.transport;
  const router = reachesHosts ? new EntityRouter(settings, server, ownership) : undefined;
  return {
    ownership,
    send: clientSender(settings, table, server.context.inbox, router?.send),
    listen: async () => () => {},
  };
};
