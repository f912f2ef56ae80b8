import type { Subscription } from 'rxjs';
import { Lease } from './lease.ts';
import type { NamesCommand, Run } from './names.ts';
import { type AppliedCommand, type Parts, RETRY_MS, unanswered } from './parts.ts';
import { Sight } from './sight.ts';
import { newHolder } from './times.ts';
import { orAborted, pause } from './waiting.ts';

export interface Attempt {
  readonly name: string;
  /** No turn is wanted once there is a run with a higher number that ended at this time or later; null: whatever others have done. */
  readonly since: Run | null;
  /** Ends the waiting. */
  readonly signal: AbortSignal;
}

/** A turn, or the number of the run that made it needless. */
export type Turn = Lease | number;

/** The calls of this node that want the same name. The first of them contends with the other nodes. */
interface Line {
  readonly sight: Sight;
  /** Whether another node has asked for the name since this one has it. */
  isWanted: boolean;
  /** The turns of the others, in the order of their calls. */
  readonly waiting: (() => void)[];
}

/**
 * For so long does a node that had a name let others go first who want it, in milliseconds: they hear of its release a little later. Otherwise a node
 * that asks again and again would have it for ever.
 */
const POLITE_MS = 150;

/** Gets names for this node. */
export class Contests {
  readonly #parts: Parts;
  readonly #lines = new Map<string, Line>();
  readonly #leases = new Set<Lease>();
  readonly #applied: Subscription;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#applied = parts.log.applied$.subscribe((applied) => this.#heed(applied));
  }

  /** The node that holds the name, as far as a call of this node that waits for it knows. */
  holderOf(name: string): string | undefined {
    return this.#lines.get(name)?.sight.node;
  }

  /** Waits for a turn. @throws the reason of `signal`; SynodError `SYSTEM_STOPPED`. */
  async enter(attempt: Attempt): Promise<Turn> {
    const { name, signal } = attempt;
    signal.throwIfAborted();
    await this.#queue(name, signal);
    const turn = this.#contend(attempt);
    void this.#follow(turn, attempt);
    return orAborted(turn, signal);
  }

  /** Resolves when all names are released, or after `ms` milliseconds. */
  async close(ms: number): Promise<void> {
    const { clock } = this.#parts;
    await pause(clock, ms, { wake: (end) => void Promise.all([...this.#leases].map(({ ended }) => ended)).then(end) });
    this.#applied.unsubscribe();
  }

  #heed(applied: AppliedCommand): void {
    const { command, answer } = applied;
    const line = this.#lines.get(command.name);
    if (!line) return;
    line.sight.follow(applied);
    if (command.type === 'acquire' && answer.type === 'held' && command.node !== this.#parts.node) line.isWanted = true;
  }

  /** Lets the next call of this node contend when a turn has ended. */
  async #follow(turn: Promise<Turn>, { name, signal }: Attempt): Promise<void> {
    const lease = await turn.catch(() => undefined);
    if (lease instanceof Lease) {
      this.#leases.add(lease);
      // Its caller has given up, and does not hear of it.
      if (signal.aborted) void lease.release();
      await lease.ended;
      this.#leases.delete(lease);
      const line = this.#lines.get(name) as Line;
      if (line.isWanted) await pause(this.#parts.clock, POLITE_MS);
      line.isWanted = false;
    }
    this.#next(name);
  }

  #next(name: string): void {
    const next = this.#lines.get(name)?.waiting.shift();
    if (next) next();
    else this.#lines.delete(name);
  }

  /** Resolves when the turns of all earlier calls have ended. */
  async #queue(name: string, signal: AbortSignal): Promise<void> {
    const line = this.#lines.get(name);
    if (!line) return void this.#lines.set(name, { sight: new Sight(this.#parts), isWanted: false, waiting: [] });
    let begin = () => {};
    const begun = new Promise<void>((resolve) => {
      begin = resolve;
    });
    line.waiting.push(begin);
    await orAborted(begun, signal).catch((reason: unknown) => {
      const at = line.waiting.indexOf(begin);
      if (at >= 0) line.waiting.splice(at, 1);
      // Its turn had just come.
      else this.#next(name);
      throw reason;
    });
  }

  async #contend({ name, since, signal }: Attempt): Promise<Turn> {
    const { log, clock, node, leaseMs } = this.#parts;
    const { sight } = this.#lines.get(name) as Line;
    const holder = newHolder(leaseMs);
    for (;;) {
      signal.throwIfAborted();
      const requestedAt = clock.now();
      const command: NamesCommand = { type: 'acquire', name, holder, node, over: sight.over, since };
      const answer = await log.execute(command, { timeoutMs: leaseMs }).catch(unanswered);
      if (!answer) await pause(clock, RETRY_MS, { signal });
      else if (answer.type === 'done') return answer.run;
      else if (answer.type === 'granted') {
        const lease = new Lease(this.#parts, { name, token: answer.token, requestedAt });
        // Otherwise the answer took too long.
        if (!lease.isOver) return lease;
      } else if (answer.type === 'held') {
        sight.see(answer);
        await sight.change(signal);
      }
    }
  }
}
