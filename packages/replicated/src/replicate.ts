import { RAFT_OPTIONS } from '@synod/machines/internal/_shared';
import { applyCommand, hasMixedSchemas } from '@synod/machines/internal/raft';
import { isSynodError, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { Clock } from '@synod/runtime';
import { checkSerialisable } from '@synod/runtime/internal';
import { clockOf } from '@synod/runtime/internal/hosting';
import { checkOptions, isPlainObject } from '@synod/statechart/internal';
import { distinctUntilChanged, map, mergeMap, type Observable, takeUntil } from 'rxjs';
import { DEFAULT_TIMEOUT_MS, millisecondsOf } from './client.ts';
import { type CommandOutcome, MAX_PAYLOAD_BYTES } from './commands/applier.ts';
import { copyOf } from './commands/copy.ts';
import { SchemaChecker } from './commands/schema.ts';
import { DifferenceWatch } from './differences.ts';
import type { MemberChange, Members } from './members.ts';
import { REBUILD_TIMEOUT_MS, rebuildReplica } from './rebuild.ts';
import { PastKeeper } from './replay/keeper.ts';
import {
  type CommandOptions,
  type LeaderState,
  type RecoveryRules,
  type Replica,
  type ReplicaOptions,
  type RequestOptions,
  startReplica,
} from './replica.ts';
import type { RequestDeadline } from './requests.ts';
import { type AdaptedMachine, checkStateMachine, type StateMachine, toRaftStateMachine } from './state-machine.ts';
import type { ReplicaStatus } from './status.ts';
import { VersionGate, versionOf } from './versions.ts';

/** The options of `replicate`. */
export interface ReplicateOptions<State, Command, Answer> extends Omit<ReplicaOptions, 'errors'> {
  readonly stateMachine: StateMachine<State, Command, Answer>;
  /** Distinguishes several replicated state machines in one system. Must match on all nodes. Default `replicated`. */
  readonly name?: string;
}

/** A command that took effect, with its answer. */
export interface Applied<Command, Answer> {
  /** The command's log index. */
  readonly index: number;
  readonly command: Command;
  readonly answer: Answer;
}

/**
 * One node's handle on a replicated state machine. Any node accepts any request, and retries it until it is answered or
 * times out. The field `definite` of an error says whether the command certainly had no effect. All requests can throw
 * `REPLICATED_NO_LEADER`, `REPLICATED_TIMEOUT`, `REPLICATED_STORAGE_FAILED`, `REPLICATED_GROUP_MISMATCH`,
 * `REPLICATED_CODE_OUTDATED`, `REPLICATED_REPLAY_DIFFERS`, `ACTOR_HALTED` and `SYSTEM_STOPPED`.
 */
export interface Replicated<State, Command, Answer> {
  readonly node: string;
  /**
   * Applies `command` once on all nodes and returns its answer.
   * @throws SynodError `REPLICATED_COMMAND_INVALID`, `REPLICATED_COMMAND_TOO_LARGE`, `NOT_SERIALISABLE`;
   * `REPLICATED_COMMAND_FAILED` if `apply` threw, read the clock or drew a random number; `REPLICATED_VERSION_PENDING`,
   * `REPLICATED_SESSION_EXPIRED`, `REPLICATED_STORAGE_FULL`, `REPLICATED_QUOTA_REACHED`.
   */
  execute(command: Command, options?: CommandOptions): Promise<Answer>;
  /**
   * Linearizable read: `select` sees every command that any node acknowledged before the call.
   * @throws SynodError `REPLICAS_DIFFER` while this replica is known to differ from the leader.
   */
  read<T>(select: (state: State) => T, options?: RequestOptions): Promise<T>;
  /** Emits this node's current state, then each new one. It may lag behind other nodes. */
  readonly state$: Observable<State>;
  /**
   * Emits each command that this node applies from now on. A node that catches up from a snapshot skips the commands in
   * it; only `state$` shows their effect. After a crash, it repeats the commands in the log.
   */
  readonly applied$: Observable<Applied<Command, Answer>>;
  /** Emits the current leader as known to this node, then each change. */
  readonly leader$: Observable<LeaderState>;
  /** Emits the current members as known to this node, then each change. */
  readonly members$: Observable<Members>;
  status(): ReplicaStatus;
  /**
   * Opens a session in which a client numbers its own commands, so that each takes effect once even if it is retried on
   * another node.
   */
  openSession(options?: RequestOptions): Promise<number>;
  /**
   * Adds and removes members. Resolves when the added nodes are voters and the removed ones have left. An added node
   * must be running with `join`. A removal begins only once a majority of the resulting voters has answered.
   * Call this on a node that remains a member.
   * @throws SynodError `REPLICATED_MEMBERS_INVALID`; `REPLICATED_MEMBER_FOREIGN` if a node to add belongs to another
   * cluster. After `REPLICATED_TIMEOUT`, repeat the change to wait for its end.
   */
  changeMembers(change: MemberChange, options?: RequestOptions): Promise<void>;
  /**
   * Replaces this replica's state with that of the voter `from`, which becomes the leader. Default: the present leader.
   * The replica applies no command meanwhile. `timeoutMs` limits the time without progress; default 60,000. Answers
   * that callers have received stay as they were.
   * @throws SynodError `REPLICATED_REBUILD_FAILED`.
   */
  rebuild(options?: RequestOptions & { readonly from?: string }): Promise<void>;
  /** Transfers leadership if this node leads, writes a snapshot, and stops the replica. Its data is kept. */
  close(): Promise<void>;
}

/**
 * Starts this node's replica of a state machine, and recovers its data from the system's storage.
 * @throws SynodError what `system.spawn` throws: `NAME_TAKEN` if the system has a replicated state machine of this
 * name. `REPLICATED_REPLAY_DIFFERS` if this code gives the stored commands of the only voter another result;
 * `REPLICATED_RECOVERY_NEEDED` if the storage is a backup.
 */
export async function replicate<State, Command, Answer>(
  options: ReplicateOptions<State, Command, Answer>,
): Promise<Replicated<State, Command, Answer>> {
  const names = 'system stateMachine peers join name raft spawn clock detector timeoutMs attemptTimeoutMs';
  const parts = 'initial apply version since command isRead isRemoval bytes size snapshots isImmutable';
  checkNodeOptions('replicate', options, names, {
    within: { raft: RAFT_OPTIONS },
    elsewhere: { stateMachine: parts },
  });
  // An instance of a class may have fields of its own.
  if (isPlainObject(options.stateMachine as unknown)) checkOptions('stateMachine', options.stateMachine, parts);
  checkStateMachine(options.stateMachine);
  return (await startReplicated(options, true)).replicated;
}

/**
 * Does the work of `replicate`, and returns the replica too. `isUsers`: the state machine is not Synod's own, so its
 * schema may change commands, and its replicas are compared.
 */
export async function startReplicated<State, Command, Answer>(
  options: ReplicateOptions<State, Command, Answer> & { readonly recovery?: RecoveryRules<State> },
  isUsers = false,
): Promise<{
  replicated: ReplicatedStateMachine<State, Command, Answer>;
  replica: Replica<State, Command, CommandOutcome<Answer>>;
}> {
  const { stateMachine, name = 'replicated', ...rest } = options;
  const checker = new SchemaChecker(stateMachine);
  const machine = isUsers
    ? toRaftStateMachine(stateMachine, checker)
    : toRaftStateMachine({ ...stateMachine, isImmutable: true });
  const { system, clock = clockOf(system), raft } = rest;
  // Without a copy of the state, a test of the log would change the replica's own.
  const past =
    isUsers && !machine.applier.copyProblem
      ? new PastKeeper({ system, clock, name, stateMachine, machine, checker, raft })
      : undefined;
  const hashes = past && { hash: past.hashRehearsed, hashSlice: past.hashSlice, hasHash: past.hasHash };
  const hashing = Object.assign(machine, hashes);
  const rules = { checkStored: past?.checkReplay, differs: past?.differs };
  const replica = await startReplica(hashing, { ...rest, name, ...rules }, { version: versionOf(stateMachine) });
  past?.start(replica);
  system.beforeShutdown(async () => {
    past?.leave();
    await replica.handOver();
    await past?.close();
  });
  const differences = isUsers ? new DifferenceWatch(options, machine, replica, checker) : undefined;
  const replicated = new ReplicatedStateMachine(options, { machine, checker, replica, differences, past });
  return { replicated, replica };
}

interface ReplicatedParts<State, Command, Answer> {
  readonly machine: AdaptedMachine<State, Command, Answer>;
  readonly checker: SchemaChecker;
  readonly replica: Replica<State, Command, CommandOutcome<Answer>>;
  readonly differences: DifferenceWatch<State, Command, Answer> | undefined;
  readonly past: PastKeeper<State, Command, Answer> | undefined;
}

export class ReplicatedStateMachine<State, Command, Answer> implements Replicated<State, Command, Answer> {
  readonly node: string;
  readonly state$: Observable<State>;
  readonly applied$: Observable<Applied<Command, Answer>>;
  readonly leader$: Observable<LeaderState>;
  readonly members$: Observable<Members>;
  readonly #machine: AdaptedMachine<State, Command, Answer>;
  readonly #checker: SchemaChecker;
  readonly #differences: DifferenceWatch<State, Command, Answer> | undefined;
  readonly #past: PastKeeper<State, Command, Answer> | undefined;
  readonly #rebuild: (timeoutMs: number, from?: string) => Promise<void>;
  readonly #replica: Replica<State, Command, CommandOutcome<Answer>>;
  readonly #versions: VersionGate<Command>;
  readonly #clock: Clock;
  readonly #timeoutMs: number;

  constructor(
    {
      system,
      clock = clockOf(system),
      stateMachine,
      timeoutMs = DEFAULT_TIMEOUT_MS,
    }: ReplicateOptions<State, Command, Answer>,
    { machine, checker, replica, differences, past }: ReplicatedParts<State, Command, Answer>,
  ) {
    const { actor, leader$, members$ } = replica;
    this.node = replica.node;
    this.leader$ = leader$;
    this.members$ = members$;
    this.#machine = machine;
    this.#checker = checker;
    this.#differences = differences;
    this.#past = past;
    this.#rebuild = (ms, from) => rebuildReplica({ system, clock, replica }, ms, from);
    this.#replica = replica;
    this.#versions = new VersionGate(stateMachine, replica, clock);
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.state$ = actor.snapshots$.pipe(
      map(({ context }) => context.replicated.state as State),
      distinctUntilChanged(),
      takeUntil(system.closed),
    );
    this.applied$ = actor.emitted$.pipe(
      mergeMap((event) => (event.type === 'applied' ? event.entries : [])),
      mergeMap(({ index, entry, response }) => {
        if (entry.kind !== 'command') return [];
        const outcome = response as CommandOutcome<Answer>;
        return 'error' in outcome ? [] : [{ index, command: entry.command as Command, answer: outcome.answer }];
      }),
      takeUntil(system.closed),
    );
  }

  async execute(command: Command, options?: CommandOptions): Promise<Answer> {
    checkOptions('execute', options, 'session timeoutMs');
    return this.executeAbortable(command, options);
  }

  /** `execute` with a signal, which ends the request if it has not left this node. */
  async executeAbortable(input: Command, given?: CommandOptions & Pick<RequestDeadline, 'signal'>): Promise<Answer> {
    const { command, check, isLocal } = this.#check(input);
    const options = { ...given, check };
    if (this.#differences?.differsFromLeader && this.#machine.isRead?.(command)) await this.#differences.refuseRead();
    const outcome = await this.#send(command, options, isLocal).catch(explainRefusal);
    if (this.#machine.isRead?.(command)) await this.#differences?.confirmRead();
    if ('error' in outcome) throw commandFailed(outcome.error);
    // Copy it: on the leader, the answer is also part of the replicated state.
    return structuredClone(outcome.answer);
  }

  #send(command: Command, options: CommandOptions, isLocal: boolean): Promise<CommandOutcome<Answer>> {
    const version = this.#versions.awaitedBy(command);
    if (version === undefined)
      return isLocal ? this.#readHere(command, options) : this.#replica.execute(command, options);
    // A read needs only this node's code, so it raises no version.
    return this.#machine.isRead?.(command)
      ? this.#readHere(command, options)
      : this.#executeAt(version, command, options);
  }

  async #readHere(command: Command, options: CommandOptions): Promise<CommandOutcome<Answer>> {
    const read = (state: State) => applyCommand(this.#machine, state, command, this.#replica.context.lastApplied)[1];
    return (await this.#onceCurrent(options, read)).result;
  }

  /** Calls `use` when this node's state has every acknowledged command, and is not in doubt. */
  async #onceCurrent<T>(options: RequestOptions | undefined, use: (state: State) => T): Promise<{ result: T }> {
    const deadline = this.#clock.now() + millisecondsOf(options?.timeoutMs, this.#timeoutMs);
    for (;;) {
      await this.#replica.catchUp(options);
      if (this.#differences?.differsFromLeader) await this.#differences.refuseRead();
      if (!this.#past?.differs()) return { result: use(this.#replica.state) };
      await this.#past.pauseRead(deadline);
    }
  }

  /** Executes a command of a version that the log may not require yet. */
  async #executeAt(version: number, command: Command, options: CommandOptions): Promise<CommandOutcome<Answer>> {
    const timeoutMs = await this.#versions.pass(version, millisecondsOf(options.timeoutMs, this.#timeoutMs));
    return this.#replica.execute(command, { ...options, timeoutMs });
  }

  /**
   * Validates and copies the command. The leader keeps it in its log, where the caller must not be able to change it.
   * `isLocal`: it is a read that no message can carry, so only this replica can answer it.
   */
  #check(given: Command): { command: Command; isLocal: boolean } & Pick<RequestDeadline, 'check'> {
    checkSerialisable(given, 'the command');
    const input = copyOf(given);
    const result = this.#checker.run(input, hasMixedSchemas(this.#replica.context));
    if ('refusal' in result) throw commandInvalid(result.refusal);
    const { check } = result;
    const command = result.command as Command;
    const isLocal = !!check?.changed && this.#checkOutput(command);
    if (this.#machine.bytes(command) > MAX_PAYLOAD_BYTES) throw commandTooLarge();
    return { command, isLocal, check: this.#machine.checker && check };
  }

  /**
   * Returns whether the command is a read that cannot be sent. An entry that cannot be sent would stop the group, but
   * released programs with one node may have such commands.
   */
  #checkOutput(command: Command): boolean {
    try {
      checkSerialisable(command, "the schema's output");
    } catch (error) {
      if (this.#machine.isRead?.(command)) return true;
      const { peers, self, leader } = this.#replica.context;
      if (peers.length > 0 || (leader ?? self) !== self) throw error;
    }
    return false;
  }

  async read<T>(select: (state: State) => T, options?: RequestOptions): Promise<T> {
    checkOptions('read', options, 'timeoutMs');
    if (typeof select !== 'function') throw selectInvalid();
    const { result } = await this.#onceCurrent(options, select);
    await this.#differences?.confirmRead();
    return result;
  }

  status(): ReplicaStatus {
    const difference = this.#past?.difference;
    return { ...this.#replica.status(), ...(difference && { difference }), ...this.#differences?.status };
  }

  async openSession(options?: RequestOptions): Promise<number> {
    checkOptions('openSession', options, 'timeoutMs');
    return this.#replica.openSession(options);
  }

  async changeMembers(change: MemberChange, options?: RequestOptions): Promise<void> {
    checkOptions('changeMembers', options, 'timeoutMs');
    return this.#replica.changeMembers(change, options);
  }

  async rebuild(options?: RequestOptions & { readonly from?: string }): Promise<void> {
    checkOptions('rebuild', options, 'from timeoutMs');
    await this.#rebuild(millisecondsOf(options?.timeoutMs, REBUILD_TIMEOUT_MS), options?.from);
  }

  async close(): Promise<void> {
    this.#past?.leave();
    await Promise.all([this.#replica.close(async () => this.#past?.close()), this.#differences?.close()]);
    await this.#past?.finish();
  }
}

const selectInvalid = () => new SynodError('OPTION_INVALID', 'Invalid argument of read; pass a function of the state.');

const commandInvalid = (issues: string) => new SynodError('REPLICATED_COMMAND_INVALID', `Invalid command: ${issues}.`);

/** A leader with other code may refuse a command that this node's schema accepts. */
function explainRefusal(error: unknown): never {
  if (isSynodError(error, 'REPLICATED_NO_LEADER') && isSynodError(error.cause, 'MESSAGE_INVALID'))
    throw commandInvalid(`the leader refuses it, and may run older code (${error.cause.message})`);
  throw error;
}

const commandTooLarge = () =>
  new SynodError(
    'REPLICATED_COMMAND_TOO_LARGE',
    `The command is larger than ${MAX_PAYLOAD_BYTES} bytes; split it, or store large data elsewhere.`,
    { details: { maxBytes: MAX_PAYLOAD_BYTES } },
  );

const commandFailed = (message: string) =>
  new SynodError(
    'REPLICATED_COMMAND_FAILED',
    `The state machine refused the command, and its state is unchanged: ${message}`,
  );
