import type { OperationEvent, SequentialObject } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { judgeLinearizable } from './linearizable.ts';
import type { Operation } from './operations.ts';
import type { HistoryCheckLimits } from './verdict.ts';

/** The verdict on the linearizability of a history so far. */
export interface HistoryVerdict {
  readonly verdict: 'holds' | 'violated' | 'open';
  /** Set with the verdict `open`. The message says why. */
  readonly isNotJudged?: true;
  readonly message: string;
  /** The number of operations that the verdict covers. */
  readonly operations: number;
}

/** Limits for a history, and for each search in it. */
export interface HistoryJudgeLimits extends HistoryCheckLimits {
  readonly maxOperations: number;
}

/** These limits keep a search short enough for a process that has other work. */
const LIVE_LIMITS: HistoryJudgeLimits = {
  maxOperations: 10_000,
  maxStates: 100_000,
  maxSeconds: 1,
  explainSeconds: 0.5,
};

const count = (operations: number): string =>
  `${operations.toLocaleString('en-US')} operation${operations === 1 ? '' : 's'}`;

/**
 * Judges whether a growing history is linearizable. An operation that has not ended may take effect at any time, or
 * never, so no later event can undo a violation.
 */
export class HistoryJudge {
  readonly #object: SequentialObject;
  readonly #limits: HistoryJudgeLimits;
  #operations: Operation[] = [];
  /** The index of each open operation, by its client and number. */
  readonly #open = new Map<string, number>();
  #events = 0;
  #hasAnswer = false;
  #isDue = false;
  #isOver = false;
  #verdict = notJudged('no operation has returned', 0);

  constructor(object: SequentialObject, limits = LIVE_LIMITS) {
    this.#object = object;
    this.#limits = limits;
  }

  /** Whether the verdict is final: the history is violated, or no longer judged. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** Takes the next event. The order of the calls must be the order in which the events happened. */
  add(client: string, event: OperationEvent): void {
    if (this.#isOver) return;
    const { maxOperations } = this.#limits;
    const name = `${event.operation} of ${client}`;
    const at = ++this.#events;
    if (event.type === 'operation.invoked') {
      const operation = this.#operations.length;
      if (operation === maxOperations) return this.giveUp(`the history has more than ${count(maxOperations)}`);
      // A client that has restarted may use a number again. The earlier operation then stays open.
      this.#open.set(name, operation);
      this.#operations.push({ client, operation, input: event.input, invokedAt: at, outcome: 'unknown' });
      return;
    }
    const index = this.#open.get(name);
    if (index === undefined) {
      const message = `Violated: the history is impossible. Operation ${name} ends, but was not invoked or has already ended.`;
      return this.#end({ verdict: 'violated', message, operations: this.#operations.length });
    }
    this.#open.delete(name);
    const ended = { ...(this.#operations[index] as Operation), returnedAt: at };
    const isAnswer = event.type === 'operation.returned';
    this.#operations[index] = isAnswer
      ? { ...ended, outcome: 'returned', output: event.output }
      : { ...ended, outcome: 'failed' };
    this.#hasAnswer ||= isAnswer;
    this.#isDue = this.#hasAnswer;
  }

  /** The verdict so far. It is the same object, without a search, until another operation has ended. */
  judge(): HistoryVerdict {
    if (!this.#isDue) return this.#verdict;
    this.#isDue = false;
    const operations = this.#operations.length;
    try {
      const found = judgeLinearizable(this.#object, this.#operations, this.#searchLimits);
      if (found.verdict === 'unknown') this.#stop(found.why.replace(/^For/, 'for'));
      else if (found.verdict === 'no')
        this.#end({
          verdict: 'violated',
          message: `Violated within ${count(operations)}. ${found.message}`,
          operations,
        });
      else {
        const open = this.#operations.filter(({ outcome }) => outcome === 'unknown').length;
        const message = `Holds for ${count(operations)}${open > 0 ? ` (${open} without an answer)` : ''}.`;
        this.#verdict = { verdict: 'holds', message, operations };
      }
    } catch (error) {
      this.#stop(describeError(error));
    }
    return this.#verdict;
  }

  /** Judges the events so far, and no later one. `why` continues "Not judged:". */
  giveUp(why: string): void {
    this.judge();
    if (!this.#isOver) this.#stop(why);
  }

  get #searchLimits(): HistoryCheckLimits {
    const { maxOperations: _, ...limits } = this.#limits;
    return limits;
  }

  #stop(why: string): void {
    this.#end(notJudged(why, this.#verdict.operations));
  }

  #end(verdict: HistoryVerdict): void {
    this.#verdict = verdict;
    this.#isOver = true;
    this.#isDue = false;
    this.#operations = [];
    this.#open.clear();
  }
}

function notJudged(why: string, operations: number): HistoryVerdict {
  const before = operations > 0 ? ` It held for the first ${count(operations)}.` : '';
  return { verdict: 'open', isNotJudged: true, message: `Not judged: ${why.replace(/\.$/, '')}.${before}`, operations };
}
