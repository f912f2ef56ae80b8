import { address, inRole, type Member, type NodeView, nodeOf, streamOf, upTo } from '@synod/protocol';
import type { MajorityProgress, Simulation } from '@synod/protocol/internal/verify';
import { storeObject } from '../../_shared/store/object.ts';
import { addressesOnNodes } from '../../_shared/store/world.ts';
import { withRandomSettings } from '../../_shared/swarm/settings.ts';
import type { ServerSettings } from '../context.ts';
import type { ViewServiceContext } from '../view-service.ts';
import { primaryBackupMembers } from './model.ts';
import { latestView, progressAfterFaults, sameData, serverContexts } from './properties.ts';

/** The values from which settings are drawn. Every `pingMs` is below every `deadMs`. */
const CHOICES = {
  pingMs: [30, 100, 100],
  keptEntries: [1, 4, 100, 1_000],
  maxLag: [1, 5, 10_000, 10_000],
} as const satisfies Partial<Record<keyof ServerSettings, readonly unknown[]>>;

const SERVICE_CHOICES = { deadMs: [250, 500, 1_500] } as const;

/** The view service and one server of the last active view are enough to continue. */
const majority: MajorityProgress = {
  about: 'the view service and one server of the last active view serve clients',
  withinMs: 10_000,
  isMajority: (members) =>
    inRole<ViewServiceContext>(members, 'viewService').some(({ context: { eligible } }) =>
      serverContexts(members).some(({ self }) => eligible.includes(self)),
    ),
  // Clients crash with their server's node, so there may be no client left to complete an operation.
  holds: (now, _, operations) => isServing(now) && (operations > 0 || inRole(now, 'client').length === 0),
};

/** Whether the latest view is active, and has no server but these members. */
function isServing(members: readonly NodeView[]): boolean {
  const { number, backups } = latestView(members);
  const servers = serverContexts(members);
  return (
    backups.every((backup) => servers.some(({ self }) => self === backup)) &&
    servers.some(({ self, view }) => view.number === number && view.active && view.primary === self)
  );
}

export const swarm: Simulation = {
  name: 'swarm',
  about: 'Each seed draws the number of servers, the mode, the settings of each server, the load, and the faults.',
  swarm: true,
  nodes: { default: 5, min: 1, max: 9 },
  clients: { default: 4, min: 1, max: 16 },
  configure: ({ nodes, clients, seed = 1 }) => {
    const stream = streamOf(seed, 'primary-backup', 'swarm');
    const mode = stream.pick(['synchronous', 'synchronous', 'synchronous', 'asynchronous'] as const);
    // With 200 keys, a state transfer takes several messages.
    const load = stream.pick([
      { keys: 1, reads: 0.6, intervalMs: [1, 200] },
      { keys: 4, reads: 0.5, intervalMs: [1, 100] },
      { keys: 200, reads: 0.2, intervalMs: [1, 40] },
    ]);
    const patienceMs = stream.pick([300, 1_000]);
    const echoes = stream.chance(0.7);
    const all = primaryBackupMembers(nodes, { mode });
    const servers = withRandomSettings(stream, CHOICES, all.slice(0, nodes));
    const service = withRandomSettings(stream, SERVICE_CHOICES, all.slice(nodes));
    const keys = upTo(load.keys).map((key) => `k${key}`);
    // A client runs on the node of its server, where no network duplicates its requests.
    const asking = upTo(clients).map((number): Member => {
      const to = stream.pick(addressesOnNodes('store', nodes));
      const input = { plan: { ...load, to, keys }, patienceMs };
      return { address: address(`client${number}`, nodeOf(to)), role: 'client', input };
    });
    return {
      members: [...servers.members, ...service.members, ...asking],
      properties: [sameData],
      ...(mode === 'synchronous' && { object: storeObject }),
      progress: { ...progressAfterFaults(clients), withinMs: 60_000 },
      majority,
      echoes,
      drawn: [
        `mode: ${mode}`,
        ...servers.drawn,
        ...service.drawn,
        `clients: ${JSON.stringify({ ...load, patienceMs })}`,
      ],
    };
  },
};
