import { type Address, nodeOf, type SimulationConfiguration, streamOf } from '@synod/protocol';
import type { DurableState } from '@synod/protocol/internal/host';
import type { TraceFault } from '@synod/protocol/internal/trace';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { SimCluster } from './cluster.ts';
import { detect, scheduleDetection } from './detection.ts';
import type { DiskImage } from './disk.ts';
import { OldMessagePool } from './echoes.ts';
import { BUSIEST, type Fault, type FaultOf, type PartitionShape, type Schedule } from './faults.ts';
import type { SimNode } from './node.ts';
import { blockedLinksOf, type ResolvedPartition, resolvePartition } from './partition.ts';
import { ScheduledEvent } from './queue.ts';
import { micros, millis } from './time.ts';
import { traceFault, tracePartition } from './trace-faults.ts';

/** How long before a fault the simulator starts counting messages to find the busiest node. */
const PROBE_MS = 500;

/** Upper bounds for a perfect failure detector's delay, in milliseconds. One is drawn for each member and crash. */
const DETECTION_MS = [1, 30, 1_000];

/** Starts and ends the faults of a schedule. */
export class FaultInjector {
  /**
   * The number of faults that took effect, by name. Replaced and restored disks are counted separately from other
   * disk faults.
   */
  readonly injected: Record<string, number> = {};
  readonly #cluster: SimCluster;
  readonly #configuration: SimulationConfiguration;
  readonly #schedule: Schedule;
  readonly #stream: RandomStream;
  /** For each active fault, the function that ends it. */
  readonly #active = new Map<number, () => void>();
  /** For each fault, its trace representation and the nodes that record it. */
  readonly #traced = new Map<number, { readonly fault: TraceFault; readonly by: readonly SimNode[] }>();
  /** For each fault, the nodes' message counts when counting began. */
  readonly #probes = new Map<number, Float64Array>();
  /** By fault, the copies of the disks of all nodes. */
  readonly #copies = new Map<number, readonly DiskImage[]>();

  constructor(cluster: SimCluster, schedule: Schedule, configuration: SimulationConfiguration) {
    this.#configuration = configuration;
    this.#cluster = cluster;
    this.#schedule = schedule;
    this.#stream = streamOf(cluster.seed, 'crash');
    for (const [index, fault] of schedule.entries()) {
      if (namesBusiest(fault)) {
        cluster.queue.push(new ScheduledEvent('probe', micros(Math.max(0, fault.atMs - PROBE_MS)), index));
      }
      if (fault.kind === 'duplicate' && fault.echoes) cluster.echoes ??= new OldMessagePool(cluster.seed);
      if (fault.kind === 'disk' && fault.mode === 'restored')
        cluster.queue.push(new ScheduledEvent('copyDisks', micros(fault.copiedAtMs ?? 0), index));
      cluster.queue.push(new ScheduledEvent('faultBegins', micros(fault.atMs), index));
    }
  }

  dispatch(scheduled: ScheduledEvent): void {
    const { kind, target } = scheduled;
    if (kind === 'probe') this.#probes.set(target, this.#cluster.network.sent.slice());
    else if (kind === 'copyDisks')
      this.#copies.set(
        target,
        this.#cluster.nodes.map(({ disk }) => disk.image()),
      );
    else if (kind === 'faultBegins') this.#begin(target);
    else if (scheduled.from) detect(this.#cluster, scheduled, this.#configuration);
    else this.#end(target);
  }

  /** Ends all faults, and restarts the nodes that may restart. */
  heal(): void {
    for (const index of [...this.#active.keys()]) this.#end(index);
    // Also restart nodes that a deviation crashed.
    for (const node of this.#cluster.nodes) node.restart();
  }

  #begin(index: number): void {
    const cluster = this.#cluster;
    const fault = this.#schedule[index] as Fault;
    const isPermanent = fault.kind === 'crash' && this.#configuration.crashStop !== undefined;
    const named = this.#nodesOf(index, fault)?.filter((node) => !losesDisk(fault) || this.#mayLoseDisk(index, node));
    const nodes = isPermanent ? named?.filter(isUp).slice(0, cluster.movable.filter(isUp).length - 1) : named;
    if (nodes && nodes.length === 0) return;
    const name = losesDisk(fault) ? `${fault.mode} disk` : fault.kind;
    this.injected[name] = (this.injected[name] ?? 0) + 1;
    if (cluster.recorder)
      this.#traced.set(index, { fault: this.#traceFaultOf(index, fault, nodes), by: nodes ?? cluster.movable });
    this.#record(index, 'begin');
    const end = this.#apply(index, fault, nodes ?? []);
    const delay = () => micros(this.#stream.between(0, this.#stream.pick(DETECTION_MS)));
    if (isPermanent) return each(nodes ?? [], (node) => scheduleDetection(cluster, index, node, delay));
    this.#active.set(index, end);
    cluster.queue.push(new ScheduledEvent('faultEnds', cluster.now + micros(fault.forMs), index));
  }

  #end(index: number): void {
    const end = this.#active.get(index);
    if (!end) return;
    this.#active.delete(index);
    this.#record(index, 'end');
    end();
  }

  /** Records a fault on the nodes that it affects; a network fault, on all nodes that are not stable. */
  #record(index: number, phase: 'begin' | 'end'): void {
    const { recorder, now } = this.#cluster;
    const { fault, by = [] } = this.#traced.get(index) ?? {};
    if (!recorder || !fault) return;
    for (const { name } of by)
      recorder.record(millis(now), name, { type: 'fault', phase, id: String(index), fault, by: 'schedule' });
  }

  #traceFaultOf(index: number, fault: Fault, nodes: readonly SimNode[] = []): TraceFault {
    const name = (node: number) => this.#cluster.nodes[node]?.name ?? '';
    if (fault.kind === 'partition') return tracePartition(this.#resolvePartition(index, fault.between), name);
    return traceFault(
      fault,
      nodes.map((node) => node.name),
      (node) => name(this.#index(node, index)),
    );
  }

  #resolvePartition(index: number, shape: PartitionShape): ResolvedPartition {
    const movable = this.#cluster.movable.map((node) => node.index);
    return resolvePartition(shape, (name) => this.#index(name, index), movable);
  }

  /** Applies a fault, and returns the function that ends it. */
  #apply(index: number, fault: Fault, nodes: readonly SimNode[]): () => void {
    const { network } = this.#cluster;
    switch (fault.kind) {
      case 'partition':
        return network.cut(blockedLinksOf(this.#resolvePartition(index, fault.between)));
      case 'crash':
        if (fault.cutsSends) for (const node of nodes) this.#cutSends(node);
        for (const node of nodes) node.hold('killed by a fault');
        return () => each(nodes, (node) => node.release());
      case 'pause':
        for (const node of nodes) node.pause(fault.timers);
        return () => each(nodes, (node) => this.#cluster.resume(node, fault.timers));
      case 'skew':
        for (const node of nodes) node.skew(fault.drift, fault.jumpMs ?? 0);
        return () => each(nodes, (node) => node.unskew(fault.drift));
      case 'disk':
        if (fault.mode === 'replaced' || fault.mode === 'restored') {
          for (const node of nodes) node.replaceDisk(this.#copies.get(index)?.[node.index]);
          return () => each(nodes, (node) => node.release());
        }
        return this.#disk(fault.mode, fault.slowness ?? 10, nodes);
      default:
        if (fault.kind === 'duplicate' && fault.echoes) return this.#echo(index, fault);
        return network.disturb(fault, (name) => this.#index(name, index));
    }
  }

  #echo(index: number, fault: FaultOf<'duplicate'>): () => void {
    const { echoes, actors } = this.#cluster;
    const [from, to] = [fault.from, fault.to].map((names) => names?.map((name) => this.#index(name, index)));
    return (echoes as OldMessagePool).begin(
      fault,
      ({ source, target }) =>
        (from?.includes(source) ?? true) && (to?.includes(actors[target]?.node.index ?? -1) ?? true),
    );
  }

  #mayLoseDisk(fault: number, node: SimNode): boolean {
    const { actors, nodes } = this.#cluster;
    const contents = ({ stable }: DiskImage) =>
      [...stable].map(([actor, state]): [Address, DurableState] => [actors[actor]?.address as Address, state]);
    const disks = new Map(nodes.flatMap(({ disk }) => contents(disk.image())));
    const copy = this.#copies.get(fault)?.[node.index];
    const loss = { node: node.name, disks, ...(copy && { copy: new Map(contents(copy)) }) };
    return this.#configuration.mayLoseDisk?.(loss) ?? true;
  }

  #disk(mode: 'slow' | 'full' | 'torn', slowness: number, nodes: readonly SimNode[]): () => void {
    for (const node of nodes) {
      if (mode === 'slow') node.disk.slowed.push(slowness);
      else if (mode === 'full') node.fill(1);
      else node.disk.torn++;
    }
    return () => {
      for (const node of nodes) {
        if (mode === 'slow') node.disk.slowed.splice(node.disk.slowed.indexOf(slowness), 1);
        else if (mode === 'full') node.fill(-1);
        else node.disk.torn--;
      }
    };
  }

  /** Drops the last few of a node's messages in flight, as if it had crashed while sending. */
  #cutSends(node: SimNode): void {
    const sent = this.#cluster.queue.all().filter(({ kind, source }) => kind === 'deliver' && source === node.index);
    for (const scheduled of sent.slice(this.#stream.integer(0, sent.length))) {
      const { envelope } = scheduled;
      scheduled.kind = 'cancelled';
      if (envelope) this.#cluster.recorder?.drop(millis(this.#cluster.now), envelope, 'fault');
    }
  }

  /** Returns the distinct nodes that a fault affects, or undefined for a network fault. */
  #nodesOf(index: number, fault: Fault): readonly SimNode[] | undefined {
    if (!('nodes' in fault)) return undefined;
    const indices = [...new Set(fault.nodes.map((name) => this.#index(name, index)))].sort((a, b) => a - b);
    return indices.flatMap((each) => this.#cluster.nodes[each] ?? []).filter((node) => !node.stable);
  }

  #index(name: string, fault: number): number {
    if (name !== BUSIEST) return this.#cluster.node(name)?.index ?? -1;
    const before = this.#probes.get(fault);
    const { sent } = this.#cluster.network;
    let busiest = this.#cluster.movable[0]?.index ?? -1;
    const count = (node: number) => (sent[node] as number) - (before?.[node] ?? 0);
    for (const { index } of this.#cluster.movable) if (count(index) > count(busiest)) busiest = index;
    return busiest;
  }
}

function each<T>(items: readonly T[], work: (item: T) => void): void {
  for (const item of items) work(item);
}

const isUp = ({ up }: SimNode): boolean => up;

const losesDisk = (fault: Fault): fault is FaultOf<'disk'> & { readonly mode: 'replaced' | 'restored' } =>
  fault.kind === 'disk' && (fault.mode === 'replaced' || fault.mode === 'restored');

const namesBusiest = (fault: Fault): boolean => JSON.stringify(fault).includes(`"${BUSIEST}"`);

/** Returns the names of the nodes that faults may affect. */
export const faultableNodes = (
  members: readonly { readonly address: `${string}@${string}`; readonly stable?: boolean }[],
) => {
  const stable = new Set(members.filter((member) => member.stable).map(({ address }) => nodeOf(address)));
  return [...new Set(members.map(({ address }) => nodeOf(address)))].filter((name) => !stable.has(name));
};
