import type { MemberChanged, MembershipRefused, Metadata } from '@synod/protocol/internal/host';
import {
  compareClaims,
  compareMetadata,
  isRefutable,
  isUp,
  memberChanged,
  nextIncarnation,
  refusalEvent,
  sameMetadata,
  suspicionOf,
} from './claims.ts';
import type { SwimContext } from './context.ts';
import { MAX_HEALTH } from './health.ts';
import { MAX_INCARNATION, MAX_MEMBERS, MAX_NAME_CONFLICTS } from './limits.ts';
import type { Update } from './messages.ts';
import { queueUpdates } from './rumors.ts';
import type { SpreadStatus, StatusEvent, StatusTimeout } from './status-rules.ts';
import { stepStatus } from './status-step.ts';

// Processes claims (§4.2). A member refutes claims about itself. The chart in status.ts decides on claims about others.

interface Timer {
  readonly id: string;
  readonly delayMs: number;
  readonly event: StatusTimeout;
}

/** A claim of `from` as an event of the status chart. */
function eventOf(update: Update, from: string, at: number): StatusEvent {
  if (update.status === 'suspect') return { type: 'Suspect', update, at };
  if (update.status === 'dead') return { type: 'Confirm', update: suspicionOf(update, from), at };
  return { type: update.status === 'alive' ? 'Alive' : 'Leave', update, at };
}

/** Accumulates the effects of all claims in a message into one step. */
class ClaimProcessor {
  readonly #emit: (MemberChanged | MembershipRefused)[] = [];
  readonly #cancel: string[] = [];
  readonly #set = new Map<string, Timer>();
  readonly #before: SwimContext;
  #context: SwimContext;
  readonly #at: number;
  /** The source of the claims; this member itself for its own observations. */
  readonly #from: string;
  /** The updates to disseminate, newest last. */
  readonly #news = new Map<string, Update>();
  /** A member that knew no others disseminates nothing, because the sender already has these updates. */
  readonly #isAlone: boolean;

  constructor(context: SwimContext, from: string, at: number) {
    this.#before = context;
    this.#context = context;
    this.#from = from;
    this.#at = at;
    this.#isAlone = context.members.size <= 1;
  }

  get outcome() {
    if (this.#news.size > 0) this.#change({ rumors: queueUpdates(this.#context.rumors, this.#news) });
    return {
      emit: this.#emit,
      cancel: this.#cancel,
      set: [...this.#set.values()],
      ...(this.#context !== this.#before && { change: this.#context }),
    };
  }

  hear(said: Update): void {
    const { node, members } = this.#context;
    if (!this.#isCredible(said)) return this.#refuse('INCARNATION_OVERFLOW', OVERFLOW(said));
    const known = members.get(said.node);
    if (said.node === node) return this.#hearOfSelf(said, known as Update);
    // Most claims repeat the known one, and need no step. A repeated suspicion may have another accuser.
    if (known && said.status !== 'suspect' && compareClaims(said, known) === 0) return;
    if (!known && isUp(said) && members.size >= MAX_MEMBERS) return this.#refuse('MEMBERS_FULL', FULL);
    this.step(said.node, known, eventOf(said, this.#from, this.#at));
  }

  /** Runs the status chart of a member, stores its state, and collects its effects. */
  step(node: string, known: Update | undefined, event: StatusEvent): void {
    const { entry, suspicions, effects } = stepStatus(this.#context, node, known, event);
    if (suspicions !== this.#context.suspicions) this.#change({ suspicions });
    if (entry && entry !== known) this.#hold(entry, known);
    if (known && !entry) this.#remove(node);
    for (const effect of effects) {
      if (effect.kind === 'setTimer') this.#arm({ ...effect, event: effect.event as StatusTimeout });
      else if (effect.kind === 'cancelTimer') this.#unset(effect.id);
      else if (effect.kind === 'emit' && entry && !this.#isAlone) {
        const { by } = effect.event as SpreadStatus;
        this.#tell(by !== undefined && entry.status === 'suspect' ? { ...entry, by } : entry);
      }
    }
  }

  /** An irrefutable claim is accepted only from the member that it concerns, or from direct observation. */
  #isCredible(said: Update): boolean {
    const isWitness = this.#from === said.node || this.#from === this.#context.node;
    return said.incarnation <= MAX_INCARNATION && (isWitness || isRefutable(said));
  }

  /** §4.2: a member that learns that it is suspected announces that it is alive, with a new incarnation. */
  #hearOfSelf(update: Update, own: Update): void {
    if (own.status === 'left') return;
    // The sender of an outdated accusation missed the refutation. Spread it again, or the suspicion would expire there.
    if (update.incarnation < own.incarnation) return update.status === 'alive' ? undefined : this.#tell(own);
    if (update.status === 'alive') return this.#hearOfNamesake(update, own);
    const { health, settings } = this.#context;
    this.#renew(update.incarnation + 1, own.metadata);
    // A member that has to refute was too slow to answer in time (Lifeguard §IV-A).
    if (settings.lifeguard.health) this.#change({ health: Math.min(MAX_HEALTH, health + 1) });
  }

  /**
   * Handles a claim that another instance with this member's name is alive.
   * Usually it is outdated, from before a restart. If such claims keep coming, a second process uses the name.
   * The order of their metadata then decides which one yields, or they would raise their incarnations forever.
   */
  #hearOfNamesake(update: Update, own: Update): void {
    const isSame = sameMetadata(update.metadata, own.metadata);
    if (isSame && update.incarnation === own.incarnation) return;
    // Nothing to refute: the claim differs only in its incarnation.
    if (isSame) return this.#renew(update.incarnation, own.metadata);
    if (update.incarnation === MAX_INCARNATION) return this.#refuse('INCARNATION_OVERFLOW', OVERFLOW(update));
    const { rivalry } = this.#context;
    if (rivalry >= MAX_NAME_CONFLICTS) {
      this.#refuse('NODE_DUPLICATE', DUPLICATE(update));
      if (compareMetadata(own.metadata, update.metadata) > 0) return;
    } else this.#change({ rivalry: rivalry + 1 });
    this.#renew(update.incarnation + 1, own.metadata);
  }

  #renew(incarnation: number, metadata: Metadata): void {
    const { own, change } = nextIncarnation(this.#context, incarnation, metadata);
    this.#change(change);
    this.#tell(own);
  }

  #hold(update: Update, known: Update | undefined): void {
    const { members, order, size } = this.#context;
    this.#change({
      members: members.set(update.node, update),
      size: size + Number(isUp(update)) - Number(isUp(known)),
      // A forgotten member may still be in this round's probe order.
      ...(!known && { order: order.push(update.node) }),
    });
    if (known?.status !== update.status || !sameMetadata(known.metadata, update.metadata))
      this.#emit.push(memberChanged(update, known));
  }

  #remove(node: string): void {
    const { members, rumors } = this.#context;
    this.#change({ members: members.delete(node), rumors: rumors.filter(({ update }) => update.node !== node) });
  }

  #arm({ id, delayMs, event }: Timer): void {
    this.#cancel.push(id);
    this.#set.set(id, { id, delayMs, event });
  }

  #unset(id: string): void {
    this.#cancel.push(id);
    this.#set.delete(id);
  }

  #tell(update: Update): void {
    if (!isRefutable(update)) return;
    this.#news.delete(update.node);
    this.#news.set(update.node, update);
  }

  #refuse(code: string, text: string): void {
    this.#emit.push(refusalEvent(code, text));
  }

  /** Copies the context only once, because a message may have many claims. */
  #change(change: Partial<SwimContext>): void {
    if (this.#context === this.#before) this.#context = { ...this.#before };
    Object.assign(this.#context, change);
  }
}

/** Processes the claims of `from`, which may be this member. Newer claims are accepted and disseminated. */
export function processClaims(context: SwimContext, updates: readonly Update[], from: string, at: number) {
  const hearing = new ClaimProcessor(context, from, at);
  for (const update of updates) hearing.hear(update);
  return hearing.outcome;
}

/** Passes the end of a member's suspicion or retention to its status chart. */
export function processTimeout(context: SwimContext, event: StatusTimeout & { readonly at: number }) {
  const hearing = new ClaimProcessor(context, context.node, event.at);
  hearing.step(event.node, context.members.get(event.node), event);
  return hearing.outcome;
}

const OVERFLOW = ({ node, status, incarnation }: Update): string =>
  `A claim that ${node} is ${status} in incarnation ${incarnation} was refused: the last one that can be refuted is ${MAX_INCARNATION - 1}; look at the program that made it.`;
const DUPLICATE = ({ node }: Update): string =>
  `Another process is a member under the name ${node}; rename one of the two.`;
const FULL = `A member was refused: a cluster has ${MAX_MEMBERS} at most; split it.`;
