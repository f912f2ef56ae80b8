import type { Address } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import { type DiskIdentity, identity } from './identity.ts';

// Cluster configurations (§6): who votes, and whose acknowledgements count.

export const address = v.custom<Address>(isAddress, 'not an address');

/** Servers, and the newest identity that is known of each; null: none yet. */
export type MemberIdentities = Readonly<Record<Address, DiskIdentity | null>>;
export const members = v.record(address, v.nullable(identity)) as v.GenericSchema<MemberIdentities>;

export interface Configuration {
  readonly voters: MemberIdentities;
  /** Only while the configuration is joint (C_old,new): the voters of C_old. */
  readonly oldVoters?: MemberIdentities;
  /** Servers that get the log but do not vote, so that they can catch up (dissertation §4.2.1). */
  readonly learners: MemberIdentities;
  /** The lowest version of the state machine that may apply the following entries. Default 1. */
  readonly version?: number;
  /** Set from a recovery until most members vote. The group serves no client meanwhile (recovery.ts). */
  readonly awaitsPeers?: true;
}

/** A configuration, and the index of its log entry; 0 for the initial configuration. */
export interface IndexedConfiguration extends Configuration {
  readonly index: number;
}

/** The context field that holds a server's configurations. */
export interface ConfigurationsField {
  /**
   * The latest configuration of the log, and earlier ones as long as a snapshot or a log truncation may need them.
   * Never empty.
   */
  readonly configurations: readonly IndexedConfiguration[];
}

/** A server uses the latest configuration in its log, whether it is committed or not (§6). */
export const latestConfiguration = ({ configurations }: ConfigurationsField): IndexedConfiguration =>
  configurations.at(-1) as IndexedConfiguration;

/** The configuration of servers that found a cluster. */
export const initialConfiguration = (servers: readonly Address[]): IndexedConfiguration => ({
  index: 0,
  voters: Object.fromEntries(servers.toSorted().map((server) => [server, null])),
  learners: {},
});

export const addressesIn = (members: MemberIdentities): readonly Address[] => Object.keys(members) as Address[];

/** All other servers of a configuration, sorted. */
export const otherServersIn = ({ voters, oldVoters, learners }: Configuration, self: Address): readonly Address[] =>
  addressesIn({ ...voters, ...oldVoters, ...learners })
    .filter((server) => server !== self)
    .sort();

/** A member's known identity; undefined for a server that is no member. */
export const knownIdentityIn = ({ voters, oldVoters, learners }: Configuration, server: Address) =>
  server in learners ? learners[server] : server in voters ? voters[server] : oldVoters?.[server];

/**
 * Whether a server votes: while a configuration is joint, the old and the new voters do.
 * A voter that lost its disk is a learner.
 */
export const isVoterIn = ({ voters, oldVoters = {}, learners }: Configuration, server: Address): boolean =>
  !(server in learners) && (server in voters || server in oldVoters);

/** The other servers whose votes count. */
export const otherVotersIn = (configuration: Configuration, self: Address): readonly Address[] =>
  otherServersIn(configuration, self).filter((server) => isVoterIn(configuration, server));

/**
 * The highest value that a majority of the voters has.
 * While the configuration is joint, both a majority of the old and one of the new voters must have it (§6).
 */
export function majorityValue(
  { voters, oldVoters, learners }: Configuration,
  has: (server: Address) => number,
): number {
  const among = (group: MemberIdentities): number => {
    const values = addressesIn(group).map((server) => (server in learners ? 0 : has(server)));
    return values.sort((a, b) => b - a)[values.length >> 1] ?? 0;
  };
  return oldVoters ? Math.min(among(voters), among(oldVoters)) : among(voters);
}
