import { applyCommand } from '@synod/machines/internal/raft';
import type { RaftContext, StateMachine } from '@synod/machines/raft';
import { actorOf, SynodError } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import { clockOf } from '@synod/runtime/internal/hosting';
import { createErrors, type FailedDisk, type RequestErrors } from './errors.ts';
import { LeaderClient, type LeaderClientDeps } from './leader.ts';
import { type ChangeCheck, changeMembers, type MemberChange, reconfigure } from './members.ts';
import { ReadBarrier } from './reads.ts';
import { CommandSender, checkSession, type RequestDeadline, type Session, unansweredError } from './requests.ts';
import { type BatchSchedulers, createBatchSchedulers } from './rounds.ts';

export const DEFAULT_TIMEOUT_MS = 5_000;

/** Reads a timeout, which may be the text of an environment variable. @throws SynodError `OPTION_INVALID`. */
export function millisecondsOf(given: number | undefined, fallback: number): number {
  const ms = Number(given ?? fallback);
  if (Number.isNaN(ms)) throw new SynodError('OPTION_INVALID', 'A timeout is no number; pass milliseconds.');
  return ms;
}

export interface ClientOptions {
  /** The hosting actor system. The replica stops when the system does, but never stops the system. */
  readonly system: System;
  /** Default: the system's clock. */
  readonly clock?: Clock;
  /** Milliseconds until a request without a `timeoutMs` of its own fails. Default 5,000. */
  readonly timeoutMs?: number;
  /** Milliseconds until a request is sent to the leader again. Large commands get more time. Default 1,000. */
  readonly attemptTimeoutMs?: number;
  /** Factories for request errors. By default, their codes begin with `REPLICATED`. */
  readonly errors?: RequestErrors;
}

/** The options of any request to a replicated state machine. */
export interface RequestOptions {
  /** Milliseconds until the request fails. */
  readonly timeoutMs?: number;
}

/** The options of a command to a replicated state machine. */
export interface CommandOptions extends RequestOptions {
  /** The client's own session and number; default: a session of the node. */
  readonly session?: Session;
}

/** A node's view of a Raft group. */
interface Group extends Pick<LeaderClientDeps, 'self' | 'known' | 'elected$'> {
  /** Returns the context of the local Raft server, or undefined if there is none that can serve reads. */
  readonly copy: () => RaftContext | undefined;
  /** Returns the error of all requests while this node must not serve. */
  readonly problem?: () => SynodError | undefined;
  /** Whether the local state may be wrong, so that the leader must answer reads. */
  readonly differs?: (() => boolean) | undefined;
  /** Batch schedulers shared with other groups. By default, the client creates its own. */
  readonly pace?: BatchSchedulers;
}

/** Sends requests to a Raft group, whether or not this node holds a replica. */
export class RaftGroupClient<State, Command, Response> {
  readonly errors: RequestErrors;
  readonly #stateMachine: StateMachine<State, Command, Response>;
  readonly #group: Group;
  readonly #requests: CommandSender;
  readonly #reads: ReadBarrier;
  readonly #leader: LeaderClient;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #failedDisk: FailedDisk | undefined;
  #isClosed = false;

  constructor(stateMachine: StateMachine<State, Command, Response>, options: ClientOptions, group: Group) {
    const { system, clock = clockOf(system), errors = createErrors() } = options;
    const timeoutMs = millisecondsOf(options.timeoutMs, DEFAULT_TIMEOUT_MS);
    const attemptTimeoutMs = millisecondsOf(options.attemptTimeoutMs, 1_000);
    const { pace = createBatchSchedulers(clock) } = group;
    this.errors = errors;
    this.#stateMachine = stateMachine;
    this.#group = group;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    system.disk$.subscribe((disk) => {
      this.#failedDisk =
        disk.state === 'failed' ? { node: system.node, where: disk.where, reason: disk.reason } : undefined;
    });
    this.#leader = new LeaderClient({ ...group, system, clock, attemptTimeoutMs, failedDisk: () => this.#failedDisk });
    const bytes = stateMachine.bytes as (command: unknown) => number;
    this.#requests = new CommandSender({
      leader: this.#leader,
      clock,
      errors,
      timeoutMs,
      bytes,
      rounds: pace.commands,
    });
    this.#reads = new ReadBarrier({ leader: this.#leader, clock, rounds: pace.reads });
  }

  /**
   * Executes `command` and returns its answer. The local replica answers a read once it has applied all commands that
   * were acknowledged before the call. If there is no local replica, or it lags, the leader answers.
   */
  async execute(
    command: Command,
    options: CommandOptions & Pick<RequestDeadline, 'signal' | 'check'> = {},
  ): Promise<Response> {
    const { session, signal, check } = options;
    const timeoutMs = millisecondsOf(options.timeoutMs, this.#timeoutMs);
    this.#check();
    if (session) checkSession(this.errors, session);
    const limit: RequestDeadline = { timeoutMs, deadline: this.#clock.now() + timeoutMs, signal, check };
    if (!this.#stateMachine.isRead?.(command)) {
      if (session?.owner !== undefined) await this.#checkOwner(session, timeoutMs);
      return (await this.#requests.execute(command, limit, session)) as Response;
    }
    const { copy, problem, differs } = this.#group;
    const context = copy() && (await this.#reads.isUpToDate(limit.deadline)) && !problem?.() && !differs?.() && copy();
    if (!context) return (await this.#requests.read(command, limit)) as Response;
    return applyCommand(
      this.#stateMachine,
      context.replicated.state as State,
      command,
      context.lastApplied,
    )[1] as Response;
  }

  /** Rejects another owner's session as nonexistent. Owners never change, so the local replica can check this. */
  async #checkOwner({ clientId, owner }: Session, timeoutMs: number): Promise<void> {
    const known = () => this.#group.copy()?.replicated.sessions.get(clientId);
    if (!known()) await this.catchUp({ timeoutMs });
    if (known()?.owner !== owner) throw this.errors.sessionExpired(0);
  }

  async catchUp(options: RequestOptions = {}): Promise<void> {
    const timeoutMs = millisecondsOf(options.timeoutMs, this.#timeoutMs);
    this.#check();
    const failure = await this.#reads.catchUp(this.#clock.now() + timeoutMs);
    const error = this.#group.problem?.() ?? (failure && unansweredError(this.errors, failure, timeoutMs, true));
    if (error) throw error;
  }

  async openSession({ timeoutMs, owner }: RequestOptions & Pick<Session, 'owner'> = {}): Promise<number> {
    this.#check();
    return this.#requests.openSession(millisecondsOf(timeoutMs, this.#timeoutMs), owner);
  }

  async changeMembers(change: MemberChange, options: RequestOptions & ChangeCheck = {}): Promise<void> {
    // A recovered group that waits for its peers can still replace them.
    if (this.#isClosed || !this.errors.isUnanswered(this.#group.problem?.())) this.#check();
    const { check } = options;
    const timeoutMs = millisecondsOf(options.timeoutMs, this.#timeoutMs);
    const parts = { errors: this.errors, leader: this.#leader, clock: this.#clock, actor: actorOf(this.#group.self) };
    return changeMembers({ ...parts, check }, change, timeoutMs);
  }

  /** Resolves when the log requires `version` of the state machine, which all voters must have first. */
  async raiseVersion(version: number, timeoutMs: number): Promise<void> {
    this.#check();
    const parts = { errors: this.errors, leader: this.#leader, clock: this.#clock };
    const request = { type: 'ChangeMembers', add: [], remove: [], version };
    await reconfigure(parts, request, { timeoutMs, deadline: this.#clock.now() + timeoutMs });
  }

  #check(): void {
    const error = this.#isClosed ? this.errors.stopped(true) : this.#group.problem?.();
    if (error) throw error;
  }

  /** Refuses further commands. */
  close(): void {
    this.#isClosed = true;
  }
}
