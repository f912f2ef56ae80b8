import { type Address, actorOf, isSynodError } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { withoutLoggedSecrets } from '#platform';
import type { Clock } from './clock.ts';
import type { Directive } from './supervision.ts';
import { printable } from './transport/text.ts';

/** A failure that is not reported to any caller. */
export interface LogEntry {
  /** `error`: an actor or the system failed, or is unsafe. `warning`: a message was lost, or a peer was refused. */
  readonly level: 'error' | 'warning';
  readonly node: string;
  /** As in `SynodError`, for example `ACTOR_UNKNOWN`. `ACTOR_CRASHED`: a machine threw an error of its own. */
  readonly code: string;
  /** What happened, and what to do. */
  readonly text: string;
  /**
   * How often the failure has occurred. Only the 1st, 10th, 100th … occurrence is logged. The count resets after a
   * minute without one.
   */
  readonly count: number;
  /** The error that the machine or the storage threw. On Node, it is a copy if it had a secret. */
  readonly error?: unknown;
}

/** The option `log` of `createSystem`. */
export type Log = (entry: LogEntry) => void;

/** After this time without a repeat, a failure's count resets. */
const QUIET_MS = 60_000;

/** Maximum number of distinct failures to count, because a peer can cause any number. */
const MAX_FAILURES = 100;

/**
 * Losses between members of a protocol are logged only from this count on: they are normal while nodes start or stop,
 * and protocols retry.
 */
const MEMBERS_LOSSES = 100;

/** Expected losses, which are not logged: injected faults, and stopped actors or nodes. */
const INTENDED: ReadonlySet<DropReason> = new Set(['fault', 'stopped']);

const AFTER: Readonly<Record<Directive, string>> = {
  restart: 'It restarts; if this happens again, correct the cause.',
  stop: 'It has ended; correct the cause and start it again.',
  park: 'It is parked with its stored state; correct the cause, then resume or erase it.',
  escalate: 'The system stops; correct the cause and start it again.',
};

interface Route {
  readonly from: Address;
  readonly to: Address;
  /** Present if the message has travelled in a session. */
  readonly session?: unknown;
}

/** Actors with the same name that bypass the sessions run the same protocol, and repeat their messages. */
const areMembers = ({ from, to, session }: Route): boolean => !session && actorOf(from) === actorOf(to) && from !== to;

/** Logs failures: the first occurrence of each, then repeats at powers of ten. */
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

  /** Logs the failure of an actor or of a part of the system. */
  crashed(what: string, error: unknown, directive: Directive): void {
    const code = isSynodError(error) ? error.code : 'ACTOR_CRASHED';
    const reason = isSynodError(error) ? error.message : describeError(error);
    const text = `${what} failed: ${reason.replace(/\.?$/, '.')} ${AFTER[directive]}`;
    this.#report({ level: 'error', code, text, error });
  }

  /** Logs a fault that stops nothing but needs an operator. */
  error(code: string, text: string): void {
    this.#report({ level: 'error', code, text });
  }

  /** Logs a message that did not reach its receiver. */
  lost(code: string, text: string, route?: Route): void {
    this.#report({ level: 'warning', code, text }, route && areMembers(route) ? MEMBERS_LOSSES : 1);
  }

  /** Logs a problem of an actor that keeps running. */
  warn(code: string, text: string, error?: unknown): void {
    this.#report({ level: 'warning', code, text, ...(error !== undefined && { error }) });
  }

  /** Logs a refused peer. Repeats are counted by code, because an untrusted peer can vary the text. */
  refused(code: string, text: string): void {
    this.#report({ level: 'warning', code, text }, 1, code);
  }

  /** Logs a message or frame that the transport lost. `detail` begins with an error code. */
  lostOnTheWay(reason: DropReason, route: Route | undefined, detail: string): void {
    if (INTENDED.has(reason)) return;
    const [, code = 'MESSAGE_UNDELIVERED', text = detail] = /^([A-Z][A-Z0-9_]+): (.*)$/s.exec(detail) ?? [];
    if (route) this.lost(code, `A message to ${route.to} was lost: ${text}`, route);
    else this.refused(code, text);
  }

  /** `first` is the lowest count that is logged. */
  #report(failure: Omit<LogEntry, 'node' | 'count'>, first = 1, key = `${failure.code} ${failure.text}`): void {
    if (!this.#log) return;
    const count = this.#count(key, failure.code);
    if (count < first || !/^10*$/.test(String(count))) return;
    try {
      this.#log({ ...withoutLoggedSecrets(failure), node: this.#node, count });
    } catch (error) {
      print('error', 'synod: the function log of createSystem failed; handle its errors there.', error);
    }
  }

  /**
   * Counts an occurrence of a failure, and returns the total.
   * Beyond the limit, the failures with one code count together.
   */
  #count(failure: string, code: string): number {
    const now = this.#clock.now();
    const isNew = !this.#seen.has(failure);
    if (isNew && this.#seen.size >= MAX_FAILURES) {
      for (const [key, { at }] of this.#seen) if (at <= now - QUIET_MS) this.#seen.delete(key);
    }
    const group = this.#seen.has(code) || this.#seen.size < 2 * MAX_FAILURES ? code : 'others';
    const key = isNew && this.#seen.size >= MAX_FAILURES ? group : failure;
    const before = this.#seen.get(key);
    const count = before && before.at > now - QUIET_MS ? before.count + 1 : 1;
    this.#seen.set(key, { count, at: now });
    return count;
  }
}

/** Lines are truncated, because their text may come from another node. */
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
