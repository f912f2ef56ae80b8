import { type Address, actorOf, type DropReason, describeError, isSynodError } from '@synod/protocol';
import type { Clock } from './clock.ts';
import type { Directive } from './supervision.ts';
import { printable } from './transport/text.ts';

/** A failure that nobody else is told of. */
export interface LogEntry {
  /** `error`: an actor or the system failed. `warning`: a message was lost, or somebody was refused. */
  readonly level: 'error' | 'warning';
  readonly node: string;
  /** As in `SynodError`, for example `ACTOR_UNKNOWN`. `ACTOR_CRASHED`: a machine threw an error of its own. */
  readonly code: string;
  /** What happened, and what to do. */
  readonly text: string;
  /** How often it has happened. The 1st, 10th, 100th … time makes an entry; after a quiet minute, the count starts again. */
  readonly count: number;
  /** What the machine or the storage threw. */
  readonly error?: unknown;
}

/** The option `log` of `createSystem`. */
export type Log = (entry: LogEntry) => void;

/** After this time without a repeat, a failure is news again. */
const QUIET_MS = 60_000;

/** Different failures that are told apart at a time; a peer may cause any number. */
const MOST_FAILURES = 100;

/** The members of a protocol send again what is lost, as while others start or stop. Only if that goes on, it is news. */
const MEMBERS_LOSSES = 100;

/** Losses on purpose: injected faults, and the end of an actor or a node. */
const INTENDED: ReadonlySet<DropReason> = new Set(['fault', 'stopped']);

const AFTER: Readonly<Record<Directive, string>> = {
  restart: 'It restarts; if this happens again, correct the cause.',
  stop: 'It has ended; correct the cause and start it again.',
  park: 'It is parked with its stored state; correct the cause, then resume or erase it.',
  escalate: 'The system stops; correct the cause and start it again.',
};

/** Who sent a message to whom. */
interface Way {
  readonly from: Address;
  readonly to: Address;
}

/** Actors of one name on different nodes run one protocol. */
const areMembers = ({ from, to }: Way): boolean => actorOf(from) === actorOf(to) && from !== to;

/** Tells of failures: each once, and repeats by their count. */
export class Reporter {
  readonly #node: string;
  readonly #clock: Clock;
  readonly #log: Log | false;
  readonly #seen = new Map<string, { count: number; at: number }>();

  constructor(node: string, clock: Clock, log: Log | false = toConsole) {
    this.#node = node;
    this.#clock = clock;
    this.#log = log;
  }

  /** An actor, or a part of the system, failed. */
  crashed(what: string, error: unknown, directive: Directive): void {
    const code = isSynodError(error) ? error.code : 'ACTOR_CRASHED';
    const reason = isSynodError(error) ? error.message : describeError(error);
    const text = `${what} failed: ${reason.replace(/\.?$/, '.')} ${AFTER[directive]}`;
    this.#report({ level: 'error', code, text, error });
  }

  /** A message did not reach its receiver, for a reason that `code` and `text` tell. */
  lost(code: string, text: string, way?: Way): void {
    this.#report({ level: 'warning', code, text }, way && areMembers(way) ? MEMBERS_LOSSES : 1);
  }

  /** Something went wrong in an actor that goes on. */
  warn(code: string, text: string, error?: unknown): void {
    this.#report({ level: 'warning', code, text, ...(error !== undefined && { error }) });
  }

  /** Somebody was refused. Strangers can vary the text at will, so repeats are counted by the code. */
  refused(code: string, text: string): void {
    this.#report({ level: 'warning', code, text }, 1, code);
  }

  /** A transport lost a message or a frame. `detail` begins with a code. */
  lostOnTheWay(reason: DropReason, way: Way | undefined, detail: string): void {
    if (INTENDED.has(reason)) return;
    const [, code = 'MESSAGE_UNDELIVERED', text = detail] = /^([A-Z][A-Z0-9_]+): (.*)$/s.exec(detail) ?? [];
    if (way) this.lost(code, `A message to ${way.to} was lost: ${text}`, way);
    else this.refused(code, text);
  }

  /** `first`: the count from which on it is news. */
  #report(failure: Omit<LogEntry, 'node' | 'count'>, first = 1, key = `${failure.code} ${failure.text}`): void {
    if (!this.#log) return;
    const count = this.#count(key);
    if (count < first || !/^10*$/.test(String(count))) return;
    try {
      this.#log({ ...failure, node: this.#node, count });
    } catch (error) {
      print('error', 'synod: the function log of createSystem failed; handle its errors there.', error);
    }
  }

  /** How often this failure has happened, with this time. */
  #count(failure: string): number {
    const now = this.#clock.now();
    const isNews = !this.#seen.has(failure);
    if (isNews && this.#seen.size >= MOST_FAILURES) {
      for (const [key, { at }] of this.#seen) if (at <= now - QUIET_MS) this.#seen.delete(key);
    }
    const key = isNews && this.#seen.size >= MOST_FAILURES ? 'others' : failure;
    const before = this.#seen.get(key);
    const count = before && before.at > now - QUIET_MS ? before.count + 1 : 1;
    this.#seen.set(key, { count, at: now });
    return count;
  }
}

/** Texts may come from another node, and a line may not be longer than a page. */
const LONGEST_LINE = 2_000;

function toConsole({ level, node, code, text, count, error }: LogEntry): void {
  const times = count > 1 ? ` (${count} times)` : '';
  print(
    level,
    printable(`synod ${node}: ${code}: ${text}`, LONGEST_LINE) + times,
    isSynodError(error) ? undefined : error,
  );
}

function print(level: LogEntry['level'], line: string, error: unknown): void {
  const shown = error === undefined ? [line] : [line, error];
  // biome-ignore lint/suspicious/noConsole: failures go to the console unless the embedder gives another place
  console[level === 'error' ? 'error' : 'warn'](...shown);
}
