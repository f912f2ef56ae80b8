import type { CommandCheck, RegisterClient } from '@synod/machines/internal/raft';
import type { ClientReply, ClientRequest, RegisterClientReply } from '@synod/machines/raft';
import { isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { CommandBatcher } from './batches.ts';
import type { RequestErrors } from './errors.ts';
import type { LeaderClient, RequestFailure } from './leader.ts';
import type { BatchScheduler } from './rounds.ts';
import { ClientSession, EXPIRED, type RequestNumber } from './session.ts';

/** A client's session id with the sequence number of one command. */
export interface Session extends RequestNumber {
  readonly clientId: number;
  /** If given, the session must have been opened for this owner. */
  readonly owner?: string;
}

/** Maximum unanswered commands per session. All nodes store each response until the client marks it as answered. */
const MAX_UNANSWERED = 1_024;

export interface CommandSenderDeps {
  readonly leader: LeaderClient;
  readonly clock: Clock;
  readonly rounds: BatchScheduler;
  readonly errors: RequestErrors;
  /** Milliseconds until a request without a limit of its own fails. */
  readonly timeoutMs: number;
  /** Approximate size of a command in bytes. */
  readonly bytes: (command: unknown) => number;
}

const NO_SESSION: Session = { clientId: 0, sequenceNum: 0, answeredBelow: 0 };

/** A request's deadline, and the timeout from which it was computed. */
export interface RequestDeadline {
  readonly deadline: number;
  readonly timeoutMs: number;
  /** Ends the request if it has not left this node. */
  readonly signal?: AbortSignal | undefined;
  /** Set if the request's command is the output of a schema. */
  readonly check?: CommandCheck | undefined;
}

/** Sends commands through the log. Each belongs to a session, so it takes effect once however often it is retried. */
export class CommandSender {
  readonly #parts: CommandSenderDeps;
  readonly #batches: CommandBatcher;
  /** The node's session, used when the caller passes none. */
  #own: ClientSession | undefined;
  #opening: Promise<ClientSession> | undefined;

  constructor(parts: CommandSenderDeps) {
    this.#parts = parts;
    this.#batches = new CommandBatcher(parts);
  }

  /** Executes `command` and returns its answer. */
  execute(command: unknown, limit: RequestDeadline, session?: Session): Promise<unknown> {
    this.#parts.leader.join(command);
    return session ? this.#inSession(session, command, limit) : this.#inOwnSession(command, limit);
  }

  /** Sends a read-only command to the leader. It needs no session. */
  async read(command: unknown, limit: RequestDeadline): Promise<unknown> {
    this.#parts.leader.join(command);
    const { response } = await this.#exchange(NO_SESSION, command, limit, { harmless: true });
    return response;
  }

  /** Registers a session and returns its id. */
  async openSession(timeoutMs = this.#parts.timeoutMs, owner?: string): Promise<number> {
    const { clock, errors, leader } = this.#parts;
    const deadline = clock.now() + timeoutMs;
    const request: RegisterClient = { type: 'RegisterClient', ...(owner !== undefined && { owner }) };
    const { reply, ...rest } = await leader.request<RegisterClientReply>(request, deadline);
    // An unused session is harmless, so an unanswered registration counts as having had no effect.
    if (!reply) throw unansweredError(errors, rest, timeoutMs, true);
    if (reply.type !== 'RegisterClientReply' || reply.status !== 'OK') throw errors.replyInvalid('The leader');
    return reply.clientId;
  }

  async #inSession(session: Session, command: unknown, limit: RequestDeadline): Promise<unknown> {
    const { response, sent } = await this.#exchange(session, command, limit);
    // The client may also have sent the command through other nodes, so the outcome is unknown even on a first attempt.
    if (response === EXPIRED) throw this.#parts.errors.sessionExpired(sent);
    return response;
  }

  async #inOwnSession(command: unknown, limit: RequestDeadline): Promise<unknown> {
    for (;;) {
      const own = this.#own ?? (await this.#openOwn(limit));
      const { clientId } = own;
      const { number, ...first } = await this.#batches.send(own, command, limit.deadline, limit.signal, limit.check);
      try {
        const { response, sent } =
          first.response === undefined
            ? await this.#exchange({ clientId, ...number }, command, limit, { before: first.sent })
            : first;
        if (response !== EXPIRED) return response;
        // Another request may already have replaced the expired session.
        if (this.#own === own) this.#own = undefined;
        // An earlier attempt may have been applied before the session expired. After a single attempt, which the
        // transport delivers at most once, the command certainly had no effect and can be retried.
        if (sent > 1) throw this.#parts.errors.sessionExpired(sent);
      } finally {
        own.end(number.sequenceNum);
      }
    }
  }

  /** Opens the node's own session. Requests share the registration, each with its own deadline. */
  async #openOwn(limit: RequestDeadline): Promise<ClientSession> {
    const { clock, errors, leader } = this.#parts;
    const { deadline, timeoutMs } = limit;
    for (;;) {
      this.#opening ??= this.openSession()
        .then((clientId) => {
          this.#own = new ClientSession(clientId);
          return this.#own;
        })
        .finally(() => {
          this.#opening = undefined;
        });
      let failure: unknown;
      const session = await within(this.#opening, deadline - clock.now(), clock).catch((error: unknown) => {
        failure = error;
        return undefined;
      });
      if (session) return session;
      if (failure && !errors.isUnanswered(failure)) throw failure;
      if (clock.now() < deadline) continue;
      throw leader.isKnown ? errors.timedOut(timeoutMs, true, failure) : errors.noLeader(timeoutMs, failure);
    }
  }

  /** `before`: how many copies of the command may have reached the log already. `harmless`: it changes nothing. */
  async #exchange(
    session: Session,
    command: unknown,
    limit: RequestDeadline,
    { before = 0, harmless = false } = {},
  ): Promise<{ response: unknown; sent: number }> {
    const { errors, leader } = this.#parts;
    const { clientId, sequenceNum, answeredBelow } = session;
    const request: ClientRequest = { type: 'ClientRequest', clientId, sequenceNum, answeredBelow, command };
    const { signal, check } = limit;
    const message = check ? { ...request, checks: [check] } : request;
    const options = { before, bytes: this.#parts.bytes(command), signal };
    const { reply, ...rest } = await leader.request<ClientReply>(message, limit.deadline, options);
    if (!reply) throw unansweredError(errors, rest, limit.timeoutMs, harmless);
    if (reply.type !== 'ClientReply' || reply.status === 'NOT_LEADER') throw errors.replyInvalid('The leader');
    // An earlier copy may be in the log.
    const definite = rest.sent === 1;
    if (reply.status === 'STORAGE_FULL') throw errors.storageFull(reply.disks, definite);
    if (reply.status === 'QUOTA_REACHED') throw errors.quotaReached(reply.maxBytes, definite);
    return { response: reply.status === 'OK' ? reply.response : EXPIRED, sent: rest.sent };
  }
}

/** @throws SynodError `…_SESSION_INVALID`. */
export function checkSession(errors: RequestErrors, { sequenceNum, answeredBelow }: Session): void {
  const isNumbered = 0 <= answeredBelow && answeredBelow <= sequenceNum;
  if (!isNumbered || sequenceNum - answeredBelow >= MAX_UNANSWERED) {
    throw errors.sessionInvalid(`A session can have at most ${MAX_UNANSWERED} unanswered commands`);
  }
}

/** Returns the error for a request that no leader answered. `harmless`: the request has no effect that matters. */
export function unansweredError(
  errors: RequestErrors,
  { sent, cause, failedDisk }: RequestFailure,
  timeoutMs: number,
  harmless: boolean,
) {
  const definite = harmless || sent === 0;
  if (failedDisk) return errors.storageFailed(failedDisk, definite);
  if (isSynodError(cause, 'SYSTEM_STOPPED')) return errors.stopped(definite, cause);
  return sent === 0 ? errors.noLeader(timeoutMs, cause) : errors.timedOut(timeoutMs, definite, cause);
}

/** The promise's value, or undefined when it has none after `ms` milliseconds. */
function within<T>(promise: Promise<T>, ms: number, clock: Clock): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(() => resolve(undefined), Math.max(0, ms));
    promise.then(resolve, reject).finally(() => timer.cancel());
  });
}
