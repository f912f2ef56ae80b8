import { isName } from '@synod/protocol/internal/define';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { checkClusterOptions } from './cluster/options.ts';
import { NodeSystem } from './node-system.ts';
import { reuseSystem } from './reuse.ts';
import { readRules } from './rules.ts';
import { ResumedSnapshot } from './snapshot/resumed.ts';
import { createMemoryStorage } from './storage/memory.ts';
import type { ClusterSystem, ClusterSystemOptions, System, SystemOptions } from './system.ts';
import { nameInvalidError } from './system-errors.ts';
import { checkHandOverMs } from './system-options.ts';
import { OWNER, type TransportOwner } from './transport/owner.ts';

const OPTIONS = `node storage transport rules log clock traceClock seed snapshots from reuse membership cluster metadata
  splitBrain handOverMs`;
const WITHIN = { splitBrain: 'strategy stableAfterMs quorumSize role downIfAlone onDown' } as const;

/**
 * Opens storage and transport and returns the system. With `membership`, it also starts to join the cluster.
 * `shutdown` releases everything.
 * @throws SynodError `NAME_INVALID`, `OPTION_INVALID`, `OPTION_UNKNOWN`, `CLUSTER_INVALID`, `METADATA_INVALID`,
 * `RULES_INVALID`, `RULES_MISSING`, `SNAPSHOT_INVALID`, `NODE_COPY_REFUSED`, or an error of storage or transport.
 */
export function createSystem(options: ClusterSystemOptions): Promise<ClusterSystem>;
export function createSystem(options: SystemOptions): Promise<System>;
export async function createSystem(options: SystemOptions | ClusterSystemOptions): Promise<System> {
  if (!isName(options.node)) throw nameInvalidError('a node', options.node);
  checkNodeOptions('createSystem', options, OPTIONS, { within: WITHIN });
  checkHandOverMs(options.handOverMs);
  if ('membership' in options) checkClusterOptions(options);
  if (options.rules) readRules(options.rules);
  if (options.reuse === undefined) return startSystem(options);
  return reuseSystem(options.reuse, () => startSystem(options));
}

async function startSystem(options: SystemOptions | ClusterSystemOptions): Promise<NodeSystem> {
  const resumed = options.from && new ResumedSnapshot(options.from, options.node);
  const storage = options.storage ?? createMemoryStorage();
  const { incarnation } = await storage.open(options.node);
  const system = new NodeSystem(options, storage, incarnation, incarnation === 1 ? resumed : undefined);
  const owner: TransportOwner = {
    host: system.internals.host,
    incarnation,
    hasRules: Boolean(options.rules),
    allows: system.post.allows,
    learn: (facts) => system.post.sessions?.learn(facts),
  };
  const events = { ...system.post.events, [OWNER]: owner };
  try {
    if (options.snapshots) await system.record(options.snapshots);
    await options.transport?.start(options.node, events);
    if ('membership' in options) await system.enter(options);
  } catch (error) {
    await system.kill();
    await storage.close();
    throw error;
  }
  return system;
}
