import { assert } from '@synod/protocol';
import type { MemberStatus, MemberView, Metadata } from '@synod/protocol/internal/host';
import type { MemberEvent } from './cluster.ts';
import { incarnationIdOf } from './metadata.ts';

/** Maximum number of former members to list. */
const MAX_GONE = 1_000;

const isUp = (status: MemberStatus | undefined): boolean => status === 'alive' || status === 'suspect';

/** The result of applying an update from the membership protocol. */
export interface MembershipChange {
  readonly events: readonly MemberEvent[];
  /** Why all actors of the node have ended, if they have. */
  readonly ended: string | undefined;
}

const NOTHING: MembershipChange = { events: [], ended: undefined };

/** Tracks current and former members, and turns membership updates into events. */
export class MemberTable {
  readonly #self: string;
  /** Whether a dead member stays listed until `markDown` is called. */
  readonly #waits: boolean;
  readonly #present = new Map<string, MemberView>();
  /** Former members, in order of departure. */
  readonly #gone = new Map<string, MemberView>();
  #hasJoined = false;

  constructor(self: string, metadata: Metadata, waits: boolean) {
    this.#self = self;
    this.#waits = waits;
    this.#present.set(self, { node: self, status: 'alive', incarnation: 0, metadata });
  }

  get present(): readonly MemberView[] {
    return [...this.#present.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  get gone(): readonly MemberView[] {
    return [...this.#gone.values()];
  }

  get self(): MemberView {
    const self = this.#present.get(this.#self);
    assert(self, 'a node is a member for itself');
    return self;
  }

  /** Returns the current members, unsorted and without copying. */
  all(): Iterable<MemberView> {
    return this.#present.values();
  }

  get(node: string): MemberView | undefined {
    return this.#present.get(node);
  }

  has(node: string): boolean {
    return this.#present.has(node);
  }

  /** Why the actors of a node have ended, if it is known to be gone. */
  endOf(node: string): string | undefined {
    const gone = this.#gone.get(node);
    return gone && reasonOf(gone.status);
  }

  /** The incarnation of a node that this side has declared down, if any. */
  downedLifeOf(node: string): string | undefined {
    const gone = this.#gone.get(node);
    return this.#waits && gone?.status === 'dead' ? incarnationIdOf(gone) : undefined;
  }

  /** Whether an update concerns an incarnation that this side has declared down. */
  isDowned(member: MemberView): boolean {
    const incarnationId = this.downedLifeOf(member.node);
    return incarnationId !== undefined && incarnationId === incarnationIdOf(member);
  }

  /** Replaces this node's metadata. */
  describe(metadata: Metadata): MemberEvent {
    const member = { ...this.self, metadata };
    this.#present.set(this.#self, member);
    return { type: 'updated', member };
  }

  /** Applies an update from the membership protocol. */
  take(member: MemberView): MembershipChange {
    const before = this.#present.get(member.node);
    if (member.node === this.#self) return this.#own(member);
    if (isUp(member.status)) return this.#up(member, before);
    const undecided = this.#waits && member.status === 'dead';
    if (!before) return NOTHING;
    if (!undecided) return this.#remove(member);
    this.#present.set(member.node, member);
    return before.status === 'dead' ? NOTHING : { events: [{ type: 'unreachable', member }], ended: undefined };
  }

  /** Declares a member's current incarnation down. */
  markDown(node: string): MembershipChange {
    const member = this.#present.get(node);
    if (!member) return NOTHING;
    return this.#remove({ ...member, status: 'dead' });
  }

  /** An update about this node means that it has joined. Its local metadata stays authoritative. */
  #own({ incarnation }: MemberView): MembershipChange {
    const member = { ...this.self, incarnation };
    this.#present.set(this.#self, member);
    const events: MemberEvent[] = this.#hasJoined ? [] : [{ type: 'joined', member }];
    this.#hasJoined = true;
    return { events, ended: undefined };
  }

  /** Forgets all other members after this node has left, and returns their names. */
  forgetOthers(): readonly string[] {
    const others = [...this.#present.keys()].filter((node) => node !== this.#self);
    for (const node of others) this.#present.delete(node);
    return others;
  }

  #up(member: MemberView, before: MemberView | undefined): MembershipChange {
    this.#gone.delete(member.node);
    this.#present.set(member.node, member);
    const hasRestarted = before !== undefined && incarnationIdOf(before) !== incarnationIdOf(member);
    const events: MemberEvent[] = [];
    if (!before || hasRestarted) events.push({ type: 'joined', member });
    else if (member.status === 'alive' && before.status !== 'alive') events.push({ type: 'recovered', member });
    else if (!sameMetadata(before, member)) events.push({ type: 'updated', member });
    if (member.status === 'suspect' && (hasRestarted || before?.status !== 'suspect')) {
      events.push({ type: 'suspected', member });
    }
    return { events, ended: hasRestarted ? 'node-restarted' : undefined };
  }

  #remove(member: MemberView): MembershipChange {
    this.#present.delete(member.node);
    this.#gone.delete(member.node);
    this.#gone.set(member.node, member);
    const [oldest] = this.#gone.keys();
    if (this.#gone.size > MAX_GONE && oldest !== undefined) this.#gone.delete(oldest);
    return { events: [{ type: member.status === 'left' ? 'left' : 'died', member }], ended: reasonOf(member.status) };
  }
}

const reasonOf = (status: MemberStatus): string => (status === 'left' ? 'node-left' : 'node-dead');

const sameMetadata = ({ metadata: a }: MemberView, { metadata: b }: MemberView): boolean => {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
};
