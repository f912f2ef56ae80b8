import type { OwnershipMember, OwnershipTable } from '@synod/machines/internal/shard-ownership';
import { address } from '@synod/protocol';
import { askRequestHandler } from '@synod/replicated/internal/request-handler';
import type { RequestDelivery } from '@synod/runtime/internal/wire';
import type { EntitySettings } from '../settings/settings.ts';

/** The version with which a client is listed. No machine has it. */
export const CLIENT_VERSION = 0;

/** The node name under which `synod entities` is listed as a client, after it has changed rows. */
export const EDITOR_NODE = 'synod-entities-command';

/** Lists a process as a leaving member, which gets no shards. */
export const guestMember = (id: string, node: string, leaseMs: number, heartbeat: number, version = CLIENT_VERSION) =>
  ({ id, node, url: null, version, leaseMs, heartbeat, isLeaving: true }) satisfies OwnershipMember;

export const isHostMember = ({ version }: OwnershipMember): boolean => version !== CLIENT_VERSION;

export const withoutClients = ({ members, shards }: OwnershipTable): OwnershipTable => ({
  members: members.filter(isHostMember),
  shards,
});

/** Whether all hosts have this version and chart. An app's own store may keep only the versions. */
export const haveOneChart = (table: OwnershipTable, version: number, chart: string): boolean =>
  withoutClients(table).members.every((member) => member.version === version && (member.chart ?? chart) === chart);

/** The highest version among the members that take shards, or 0. */
export const newestStayingVersion = ({ members }: OwnershipTable): number =>
  members.reduce((newest, { version, isLeaving }) => (isLeaving ? newest : Math.max(newest, version)), 0);

export const requestActorOf = ({ name }: EntitySettings): string => `${name}.requests`;

export const askInstance = (
  settings: EntitySettings,
  node: string,
  question: unknown,
  timeoutMs: number,
  delivery?: RequestDelivery,
): Promise<unknown> =>
  askRequestHandler(settings.system, address(requestActorOf(settings), node), question, timeoutMs, delivery);
