import type { RandomStream } from '@synod/protocol/internal/values';
import { type ReplicaStatus, recoverGroups } from '@synod/replicated';
import type { SimulatedDisk } from '../disk.ts';
import { Fleet } from './fleet.ts';
import type { Booking } from './journal.ts';
import { checkService, succeeds } from './service.ts';

interface Backup {
  readonly node: string;
  readonly disk: SimulatedDisk;
  /** The bookings that the disk certainly has. */
  readonly journal: readonly Booking[];
}

/** The time within which running nodes connect, in milliseconds. */
const MEETING_MS = 35_000;

/** Follows the restore guide in its three cases, or recovers the wrong nodes. The members keep their names. */
export class Restores {
  readonly #fleet: Fleet;
  readonly #members: readonly string[];
  readonly #random: RandomStream;

  constructor(fleet: Fleet, members: readonly string[], random: RandomStream) {
    this.#fleet = fleet;
    this.#members = members;
    this.#random = random;
  }

  /** All disks but one are lost. Later, one of them turns up again, and its node starts with it. */
  async afterLostDisks(): Promise<void> {
    const fleet = this.#fleet;
    const backup = await this.#backUp();
    const other = this.#members.find((node) => node !== backup.node);
    const former = other && fleet.world.disk(other);
    await this.#restore(fleet, backup);
    if (!former || this.#members.length < 3) return;
    await fleet.stop(other);
    const attach = fleet.world.erase(other, former);
    await fleet.start(other);
    await fleet.world.sleep(10_000);
    fleet.world.check('a former member stays out', !(await fleet.read(other)) && `${other} serves reads`);
    await succeeds(fleet.world, 'a command succeeds', () => fleet.write(backup.node));
    await fleet.stop(other);
    attach();
    await fleet.start(other);
  }

  /** The group works on after a backup, and goes back to it once or twice. */
  async fromBackup(): Promise<void> {
    const backup = await this.#backUp();
    await this.#fleet.start(backup.node);
    await checkService(this.#fleet, this.#members);
    for (let left = this.#random.integer(1, 2); left > 0; left--) await this.#restore(this.#fleet, backup);
  }

  /** The copy starts while its original is down. Both clusters then run side by side. */
  async toStaging(): Promise<void> {
    const production = this.#fleet;
    const backup = await this.#backUp();
    const staging = new Fleet(production.world, production.plan, 'staging');
    for (const [node, setup] of production.setups) staging.setups.set(node, setup);
    await this.#restore(staging, backup);
    await production.start(backup.node);
    for (const fleet of [production, staging]) await checkService(fleet, this.#members);
    for (const node of this.#members) await staging.stop(node);
  }

  /** Recovers two or more nodes, and empties the others. Then keeps the group of one. */
  async onSeveralNodes(): Promise<unknown> {
    const fleet = this.#fleet;
    const random = this.#random;
    if (this.#members.length < 2) return false;
    const backup = await this.#backUp();
    const others = random.shuffle(this.#members.filter((node) => node !== backup.node));
    await Promise.all(others.map((node) => fleet.stop(node)));
    const recovered = [backup.node, ...others.slice(0, random.integer(1, others.length))];
    for (const node of this.#members)
      await (recovered.includes(node) ? this.#recover(fleet, node) : fleet.world.erase(node));
    fleet.goBackTo(backup.journal);
    for (const node of others) fleet.unaware.add(node);
    await this.#meet(this.#members, random.pick(recovered), random.pick([recovered, this.#members]));
    for (const node of recovered) await this.#checkStopped(node);
    return this.#keep(backup);
  }

  /** Recovers a node while the others still run. Then keeps either group. */
  async besideMajority(): Promise<unknown> {
    const fleet = this.#fleet;
    if (this.#members.length < 3) return false;
    const backup = await this.#backUp();
    const others = this.#members.filter((node) => node !== backup.node);
    await this.#recover(fleet, backup.node);
    await this.#meet([backup.node], backup.node, others);
    await this.#checkStopped(backup.node);
    for (const node of others) await succeeds(fleet.world, 'a command succeeds', () => fleet.write(node));
    if (this.#random.chance(0.5)) return this.#empty([backup.node]);
    fleet.goBackTo(backup.journal);
    for (const node of others) fleet.unaware.add(node);
    return this.#keep(backup);
  }

  /** Starts `nodes`, and lets all members meet. The node `late` may be cut off from `apart` at first. */
  async #meet(nodes: readonly string[], late: string, apart: readonly string[]): Promise<void> {
    const fleet = this.#fleet;
    const random = this.#random;
    const isCut = random.chance(0.5);
    const isApart = (one: string, other: string) => isCut && one === late && apart.includes(other);
    const heal = fleet.world.network.cut((from, to) => isApart(from, to) || isApart(to, from));
    for (const node of random.shuffle(nodes)) {
      await fleet.start(node, { nodes: this.#members, join: true });
      await fleet.world.sleep(random.pick([0, 0, 3_000]));
    }
    heal();
    await fleet.world.sleep(MEETING_MS);
  }

  async #checkStopped(node: string): Promise<void> {
    const fleet = this.#fleet;
    const { journal, locks } = fleet.running.get(node) ?? {};
    const problems = [journal, locks].flatMap((group) => (group ? [group.status().problem?.code] : []));
    const codes = [await fleet.write(node), await fleet.read(node), ...problems];
    const serves = codes.some((code) => code !== 'REPLICATED_GROUP_MISMATCH');
    fleet.world.check('a rival stops a recovered node', serves && `${node} answers ${JSON.stringify(codes)}`);
  }

  /** Keeps the group of a recovered node, which must not serve before its rivals are empty. */
  async #keep(backup: Backup): Promise<void> {
    const fleet = this.#fleet;
    const kept = backup.node;
    const groupsOf = (node: string) =>
      [fleet.running.get(node)?.journal, fleet.running.get(node)?.locks].flatMap((group) => group?.status() ?? []);
    // The former group also lists the kept node as a voter, but has no problem.
    const isOwn = ({ members, problem }: ReplicaStatus) => members.voters.includes(kept) && problem !== undefined;
    const foreign = this.#members.filter((node) => !groupsOf(node).every(isOwn));
    // A node whose two replicas have joined different groups is emptied too, and its vote is then missing.
    const losesVoter = foreign.some((node) => groupsOf(node).some(isOwn));
    await Promise.all(foreign.map((node) => fleet.stop(node)));
    if (this.#random.chance(0.5)) await fleet.restart(kept);
    await fleet.world.sleep(5_000);
    await this.#checkStopped(kept);
    if (!losesVoter) return this.#empty(foreign);
    fleet.world.count('second recovery');
    fleet.unaware.clear();
    return this.#restore(fleet, backup);
  }

  async #empty(nodes: readonly string[]): Promise<void> {
    const fleet = this.#fleet;
    await Promise.all(nodes.map((node) => fleet.stop(node)));
    fleet.unaware.clear();
    for (const node of nodes) fleet.world.erase(node);
    for (const node of nodes) await fleet.start(node, { nodes: this.#members, join: true });
  }

  /** Stops a member, and copies its disk. */
  async #backUp(): Promise<Backup> {
    const fleet = this.#fleet;
    const node = this.#random.pick(this.#members);
    let journal: readonly Booking[] = [];
    const keep = (read: readonly Booking[]) => {
      journal = [...read];
    };
    await succeeds(fleet.world, 'each replica catches up', () => fleet.read(node, keep));
    // A leader may answer before its own disk has an entry.
    await fleet.world.sleep(100);
    await fleet.stop(node);
    return { node, journal, disk: await fleet.world.disk(node).copy(node) };
  }

  async #restore(fleet: Fleet, { node, disk, journal }: Backup): Promise<void> {
    const { world } = fleet;
    await Promise.all(this.#members.map((each) => fleet.stop(each)));
    for (const each of this.#members)
      world.erase(fleet.machineOf(each), each === node ? await disk.copy(node) : undefined);
    fleet.goBackTo(journal);
    if (this.#random.chance(0.5)) await this.#recover(fleet, node, this.#random.between(0, 4));
    await this.#recover(fleet, node);
    for (const each of this.#random.shuffle(this.#members))
      await fleet.start(each, { nodes: this.#members, join: true });
    await checkService(fleet, this.#members);
  }

  /** With `crashMs`, the power fails after that time. */
  async #recover(fleet: Fleet, node: string, crashMs?: number): Promise<void> {
    const { world } = fleet;
    const tool = await world.start(fleet.machineOf(node), { node, hasTransport: false });
    const recovery = recoverGroups({
      system: tool.system,
      peers: this.#members.filter((each) => each !== node),
      tokensAbove: this.#random.chance(0.5) ? 'clock' : fleet.highestToken,
      confirm: () => true,
    });
    if (crashMs !== undefined) world.count('interrupted recovery');
    await (crashMs === undefined ? recovery : Promise.race([recovery, world.sleep(crashMs)]));
    world.kill(tool);
  }
}
