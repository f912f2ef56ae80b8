import type { MemberHeard, MembershipRequest, MemberView, Metadata } from '@synod/protocol/internal/host';
import type { MemberEvent } from './cluster.ts';
import type { ControlMessage } from './control.ts';
import type { Defeat } from './defeat.ts';
import type { ClusterHost } from './host.ts';
import type { MemberTable } from './members.ts';
import { incarnationIdOf, joinOrderOf, METADATA_KEYS, nextJoinOrder } from './metadata.ts';
import { type ClusterOptions, splitBrainWarning } from './options.ts';
import { Reconnector } from './reconnector.ts';
import { SplitBrainResolver } from './resolver.ts';
import { RollCallResolver } from './roll-call.ts';
import type { SplitDecision } from './split-brain.ts';

interface PartitionsHost extends Pick<ClusterHost, 'node' | 'clock' | 'transport' | 'warn'> {
  ask(request: MembershipRequest): void;
  sendControl(node: string, message: ControlMessage): void;
  /** Declares another member down. */
  remove(node: string): void;
  describe(metadata: Metadata): void;
  /** Stops this node. */
  down(why: string): void;
}

/** A node's handling of partitions: it searches for the other side and, with `splitBrain`, decides which side stops. */
export class Partitions {
  readonly #host: PartitionsHost;
  readonly #members: MemberTable;
  readonly #reconnector: Reconnector | undefined;
  readonly #rollCall: RollCallResolver | undefined;
  readonly #resolver: SplitBrainResolver | undefined;
  /** The nodes that this side has declared down, and that have declared this node down. */
  #rivals: readonly string[] = [];
  readonly #hasAges: boolean;
  #hasMetOthers = false;
  /** A defeat that has overtaken the table with which its sender admits this node. */
  #earlyDefeat: { readonly by: string; readonly defeat: Defeat } | undefined;

  constructor(options: ClusterOptions, members: MemberTable, host: PartitionsHost) {
    this.#host = host;
    this.#members = members;
    const { splitBrain, membership } = options;
    const { calls } = membership;
    this.#reconnector = calls && new Reconnector(calls, { ...host, forget: (node) => host.transport?.forget?.(node) });
    this.#hasAges = splitBrain?.strategy === 'keep-oldest';
    if (!splitBrain) return;
    const decided = (decision: SplitDecision, dead: readonly string[]) => {
      if (decision === 'down') return host.down('this side of a split must stop');
      for (const node of dead) host.remove(node);
    };
    const tell = (member: MemberView, defeat: Defeat) =>
      host.sendControl(member.node, { type: 'Defeat', life: incarnationIdOf(member) ?? '', ...defeat });
    const resolverHost = { ...host, members: () => members.all(), self: () => members.self, decided, tell };
    if (calls) this.#rollCall = new RollCallResolver(splitBrain, calls, resolverHost);
    else this.#resolver = new SplitBrainResolver(splitBrain, resolverHost);
    const warning = splitBrainWarning(splitBrain, calls);
    if (warning) host.warn('SPLIT_BRAIN_UNSAFE', warning);
  }

  /** Call after every change of a member. */
  update(node: string, events: readonly MemberEvent[]): void {
    for (const event of events) this.#reconnector?.update(event);
    const member = this.#members.get(node);
    if (member) this.#rollCall?.update(member);
    if (member && this.#earlyDefeat?.by === node) this.toldOfDefeat(node, this.#earlyDefeat.defeat);
    for (const { type } of events) if (type === 'left' || type === 'died') this.#rollCall?.[type](node);
    this.#resolver?.update();
    if (!member || node === this.#host.node || this.#hasMetOthers) return;
    this.#hasMetOthers = true;
    // A node that joins has no age yet. If both have one, this node is a restarted seed that has met the older cluster.
    if (joinOrderOf(member) && joinOrderOf(this.#members.self)) this.#host.clock.defer(() => this.takeAge());
  }

  /** Makes this node the youngest member. */
  takeAge(): void {
    if (!this.#hasAges) return;
    const age = String(nextJoinOrder(this.#members.all()));
    this.#host.describe({ ...this.#members.self.metadata, [METADATA_KEYS.age]: age });
  }

  heard({ node, isAnswer }: MemberHeard): void {
    this.tellIfDowned(node);
    this.#rollCall?.heard(node, isAnswer);
    this.#reconnector?.heard(node);
  }

  /** Tells a node to stop if this side has declared it down. A later incarnation ignores the message. */
  tellIfDowned(node: string): void {
    const life = this.#members.downedLifeOf(node);
    if (life !== undefined) this.#host.sendControl(node, { type: 'Down', life });
  }

  /**
   * Handles another node's demand to stop.
   * Sides that knew different members can declare each other down; then only the smaller one stops.
   */
  toldToStop(by: string): void {
    const isDowned = (node: string) => this.#members.downedLifeOf(node) !== undefined;
    if (isDowned(by)) {
      this.#rivals = [...new Set([...this.#rivals, by])].filter(isDowned);
      const own = this.#members.present.map(({ node }) => node);
      const lead = own.length - this.#rivals.length;
      const hasLowestName = own.some((node) => this.#rivals.every((rival) => node < rival));
      if (lead > 0 || (lead === 0 && hasLowestName)) return;
    }
    this.#host.down(`${by} is on the side that continued`);
  }

  /** Handles a member's word that this node has joined a losing side. */
  toldOfDefeat(by: string, defeat: Defeat): void {
    this.#earlyDefeat = this.#members.has(by) ? undefined : { by, defeat };
    if (!this.#earlyDefeat) this.#rollCall?.inherit(defeat);
  }

  close(): void {
    for (const part of [this.#reconnector, this.#rollCall, this.#resolver]) part?.close();
  }
}
