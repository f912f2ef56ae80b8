import type { MembershipCalls, MembershipRequest, MemberView } from '@synod/protocol/internal/host';
import { seedFrom } from '@synod/statechart/internal';
import type { Timer } from '../clock.ts';
import { type Attendance, hasLeft, NEVER, sidesOf } from './attendance.ts';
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
}

/**
 * Resolves a split brain by calling members, so that the time of the decision does not depend on how fast the
 * membership protocol finds them dead.
 * A node stops when the members that were silent for `stableAfterMs` leave it on a losing side.
 * The winning side waits for another `stableAfterMs` before it removes a member.
 *
 * A node need not wait for a stable view before it stops: under each strategy, a side that loses also loses with more
 * unreachable members.
 */
export class RollCallResolver {
  readonly #options: SplitBrainOptions;
  readonly #host: RollCallHost;
  readonly #roundMs: number;
  /** The rounds of silence after which a member counts as being on another side. */
  readonly #patience: number;
  readonly #roll = new Map<string, Attendance>();
  #round = 0;
  /** When this node was last on a losing side. The silent members may have had no reason to stop until then. */
  #losingAt = 0;
  #timer: Timer | undefined;

  constructor(options: SplitBrainOptions, { suspicionMs }: MembershipCalls, host: RollCallHost) {
    this.#options = options;
    this.#host = host;
    this.#roundMs = (options.stableAfterMs ?? DEFAULT_STABLE_MS) / STABLE_ROUNDS;
    this.#patience = Math.max(STABLE_ROUNDS, Math.ceil(suspicionMs / this.#roundMs));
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
      return void this.#roll.set(node, {
        member,
        rank: seedFrom(`${node}/${this.#host.node}`),
        absences: [],
        ...times,
      });
    }
    const hasRestarted = incarnationIdOf(member) !== incarnationIdOf(known.member);
    if (hasRestarted && known.silentSince < now) this.left(node);
    for (const absence of known.absences) absence.until = Math.min(absence.until, now);
    if (member.status !== known.member.status) known.statusSince = now;
    const hasRecovered = member.status === 'alive' && known.member.status !== 'alive';
    if (hasRecovered || hasRestarted) known.silentSince = NEVER;
    known.member = member;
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
    const known = this.#roll.get(node);
    if (!known) return;
    if (isAnswer) {
      known.answeredAt = this.#round;
      known.silentSince = NEVER;
    } else known.calledAt = this.#round;
  }

  close(): void {
    this.#timer?.cancel();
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
      this.#call();
    }, dueAt - clock.now());
  }

  #silentFor(rounds: number): readonly Attendance[] {
    return [...this.#roll.values()].filter(({ silentSince }) => this.#round - silentSince >= rounds);
  }

  #losesWithout(silent: readonly Attendance[]): boolean {
    return silent.length > 0 && resolveSplitBrain(this.#options, sidesOf([...this.#roll.values()], silent)) === 'down';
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
    const others = [...this.#roll.values()].filter((each) => each.member.node !== this.#host.node && !hasLeft(each));
    const isInDoubt = ({ member, silentSince }: Attendance) => member.status !== 'alive' || silentSince !== NEVER;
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
