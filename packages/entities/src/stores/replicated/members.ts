// Each node notes the members of its Raft groups in a table, so that a new name gets them even if it is opened first.

import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { processWide } from '@synod/statechart/internal';
import { isOldGroupOfStore } from '../../old-data/groups.ts';
import { raftActorOf, storedRaftState } from '../sorted/node-data.ts';
import { storageTableOf } from '../sorted/storage-tables.ts';
import { nodesOf } from './identity.ts';
import type { TableReplica } from './state.ts';

const TABLE = 'entities.members';

interface GroupNote {
  /** The option `peers` with which the name was first noted, sorted. */
  readonly peers: readonly string[];
  readonly members: readonly string[];
  /** Orders the changes of members on this node. 0: the members are the founders. */
  readonly change: number;
}

interface StartOptions {
  readonly peers: readonly string[];
  readonly join: boolean;
}

/** The notes of each system by name, including those that are not durable yet. */
const notesOfSystems = processWide('storeNotes', () => new WeakMap<System, Map<string, GroupNote>>());

const readNotes = (system: System): Promise<Map<string, GroupNote>> =>
  storageTableOf(system, TABLE).read((reader) => {
    const parse = (name: string): [string, GroupNote] => [name, JSON.parse(`${Buffer.from(reader.get(name) ?? [])}`)];
    const notes = notesOfSystems.get(system) ?? new Map(reader.keys('', '', Number.POSITIVE_INFINITY).map(parse));
    notesOfSystems.set(system, notes);
    return notes;
  });

const firstNote = ({ node }: System, peers: readonly string[], members: readonly string[]): GroupNote => ({
  peers,
  members,
  change: `${[node, ...peers].sort()}` === `${members}` ? 0 : 1,
});

/** Notes for the groups of this store that have none, from their stored configurations. */
async function unnotedGroups(system: System, peers: readonly string[], notes: ReadonlyMap<string, GroupNote>) {
  const found = new Map<string, GroupNote>();
  for await (const [actor, value] of internalsOf(system).host.storage.scan?.('configurations', '') ?? []) {
    const name = actor.split('.')[0] as string;
    if (actor !== raftActorOf(name) || notes.has(name) || !Array.isArray(value) || !value.at(-1)?.index) continue;
    const members = nodesOf({ configurations: value });
    if (isOldGroupOfStore(value, members, peers)) found.set(name, firstNote(system, peers, members));
  }
  return found;
}

/**
 * A system may take part in several stores.
 * They differ in `peers`, which may also name the nodes that a change has added.
 */
const isOfStore = (note: GroupNote, peers: readonly string[]): boolean =>
  `${note.peers}` === `${peers}` ||
  (note.change > 0 && peers.length > 0 && peers.every((peer) => [...note.peers, ...note.members].includes(peer)));

/** Decides with which members the replica of `name` starts. */
export async function openStoreMembers(system: System, name: string, options: StartOptions) {
  const peers = [...options.peers].sort();
  const notes = await readNotes(system);
  const stored = notes.has(name) ? undefined : await storedRaftState(system, name);
  const hasLog = !stored || !!stored.log?.length;
  const unnoted = hasLog ? [] : await unnotedGroups(system, peers, notes);
  /** The members of the store's group that changed last. */
  const current = [...new Map([...unnoted, ...notes]).values()]
    .filter((note) => isOfStore(note, peers))
    .sort((a, b) => b.change - a.change)[0]?.members;
  const founders = hasLog ? undefined : current;
  const start: StartOptions = founders
    ? { peers: founders.filter((node) => node !== system.node), join: !founders.includes(system.node) }
    : options;
  // A server that has seen no election has promised nothing, but Raft would keep the founders of its earlier start.
  const earlier = stored?.currentTerm ? [] : nodesOf({ configurations: stored?.configurations ?? [] });
  if (earlier.length > 0 && `${earlier}` !== `${[system.node, ...start.peers].sort()}`)
    await internalsOf(system).host.storage.erase(raftActorOf(name));

  /** Notes the members of the replica from now on. */
  const follow = (replica: TableReplica) =>
    replica.members$.subscribe(({ voters, learners }) => {
      const before = notes.get(name);
      const members = [...voters, ...learners].sort();
      const isMember = replica.context.log.length > 0 && members.includes(system.node);
      if (before ? `${before.members}` === `${members}` : !isMember) return;
      const change = 1 + Math.max(1, ...[...notes.values()].map((each) => each.change));
      const note = before ? { ...before, members, change } : firstNote(system, peers, members);
      notes.set(name, note);
      // The system reports a failed disk, and the next start notes the members again.
      storageTableOf(system, TABLE)
        .write([[name, Buffer.from(JSON.stringify(note))]])
        .catch(() => {});
    });
  return { hasLog, start, follow };
}
