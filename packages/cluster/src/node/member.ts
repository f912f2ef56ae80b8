import { GAPLESS_FIELD } from '@synod/inspector/internal';
import { publishTrace } from '@synod/inspector/publisher';
import { swim } from '@synod/machines/swim';
import { isSynodError } from '@synod/protocol';
import type { NetworkFaults } from '@synod/protocol/internal/host';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import type { FaultyTransport, SkewedClock } from '@synod/runtime';
import {
  type ClusterHandle,
  createFaultyTransport,
  createSkewedClock,
  createSystem,
  createWebSocketTransport,
  type System,
  systemClock,
} from '@synod/runtime';
import type { Skew } from '@synod/runtime/internal';
import type { MemberStatusCounts } from '../launcher/managed-cluster.ts';
import type { MemberRun, SeedMember, SwimRun, WorkerConfig } from '../launcher/member-messages.ts';
import { PeerAddresses } from './addresses.ts';
import { PauseGate } from './gate.ts';
import { MutexUser, type MutexUserEvents } from './mutex-user.ts';

/**
 * Ping timeout as a part of the period.
 * It is generous, because a process with many members and an inspector sometimes answers late.
 */
const PING_TIMEOUT = 0.45;

/** Number of periods between two full exchanges of member lists. */
const PUSH_PULL = 10;

export interface MemberEvents {
  /** The member's view of the other members has changed. */
  sees(sees: MemberStatusCounts): void;
  /** The member ended unexpectedly. */
  ended(error: unknown): void;
}

interface Start {
  readonly node: string;
  readonly seeds: readonly SeedMember[];
  readonly port: number;
  readonly rate: number;
  readonly faults: NetworkFaults;
}

/** The wrappers around the transport and the clock of a member. */
interface MemberWrappers {
  readonly addresses: PeerAddresses;
  readonly gate: PauseGate;
  readonly transport: FaultyTransport;
  readonly clock: SkewedClock;
}

/** One member in a worker process: an actor system with separate sockets, which a `PauseGate` can pause. */
export class HostedMember {
  readonly url: string;
  readonly #system: System;
  readonly #run: MemberRun;
  readonly #wrappers: MemberWrappers;
  readonly #publisher: { stop(): Promise<void> } | undefined;
  #user: MutexUser | undefined;
  #isEnding = false;

  private constructor(
    system: System,
    wrappers: MemberWrappers,
    url: string,
    { run, inspector, cluster }: WorkerConfig,
  ) {
    this.#system = system;
    this.#run = run;
    this.#wrappers = wrappers;
    this.url = url;
    const about = { pid: process.pid, cluster };
    this.#publisher =
      inspector &&
      publishTrace({
        ...inspector,
        node: system.node,
        about: { ...about, [GAPLESS_FIELD]: true },
        trace$: system.trace$,
        membership: true,
      });
  }

  /** Starts the member. Chooses another port if the previous one is in use by now. */
  static async start(start: Start, config: WorkerConfig, events: MemberEvents): Promise<HostedMember> {
    const { node, seeds, port, rate, faults } = start;
    const { cluster, run } = config;
    const addresses = new PeerAddresses();
    const inner = createWebSocketTransport({ cluster, listen: { port }, peers: addresses.of });
    const transport = createFaultyTransport(inner);
    transport.setFaults(faults);
    const clock = createSkewedClock();
    clock.skew({ rate });
    const gate = new PauseGate({ transport, clock });
    const outer = { node, transport: gate.transport, clock: gate.clock, traceClock: systemClock, log: false } as const;
    try {
      const system =
        run.kind === 'swim'
          ? await createSystem({ ...outer, cluster, membership: membershipOf(run, seeds) })
          : await createSystem(outer);
      const member = new HostedMember(system, { addresses, gate, transport, clock }, inner.url, config);
      member.#tell(events);
      return member;
    } catch (error) {
      if (port === 0 || !isSynodError(error, 'PORT_IN_USE')) throw error;
      return HostedMember.start({ ...start, port: 0 }, config, events);
    }
  }

  /** Starts to share a resource with the members at these addresses. The member sends no request before `begin`. */
  async share(urls: Readonly<Record<string, string>>, events: MutexUserEvents): Promise<void> {
    if (this.#run.kind !== 'mutex') return;
    const { addresses, gate } = this.#wrappers;
    addresses.put(urls);
    const peers = Object.keys(urls).filter((node) => node !== this.#system.node);
    this.#user = await MutexUser.start(this.#system, gate, this.#run, peers, events);
  }

  begin(): void {
    this.#user?.begin();
  }

  /** Notifies this member that `peer` is permanently down. */
  down(peer: string): void {
    this.#user?.down(peer);
  }

  pause(): void {
    this.#wrappers.gate.pause();
  }

  resume(): void {
    this.#wrappers.gate.resume();
  }

  /** Replaces the faults of the member's links. `told`: the event for its trace. */
  setFaults(faults: NetworkFaults, told?: FaultEvent): void {
    this.#wrappers.transport.setFaults(faults);
    if (told) this.#system.fault(told);
  }

  skew(skew: Skew, told: FaultEvent): void {
    this.#wrappers.clock.skew(skew);
    this.#system.fault(told);
  }

  /** Ends the member without a shutdown. */
  async kill(): Promise<void> {
    this.#isEnding = true;
    await this.#system.kill();
    await this.#publisher?.stop();
  }

  /** Shuts the member down. Kills it if it is paused. */
  async stop(): Promise<void> {
    if (this.#wrappers.gate.isPaused) return this.kill();
    this.#isEnding = true;
    await this.#system.shutdown();
    await this.#publisher?.stop();
  }

  #tell({ sees, ended }: MemberEvents): void {
    let due = false;
    void this.#system.closed.then((error) => {
      if (!this.#isEnding) ended(error);
    });
    const { node, cluster } = this.#system;
    if (!cluster) return;
    const tell = () => {
      due = false;
      if (!this.#isEnding) sees(seenBy(node, cluster));
    };
    // One message may cause many events; report them once.
    cluster.events$.subscribe(() => {
      if (!due) setImmediate(tell);
      due = true;
    });
    tell();
  }
}

const membershipOf = ({ periodMs }: SwimRun, seeds: readonly SeedMember[]) =>
  swim({
    seeds,
    periodMs,
    pingTimeoutMs: Math.round(periodMs * PING_TIMEOUT),
    suspicionMinMs: 4 * periodMs,
    pushPullMs: PUSH_PULL * periodMs,
    // A member keeps no data on disk. Without a new epoch, facts that it published before a restart would look forged.
    gossip: { epoch: Date.now() },
  });

/** The number of other members that a node sees in each status. */
function seenBy(node: string, { members, gone }: ClusterHandle): MemberStatusCounts {
  const counts = { alive: 0, suspect: 0, dead: 0, left: 0 };
  for (const member of [...members, ...gone]) if (member.node !== node) counts[member.status]++;
  return counts;
}
