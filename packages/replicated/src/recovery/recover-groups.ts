import { address, peerAddresses, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { System } from '@synod/runtime';
import { internalsOf, storeHalt } from '@synod/runtime/internal/hosting';
import { checkOptions } from '@synod/statechart/internal';
import { forgetCluster } from '../founding/record.ts';
import { checkStopped } from './found-group.ts';
import { createOrder, type RecoveryOrder, writeOrders } from './orders.ts';
import { checkAllShards, recoveryRefused, type StoredGroup, storedGroups } from './stored-groups.ts';

/** The options of `recoverGroups`. */
export interface RecoverGroupsOptions {
  /** A system with the node's name and storage, and without a transport. No group may be open. */
  readonly system: System;
  /**
   * The other nodes of the new groups. Each becomes a voter once it runs with an empty disk and has caught up.
   * The groups serve once a majority of all their nodes votes.
   */
  readonly peers: readonly string[];
  /**
   * A number that no fencing token of `coordinate` has exceeded. New tokens are higher.
   * `'clock'` takes one from the time of day, which does not fit into 32 bits.
   */
  readonly tokensAbove: number | 'clock';
  /** Called before any change. The recovery goes on only if it returns true. */
  readonly confirm: (plan: RecoveryPlan) => boolean | Promise<boolean>;
  /** A new cluster name for the storage. Default: the name stays. */
  readonly cluster?: string | undefined;
  /** The names of groups to found even if this node has no data of them. Default: none. */
  readonly empty?: readonly string[] | undefined;
}

/** The groups that a recovery finds on a node's disk, and its warnings about losses. */
export interface RecoveryPlan {
  readonly node: string;
  readonly groups: readonly StoredGroup[];
  /** The consequences, as sentences for an operator. */
  readonly warnings: readonly string[];
}

/** Tokens also bound the log index, of which a storage keeps 48 bits. */
const MAX_TOKEN = 2 ** 47;

const HALT_REASON = 'this replica was recovered, and has yet to found its new group';

/**
 * Founds a new group from each Raft group on one node's disk: those of `replicate`, `coordinate`, the key-value store
 * and the replicated store of entities. Commands that this node had not received are lost. Call it on one node only.
 * After an interruption, call it again. See packages/docs/book/restore.md.
 * @throws SynodError `REPLICATED_RECOVERY_REFUSED`, `NAME_TAKEN`, `OPTION_INVALID`, `PEERS_INVALID`, and the errors of
 * the storage.
 */
export async function recoverGroups(options: RecoverGroupsOptions): Promise<RecoveryPlan> {
  checkRecoveryOptions(options);
  const { system, peers, tokensAbove, confirm, cluster, empty = [] } = options;
  const { storage } = internalsOf(system).host;
  if (cluster !== undefined && !storage.rename)
    throw recoveryRefused('This storage has no cluster name to change; leave the option cluster out.');
  const groups = await groupsToFound(system, empty);
  const order = createOrder(system, peers, tokensAbove);
  const plan = { node: system.node, groups, warnings: warningsOf(options, order) };
  if ((await confirm(plan)) !== true) throw recoveryRefused('The recovery was not confirmed.');
  const names = groups.map(({ name }) => name);
  for (const name of names) checkStopped(system, name);
  await writeOrders(storage, names, order);
  await forgetCluster(storage);
  // A Raft actor that the app spawns itself reads no orders, and would start as a member of its former group.
  await Promise.all(names.map((name) => storeHalt(storage, name, HALT_REASON)));
  if (cluster !== undefined) await storage.rename?.(cluster);
  // The runtime notes there that it was refused as a second copy of its node.
  await storage.write('system', [{ field: 'refusal', kind: 'value', value: null }]);
  return plan;
}

function checkRecoveryOptions(options: RecoverGroupsOptions): void {
  const { system, peers, tokensAbove, confirm, cluster, empty = [] } = options;
  // With a misspelt `cluster`, a copy would keep the name of production.
  checkOptions('recoverGroups', options, 'system peers tokensAbove confirm cluster empty');
  const invalid = (option: string, wanted: string) =>
    new SynodError('OPTION_INVALID', `Invalid option ${option} of a recovery; pass ${wanted}.`);
  const areNames = (list: unknown) => Array.isArray(list) && list.every(isName);
  if (!system?.storage) throw invalid('system', 'the result of createSystem');
  if (!areNames(peers)) throw invalid('peers', 'the names of the other nodes');
  peerAddresses(peers, address('raft', system.node));
  if (tokensAbove !== 'clock' && !(Number.isInteger(tokensAbove) && tokensAbove >= 0 && tokensAbove <= MAX_TOKEN))
    throw invalid('tokensAbove', `"clock" or a whole number from 0 to ${MAX_TOKEN}`);
  if (typeof confirm !== 'function') throw invalid('confirm', 'a function that returns true to accept the plan');
  if (cluster !== undefined && !isName(cluster))
    throw invalid('cluster', 'up to 128 letters, digits, dots, dashes or underscores');
  if (!areNames(empty)) throw invalid('empty', 'the names of groups');
}

async function groupsToFound(system: System, empty: readonly string[]): Promise<StoredGroup[]> {
  const groups = await storedGroups(system);
  await checkAllShards(system, groups);
  for (const name of new Set(empty)) {
    if (groups.some((group) => group.name === name)) continue;
    groups.push({ name, lastLogTerm: 0, lastLogIndex: 0, members: [] });
  }
  const lacking = groups.filter(({ name, lastLogIndex }) => lastLogIndex === 0 && !empty.includes(name));
  if (groups.length > 0 && lacking.length === 0) return groups;
  const names = lacking.map(({ name }) => `"${name}"`).join(', ') || 'any group';
  throw recoveryRefused(
    `${system.node} has no data of ${names}; use another node's disk. If no disk has any, name the groups in the option empty. Local entities need no recovery: just start their node.`,
  );
}

function warningsOf(options: RecoverGroupsOptions, { peers, tokensAbove, at }: RecoveryOrder) {
  const { system, cluster } = options;
  const { node } = system;
  const counters = options.tokensAbove === 'clock' ? 'Fencing tokens and log indices' : 'Log indices';
  const width = tokensAbove >= 2 ** 31 - 1 ? ', so they do not fit into a 32-bit column' : '';
  return [
    `Writes that this disk of ${node} lacks are lost, even if they were acknowledged. Writes that timed out may take effect.`,
    'Each group ends at its own last entry, so recent work that spans groups or shards may be incomplete.',
    `The new members are ${[node, ...peers].join(', ')}. Other nodes can join only with empty disks.${peers.length > 0 ? ' The cluster serves once a majority has joined.' : ''}`,
    'Client sessions expire. Log indices and new revisions need 64 bits.',
    `New fencing tokens are above ${tokensAbove}${width}.`,
    `${counters} continue from the date ${new Date(at).toISOString()}. If it is not now, correct the clock first.`,
    ...(cluster === undefined ? ['The cluster keeps its name, so stop all of its former nodes first.'] : []),
  ];
}
