// What a disk knows of its cluster.
//
// An empty replica cannot tell a new group from one that its node has lost with an earlier disk. So it waits for all
// founders, of which one would have the data. A disk spares later groups that wait: once in its life, it asks each
// other member in which groups that one has taken part. Its node has lost no other group, and the disk remembers all
// that come later. So it vouches for the empty replica of such a group, which then needs only a majority.
//
// For example, a, b and c have met. While c is dead, a and b found "jobs". If b then loses its disk, its new one hears
// of "jobs" from a, or does not hear a at all. Either way it does not vouch, and founds no second "jobs" with c.

import type { RaftDurableState } from '@synod/machines/internal/raft';
import { type Address, address, nodeOf } from '@synod/protocol';
import type { Storage } from '@synod/runtime';

/** No actor can have this name. */
const RECORD = '$cluster';

const HEARD = 'heard';
const GROUP = 'group.';

/** A group in which this disk has taken part. */
export interface GroupNote {
  /** The id of the disk identity with which its replica first did. A replica that was erased since has another. */
  readonly disk: number | null;
  /** The nodes of its latest configuration, sorted. None while its log is empty. */
  readonly members: readonly string[];
}

type Replica = Partial<RaftDurableState>;

export function membersOf({ configurations }: Replica): string[] {
  const { voters, learners } = configurations?.at(-1) ?? {};
  return (Object.keys({ ...voters, ...learners }) as Address[]).map(nodeOf).sort();
}

export const noteOf = (replica: Replica): GroupNote => ({
  disk: replica.identity?.id ?? null,
  members: replica.log?.length ? membersOf(replica) : [],
});

/** The groups in which a disk has taken part. A replica stores a term before it votes, stands or takes entries. */
export async function groupsOn(storage: Storage): Promise<string[]> {
  const names = [];
  for await (const [name, term] of storage.scan?.('currentTerm', '') ?? []) if (term) names.push(name);
  return names;
}

/** Call when a disk may have forgotten groups, as a backup has. It vouches for none until it has asked again. */
export const forgetCluster = (storage: Storage): Promise<void> =>
  storage.write(RECORD, [{ field: HEARD, kind: 'value', value: [] }]);

/** Whether a stored replica shows that its node has joined the group later, or has had another disk in it. */
function isLatecomer(self: Address, { identity, log }: Replica): boolean {
  const isOtherDisk = (disk?: { readonly id: number } | null) => !!disk && disk.id !== identity?.id;
  const entries = log?.slice(log.start) ?? [];
  return !!identity?.joined || entries.some((each) => each.kind === 'configuration' && isOtherDisk(each.voters[self]));
}

export class ClusterRecord {
  readonly #storage: Storage;
  /** The groups of each node at its first answer. */
  readonly #heard: Map<string, readonly string[]>;
  readonly #groups = new Map<string, GroupNote>();

  private constructor(storage: Storage, fields: Readonly<Record<string, unknown>>) {
    this.#storage = storage;
    this.#heard = new Map(fields[HEARD] as [string, string[]][] | undefined);
    for (const [field, note] of Object.entries(fields))
      if (field.startsWith(GROUP)) this.#groups.set(field.slice(GROUP.length), note as GroupNote);
  }

  static async open(storage: Storage, node: string): Promise<ClusterRecord> {
    const fields = (await storage.recover(RECORD)) ?? {};
    const record = new ClusterRecord(storage, fields);
    if (!(HEARD in fields)) await record.#begin(node);
    return record;
  }

  /**
   * Writes the first record. Up to 0.9.0, disks had none, and each group was founded by all its members.
   * So a disk that has been in its groups from their beginning counts as having heard these members.
   */
  async #begin(node: string): Promise<void> {
    const notes = new Map<string, GroupNote>();
    let isFounder = true;
    for (const name of await groupsOn(this.#storage)) {
      // A damaged group fails when it is opened, and must not stop the others.
      const replica: Replica = (await this.#storage.recover(name).catch(() => undefined)) ?? {};
      notes.set(name, noteOf(replica));
      isFounder &&= !!replica.identity && !isLatecomer(address(name, node), replica);
    }
    for (const [name, note] of notes) {
      this.noteGroup(name, note);
      if (isFounder) for (const member of note.members) this.#heard.set(member, []);
    }
    this.#write(HEARD, [...this.#heard]);
  }

  hasHeard(node: string): boolean {
    return this.#heard.has(node);
  }

  noteAnswer(node: string, groups: readonly string[]): void {
    if (!this.hasHeard(node)) this.#write(HEARD, [...this.#heard.set(node, groups)]);
  }

  /** Does what `forgetCluster` does, while groups run. */
  forgetAnswers(): void {
    this.#heard.clear();
    this.#write(HEARD, []);
  }

  noteGroup(name: string, { disk, members }: GroupNote): void {
    const before = this.#groups.get(name);
    if (before && `${before.members}` === `${members}`) return;
    const note = { disk: before ? before.disk : disk, members };
    this.#groups.set(name, note);
    this.#write(GROUP + name, note);
  }

  /**
   * Whether `node` has lost nothing of the group `name`, whose empty replica it has.
   * The founders must be the members of another group. Two lists of founders could have majorities that do not meet.
   */
  vouchesFor(node: string, name: string, replica: Replica): boolean {
    const founders = membersOf(replica);
    const own = this.#groups.get(name);
    return (
      (!own || own.disk === replica.identity?.id) &&
      founders.every((founder) => founder === node || this.#heard.get(founder)?.includes(name) === false) &&
      this.#groups.values().some(({ members }) => `${members}` === `${founders}`)
    );
  }

  /** The system reports a failed disk. The next start asks again, and notes each group again. */
  #write(field: string, value: unknown): void {
    this.#storage.write(RECORD, [{ field, kind: 'value', value }]).catch(() => {});
  }
}
