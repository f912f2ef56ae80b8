import { upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { MemberChange } from '@synod/replicated';
import { injectNodeFault } from '../faults.ts';
import type { SimulatedWorld } from '../world.ts';
import { repairRandomApply } from './differences.ts';
import type { Fleet } from './fleet.ts';
import { backUpLagging, changeApply, changeApplyOfAll } from './guards.ts';
import type { Change } from './plan.ts';
import { Restores } from './restores.ts';
import { checkService, succeeds } from './service.ts';

/** How long a mistake lasts before the operator reads the logs, in milliseconds. */
const MISTAKE_MS = 16_000;

/** Changes a group of replicas, makes mistakes, and corrects them as the manual says. */
export class Operator {
  readonly #fleet: Fleet;
  readonly #world: SimulatedWorld;
  readonly #random: RandomStream;
  #members: string[] = [];
  #names = 0;
  #release = 1;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#world = fleet.world;
    this.#random = fleet.world.random('operator');
  }

  async found(): Promise<void> {
    this.#members = this.#newNames(this.#fleet.plan.size);
    for (const node of this.#members) await this.#startNew(node, this.#members);
    await this.#checkService();
  }

  async make(change: Change): Promise<void> {
    this.#world.note(`change: ${change}`);
    this.#fleet.logged.clear();
    const restores = new Restores(this.#fleet, this.#members, this.#random);
    const changes: Record<Change, () => Promise<unknown>> = {
      deployment: () => this.#roll(this.#members, ++this.#release),
      rollback: () => this.#rollBack(),
      'new addresses': () => Promise.all(this.#members.map((node) => this.#fleet.restart(node, {}, true))),
      'new member': () => this.#add(this.#newNames(1)),
      'removal beside a dead member': () => this.#removeBesideDead(),
      'growth by peers': () => this.#growByPeers(false),
      'growth by peers while cut off': () => this.#growByPeers(true),
      'shrinking by peers': () => this.#shrinkByPeers(),
      'empty disk': () => this.#emptyDisk(),
      'empty disks of a majority': () => this.#emptyMajority(),
      'random apply': () => repairRandomApply(this.#fleet, this.#members, this.#random),
      burst: () => Promise.all(upTo(200).map(() => this.#fleet.write(this.#random.pick(this.#members)))),
      'restore from one disk': () => restores.afterLostDisks(),
      'restore from a backup': () => restores.fromBackup(),
      'copy to staging': () => restores.toStaging(),
      'recovery of several nodes': () => restores.onSeveralNodes(),
      'recovery beside a majority': () => restores.besideMajority(),
      'changed apply': () => changeApply(this.#fleet, this.#members, this.#random),
      'changed apply of all': () => changeApplyOfAll(this.#fleet, this.#members, this.#random),
      'backup of a lagging node': () => backUpLagging(this.#fleet, this.#members, this.#random),
    };
    // A change returns false if the group has the wrong size for it.
    if ((await changes[change]()) !== false) this.#world.count(change);
    await this.#checkService();
  }

  #newNames = (count: number): string[] => upTo(count).map(() => `n${++this.#names}`);

  #startNew = (node: string, nodes: readonly string[], join = false): Promise<void> =>
    this.#fleet.start(node, { release: this.#release, nodes, join });

  /** Restarts `nodes` one at a time with another release. */
  async #roll(nodes: readonly string[], release: number): Promise<void> {
    const fleet = this.#fleet;
    const random = this.#random;
    for (const node of random.shuffle(nodes)) {
      await fleet.restart(node, { release });
      const other = random.pick(this.#members);
      const forMs = random.between(0, 6_000);
      const target = { node, other, forMs, process: fleet.running.get(other)?.incarnation.process };
      const fault = random.pick(['cut link', 'pause', 'hung disk'] as const);
      const repair = fleet.plan.hasFaults && random.chance(0.5) && injectNodeFault(this.#world, random, fault, target);
      await this.#world.sleep(forMs);
      if (repair) repair();
    }
  }

  /** Deploys to some or all nodes, and rolls some or all back, although new commands may have taken effect. */
  async #rollBack(): Promise<void> {
    const some = () => this.#members.filter((_, at) => at === 0 || this.#random.chance(0.8));
    await this.#roll(some(), ++this.#release);
    await this.#roll(some(), this.#release - 1);
    await this.#roll(this.#members, this.#release);
  }

  async #add(nodes: readonly string[]): Promise<void> {
    for (const node of nodes) await this.#startNew(node, [], true);
    await succeeds(this.#world, 'a change of members succeeds', () => this.#change({ add: nodes }));
    this.#members.push(...nodes);
  }

  async #removeBesideDead(): Promise<unknown> {
    if (this.#members.length < 3) return false;
    const [caller, dead, removed] = this.#members as [string, string, string];
    await this.#fleet.stop(dead);
    await this.#change({ remove: [removed] }, caller);
    await succeeds(this.#world, 'no single call ends the quorum', () => this.#fleet.write(caller, 1));
    await this.#fleet.start(dead);
    await succeeds(this.#world, 'a change of members succeeds', () => this.#change({ remove: [removed] }, caller));
    this.#members = this.#members.filter((node) => node !== removed);
    return this.#fleet.stop(removed);
  }

  /** Lists new nodes in `peers` and forgets `join`. The new nodes are a majority of that list. */
  async #growByPeers(isCutOff: boolean): Promise<unknown> {
    const fleet = this.#fleet;
    const world = this.#world;
    if (this.#members.length > 3) return false;
    const added = this.#newNames(this.#members.length + 1);
    const nodes = [...this.#members, ...added];
    for (const node of this.#members) await fleet.restart(node, { nodes });
    const heal = isCutOff ? world.network.cut((from, to) => added.includes(from) !== added.includes(to)) : undefined;
    for (const node of added) await this.#startNew(node, nodes);
    if (heal) {
      await world.sleep(this.#random.between(0, 10_000));
      heal();
      // The transport needs this long to connect again.
      await world.sleep(30_000);
    }
    await this.#checkLogged('REPLICATED_GROUP_MISMATCH');
    await this.#checkService();
    for (const node of added) await fleet.stop(node);
    for (const node of added) world.erase(node);
    return this.#add(added.slice(0, this.#random.integer(1, 2)));
  }

  /** Stops a majority, and deletes it from `peers`. */
  async #shrinkByPeers(): Promise<unknown> {
    if (this.#members.length < 2) return false;
    const kept = this.#members.slice(0, this.#members.length >> 1);
    const gone = this.#members.slice(kept.length);
    for (const node of gone) await this.#fleet.stop(node);
    for (const node of kept) await this.#fleet.restart(node, { nodes: kept, join: false });
    await this.#checkLogged('REPLICATED_NO_LEADER');
    return Promise.all(gone.map((node) => this.#fleet.start(node)));
  }

  async #emptyDisk(): Promise<unknown> {
    if (this.#members.length < 3) return false;
    const node = this.#random.pick(this.#members);
    await this.#fleet.stop(node);
    this.#world.erase(node);
    return this.#fleet.start(node, { nodes: this.#members, join: this.#random.chance(0.5) });
  }

  /** Starts a majority without its volumes and without `join`, and then attaches the volumes again. */
  async #emptyMajority(): Promise<unknown> {
    const fleet = this.#fleet;
    const world = this.#world;
    if (this.#members.length < 3) return false;
    const nodes = this.#random.shuffle(this.#members).slice(0, (this.#members.length >> 1) + 1);
    await Promise.all(nodes.map((node) => fleet.stop(node)));
    const attachments = nodes.map((node) => world.erase(node));
    for (const node of nodes) await fleet.start(node, { nodes: this.#members, join: false });
    await this.#checkLogged('REPLICATED_GROUP_MISMATCH');
    await Promise.all(nodes.map((node) => fleet.stop(node)));
    for (const attach of attachments) attach();
    return Promise.all(nodes.map((node) => fleet.start(node)));
  }

  #change(change: MemberChange, node = this.#members[0] as string): Promise<string | undefined> {
    const call = this.#fleet.journal(node).changeMembers(change, { timeoutMs: 10_000 });
    return call.then(() => undefined, String);
  }

  async #checkLogged(code: string): Promise<void> {
    await this.#world.sleep(MISTAKE_MS);
    this.#world.check('a mistake is logged', !this.#fleet.logged.has(code) && `no node has logged ${code}`);
  }

  #checkService = (): Promise<void> => checkService(this.#fleet, this.#members);
}
