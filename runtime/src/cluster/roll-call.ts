import type { MembershipCalls, MembershipRequest, MemberView } from '@synod/protocol/internal/host';
import { seedFrom } from '@synod/statechart/internal';
import type { Timer } from '../clock.ts';
import { type Attendance, hasLeft, NEVER, sidesOf } from './attendance.ts';
import { type Defeat, InheritedDefeat } from './defeat.ts';
import { inTurn } from './in-turn.ts';
import { incarnationIdOf } from './metadata.ts';
import type { ResolverHost } from './resolver.ts';
import { DEFAULT_STABLE_MS, resolveSplitBrain, type SplitBrainOptions } from './split-brain.ts';

/**
 * The number of rounds in `stableAfterMs`.
 * Time is counted in rounds, so that a pause of this node is no silence of the others.
 */
const STABLE_ROUNDS = 10;

/**
 * The number of further members to call in a round while one member is silent.
 * A node with no more peers than this calls all in each round.
 */
const WITNESSES = 4;

/** Maximum number of indirect calls in a round. */
const MAX_INDIRECT = 4;

interface RollCallHost extends Omit<ResolverHost, 'members'> {
  readonly node: string;
  /** Returns this node with its current metadata. */
  self(): MemberView;
  ask(request: MembershipRequest): void;
  /** Tells a member that it has joined a losing side. */
  tell(member: MemberView, defeat: Defeat): void;
}

/**
 * Resolves a split brain by calling members, so that the time of the decision does not depend on how fast the
 * membership protocol finds them dead.
 * A node stops when the members that were silent for `stableAfterMs` leave it on a losing side.
 * The winning side waits for another `stableAfterMs` before it removes a member.
 *
 * A node need not wait for a stable view before it stops: under each strategy, a side that loses also loses with more
 * unreachable members. Nodes that join a losing side stop with it.
 */
export class RollCallResolver {
  readonly #options: SplitBrainOptions;
  readonly #host: RollCallHost;
  readonly #roundMs: number;
  /** The rounds of silence after which a member counts as being on another side. */
  readonly #patience: number;
  readonly #roll = new Map<string, Attendance>();
  readonly #inherited: InheritedDefeat;
  #round = 0;
  /** When this node was last on a losing side. The silent members may have had no reason to stop until then. */
  #losingAt = 0;
  #timer: Timer | undefined;

  constructor(options: SplitBrainOptions, { suspicionMs }: MembershipCalls, host: RollCallHost) {
    this.#options = options;
    this.#host = host;
    this.#roundMs = (options.stableAfterMs ?? DEFAULT_STABLE_MS) / STABLE_ROUNDS;
    this.#patience = Math.max(STABLE_ROUNDS, Math.ceil(suspicionMs / this.#roundMs));
    this.#inherited = new InheritedDefeat(host.clock, () => host.decided('down', []));
    this.update(host.self());
    this.#schedule(host.clock.now());
  }

  /** Call after every change of a current member. */
  update(member: MemberView): void {
    const { node } = member;
    const now = this.#round;
    const known = this.#roll.get(node);
    if (!known) {
      const times = { arrivedAt: now, statusSince: now, answeredAt: -STABLE_ROUNDS, calledAt: 0, silentSince: NEVER };
      const arrival = { member, rank: seedFrom(`${node}/${this.#host.node}`), absences: [], ...times };
      this.#roll.set(node, arrival);
      return this.#tellOfDefeat([arrival]);
    }
    const hasRestarted = incarnationIdOf(member) !== incarnationIdOf(known.member);
    if (hasRestarted && known.silentSince < now) this.left(node);
    for (const absence of known.absences) absence.until = Math.min(absence.until, now);
    if (member.status !== known.member.status) known.statusSince = now;
    const hasRecovered = member.status === 'alive' && known.member.status !== 'alive';
    if (hasRecovered || hasRestarted) known.silentSince = NEVER;
    known.member = member;
    if (hasRestarted) this.#tellOfDefeat([known]);
  }

  left(node: string): void {
    const now = this.#round;
    const known = this.#roll.get(node);
    if (!known) return;
    known.absences.push({ from: known.answeredAt, until: NEVER, noticedAt: now, wasSilent: known.silentSince < now });
    known.silentSince = NEVER;
  }

  died(node: string): void {
    this.#roll.delete(node);
  }

  /**
   * Only an answer shows that messages pass in both directions.
   * A call shows that the caller may have got an answer, and keeps running.
   */
  heard(node: string, isAnswer: boolean): void {
    if (isAnswer && this.#inherited.awaits(node)) this.#inherited.cancel();
    const known = this.#roll.get(node);
    if (!known) return;
    if (isAnswer) {
      known.answeredAt = this.#round;
      known.silentSince = NEVER;
    } else known.calledAt = this.#round;
  }

  /**
   * Takes a member's word that this side loses. Only a node does so that has joined during the split, and has had no
   * answer from the other side. Any other node counts for itself.
   */
  inherit(defeat: Defeat): void {
    const isNewcomer = this.#others().every((each) => this.#isRecent(each));
    const hasAnswered = (node: string) => node === this.#host.node || (this.#roll.get(node)?.answeredAt ?? -1) >= 0;
    if (isNewcomer && !defeat.without.some(hasAnswered)) this.#inherited.accept(defeat);
  }

  close(): void {
    this.#timer?.cancel();
    this.#inherited.cancel();
  }

  /** The round after a late one is shorter, so that delays of timers do not add up. */
  #schedule(lastDueAt: number): void {
    const { clock } = this.#host;
    const dueAt = Math.max(lastDueAt + this.#roundMs, clock.now() + this.#roundMs / 2);
    this.#timer = clock.setTimer(() => {
      this.#schedule(dueAt);
      this.#round++;
      this.update(this.#host.self());
      this.#forgetAbsences();
      // The latest call is a round old, so it takes one more round to know that the silence has lasted.
      const hasLasted = this.#silentFor(this.#patience + 1).length > 0;
      if (hasLasted && this.#losesWithout(this.#silentFor(this.#patience))) return this.#host.decided('down', []);
      // One lost message does not make a losing side.
      if (this.#losesWithout(this.#silentFor(2))) this.#losingAt = this.#round;
      if (!this.#losesWithout(this.#silentFor(1))) this.#removeSilent();
      this.#tellOfDefeat(this.#others().filter((each) => this.#isRecent(each) || each.absences.length > 0));
      this.#call();
    }, dueAt - clock.now());
  }

  #silentFor(rounds: number): readonly Attendance[] {
    return [...this.#roll.values()].filter(({ silentSince }) => this.#round - silentSince >= rounds);
  }

  #losesWithout(silent: readonly Attendance[]): boolean {
    return silent.length > 0 && resolveSplitBrain(this.#options, sidesOf([...this.#roll.values()], silent)) === 'down';
  }

  #others(): readonly Attendance[] {
    return [...this.#roll.values()].filter((each) => each.member.node !== this.#host.node && !hasLeft(each));
  }

  /** Whether a member may have arrived during a split that is still undecided. */
  #isRecent({ arrivedAt }: Attendance): boolean {
    return this.#round - arrivedAt <= this.#patience + STABLE_ROUNDS;
  }

  /** The defeat that this node expects by its own count. It names the members that have been silent longest. */
  #ownDefeat(): Defeat | undefined {
    if (!this.#losesWithout(this.#silentFor(1))) return undefined;
    let rounds = this.#patience;
    while (!this.#losesWithout(this.#silentFor(rounds))) rounds--;
    // A newcomer gets one round more than this node, in which it can notice that the partition has healed.
    return { without: namesOf(this.#silentFor(rounds)), inMs: (this.#patience + 2 - rounds) * this.#roundMs };
  }

  #tellOfDefeat(newcomers: readonly Attendance[]): void {
    const reachable = newcomers.filter(({ silentSince }) => silentSince >= this.#round);
    const defeat = reachable.length > 0 && (this.#inherited.current ?? this.#ownDefeat());
    if (defeat) for (const { member } of reachable) this.#host.tell(member, defeat);
  }

  /** Forgets the leaves and restarts that precede every silence. */
  #forgetAbsences(): void {
    const splitAt = Math.min(...this.#silentFor(1).map(({ silentSince }) => silentSince));
    for (const [node, each] of this.#roll) {
      const kept = each.absences.filter(({ noticedAt, until }) => (until === NEVER ? noticedAt : until) >= splitAt);
      if (hasLeft(each) && kept.length === 0) this.#roll.delete(node);
      each.absences = kept;
    }
  }

  /**
   * Removes the members that have had the time to stop.
   * The membership protocol must agree, so it is told whom to suspect.
   */
  #removeSilent(): void {
    const silent = this.#silentFor(this.#patience);
    const nodes = namesOf(silent.filter(({ member }) => member.status === 'alive'));
    if (nodes.length > 0) this.#host.ask({ type: 'member.suspect', nodes });
    const stopped = silent.filter(({ member, silentSince, calledAt, statusSince }) => {
      const stoppedAt = Math.max(silentSince, calledAt, this.#losingAt) + this.#patience;
      return member.status === 'dead' && this.#round - Math.max(stoppedAt, statusSince + 1) >= STABLE_ROUNDS;
    });
    this.#host.decided('stay', namesOf(stopped));
  }

  /**
   * Calls the members that are in doubt, and some others. The number of others grows with the square of the silent
   * members: a crash costs a few calls, and a large partition is known in full after a few rounds.
   */
  #call(): void {
    const now = this.#round;
    const silent = this.#silentFor(1);
    const others = this.#others();
    const isInDoubt = ({ member, silentSince }: Attendance) =>
      member.status !== 'alive' || silentSince !== NEVER || this.#inherited.awaits(member.node);
    const witnesses = others
      .filter((each) => !isInDoubt(each))
      .sort((a, b) => a.answeredAt - b.answeredAt || a.rank - b.rank)
      .slice(0, Math.max(others.length > WITNESSES ? 1 : WITNESSES, WITNESSES * silent.length ** 2))
      .filter(({ answeredAt }, place) => place < WITNESSES || now - answeredAt >= STABLE_ROUNDS / 2);
    const called = [...others.filter(isInDoubt), ...witnesses];
    for (const each of called) each.silentSince = Math.min(each.silentSince, now);
    const indirect = inTurn(silent, MAX_INDIRECT, now);
    if (called.length > 0)
      this.#host.ask({ type: 'member.call', direct: namesOf(called), indirect: namesOf(indirect) });
  }
}

const namesOf = (roll: readonly Attendance[]): string[] => roll.map(({ member }) => member.node);
