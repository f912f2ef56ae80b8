import type { ClientReplies, ClientRequests, CommandCheck } from '@synod/machines/internal/raft';
import type { LeaderClient } from './leader.ts';
import type { BatchScheduler } from './rounds.ts';
import { type ClientSession, EXPIRED, type RequestNumber } from './session.ts';

/** Maximum size of the commands in one message, in bytes. A larger command is sent alone. */
const MAX_BYTES = 262_144;

/** The result of one command of a batch. */
export interface BatchedResult {
  readonly number: RequestNumber;
  /** How many copies may have reached the log. */
  readonly sent: number;
  /** Undefined if the command must be retried individually. */
  readonly response: unknown;
}

interface Member {
  readonly number: RequestNumber;
  readonly command: unknown;
  readonly check: CommandCheck | undefined;
  readonly resolve: (tried: BatchedResult) => void;
}

interface Batch {
  readonly session: ClientSession;
  readonly members: Member[];
  bytes: number;
  /** The earliest deadline of the batch's commands. */
  deadline: number;
  readonly signals: AbortSignal[];
}

export interface CommandBatcherDeps {
  readonly leader: LeaderClient;
  readonly rounds: BatchScheduler;
  /** Approximate size of a command in bytes. */
  readonly bytes: (command: unknown) => number;
}

/** Batches commands that arrive at about the same time. Each batch is sent to the leader once, without retries. */
export class CommandBatcher {
  readonly #parts: CommandBatcherDeps;
  #open: Batch | undefined;

  constructor(parts: CommandBatcherDeps) {
    this.#parts = parts;
  }

  /** Assigns `command` a sequence number in `session` and adds it to the current batch. */
  send(
    session: ClientSession,
    command: unknown,
    deadline: number,
    signal?: AbortSignal,
    check?: CommandCheck,
  ): Promise<BatchedResult> {
    const bytes = this.#parts.bytes(command);
    let batch = this.#open;
    if (batch?.session !== session || batch.bytes + bytes > MAX_BYTES) {
      batch = { session, members: [], bytes: 0, deadline, signals: [] };
      this.#open = batch;
      const opened = batch;
      this.#parts.rounds.add({ size: () => opened.members.length, send: () => this.#exchange(opened) });
    }
    const { members } = batch;
    this.#parts.rounds.count();
    if (signal) batch.signals.push(signal);
    batch.bytes += bytes;
    batch.deadline = Math.min(batch.deadline, deadline);
    return new Promise((resolve) => members.push({ number: session.begin(), command, check, resolve }));
  }

  async #exchange(batch: Batch): Promise<void> {
    if (this.#open === batch) this.#open = undefined;
    const { session, members } = batch;
    const { sequenceNum } = (members[0] as Member).number;
    const request: ClientRequests = {
      type: 'ClientRequests',
      clientId: session.clientId,
      sequenceNum,
      answeredBelow: session.answeredBelow,
      commands: members.map(({ command }) => command),
    };
    // A node checks all of its commands or none.
    const message = members[0]?.check ? { ...request, checks: members.map(({ check }) => check) } : request;
    const { reply, ...tried } = await this.#parts.leader.tryOnce<ClientReplies>(message, batch);
    const sent = reply?.status === 'NOT_TAKEN' ? 0 : tried.sent;
    for (const [at, { number, resolve }] of members.entries())
      resolve({ number, sent, response: responseIn(reply, at) });
  }
}

function responseIn(reply: ClientReplies | undefined, at: number): unknown {
  if (reply?.type !== 'ClientReplies') return undefined;
  if (reply.status === 'SESSION_EXPIRED') return EXPIRED;
  return reply.status === 'OK' ? reply.responses[at] : undefined;
}
