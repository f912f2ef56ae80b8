import type { RandomStream } from '@synod/protocol/internal/values';
import { recoverGroups } from '@synod/replicated';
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

/** Follows the restore guide in its three cases. The members keep their names. */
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

  /** Stops a member, and copies its disk. */
  async #backUp(): Promise<Backup> {
    const [fleet, node] = [this.#fleet, this.#random.pick(this.#members)];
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
