import { type Address, address } from '@synod/protocol';
import type { DiskLoss } from '@synod/protocol/internal/verify';
import { addressesIn, isVoterIn, knownIdentityIn, latestConfiguration, majorityValue } from '../configuration.ts';
import type { RaftDurableState } from '../context.ts';
import { isOutdatedIdentity, isSameDisk } from '../identity.ts';
import { lastIndex, lastTerm, logMatchesAt } from '../log.ts';

// The fault model of the readme as predicates, so that simulations stay within it.

/** The durable state of some servers. */
export type DurableStates = ReadonlyMap<Address, RaftDurableState>;

const newestFirst = (a: RaftDurableState, b: RaftDurableState): number =>
  lastTerm(b.log) - lastTerm(a.log) || lastIndex(b.log) - lastIndex(a.log);

/** Whether these servers can elect a leader: those with their disks are a majority of the latest configuration. */
export function canElectLeader(disks: DurableStates): boolean {
  const known = [...disks.values()].map(latestConfiguration);
  const intact = new Map(
    [...disks].filter(
      ([server, { identity }]) => !known.some((each) => isOutdatedIdentity(identity, knownIdentityIn(each, server))),
    ),
  );
  const sorted = [...intact].sort(([, a], [, b]) => newestFirst(a, b));
  const newest = sorted.find(([, disk]) => addressesIn(latestConfiguration(disk).voters).length > 0);
  const newestVoter = sorted.find(([server, disk]) => isVoterIn(latestConfiguration(disk), server));
  return [newest, newestVoter].every((found) => {
    const configuration = found && latestConfiguration(found[1]);
    const counts = (server: Address) => {
      const disk = intact.get(server);
      return Number(configuration && disk && isSameDisk(knownIdentityIn(configuration, server), disk.identity)) || 0;
    };
    return configuration !== undefined && majorityValue(configuration, counts) === 1;
  });
}

/**
 * Whether a disk may be replaced now: a majority must keep its disks, and an old copy must be detectable or harmless.
 */
export function mayLoseDisk(loss: DiskLoss): boolean {
  const self = address('raft', loss.node);
  const all = loss.disks as unknown as DurableStates;
  const others = new Map([...all].filter(([server]) => server !== self));
  if (!loss.copy) return canElectLeader(others);
  const copy = loss.copy.get(self) as RaftDurableState | undefined;
  const present = all.get(self);
  if (!copy || !present) return false;
  const votersIn = (disk: RaftDurableState) => {
    const { voters, oldVoters } = latestConfiguration(disk);
    return addressesIn({ ...voters, ...oldVoters }).filter((server) => server !== self);
  };
  const witnesses = [copy, ...all.values()].flatMap(votersIn).map((server) => others.get(server));
  if (majorityValue(latestConfiguration(copy), (server) => Number(server === self)) === 1) return false;
  const knowsLaterStart = (disk: RaftDurableState | undefined) => {
    const known = disk && knownIdentityIn(latestConfiguration(disk), self);
    return !!known && !!copy.identity && (known.id !== copy.identity.id || known.starts > copy.identity.starts);
  };
  if (witnesses.every(knowsLaterStart)) return canElectLeader(others);
  const { log } = present;
  const hasItsEntries = (disk: RaftDurableState | undefined) =>
    !!disk && logMatchesAt(disk.log, lastIndex(log), lastTerm(log));
  const lacksOnlyEntries = PROMISES.every((field) => copy[field] === present[field]);
  return lacksOnlyEntries && witnesses.every(hasItsEntries);
}

/** The durable fields other than the log and the snapshot. */
const PROMISES = ['currentTerm', 'votedFor', 'configurations', 'identity', 'promisedMs'] as const;
