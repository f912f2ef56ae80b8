import type { RaftMessage } from '@synod/machines/internal/raft';
import type { ChangeMembersReply, RaftContext } from '@synod/machines/raft';
import { type Address, isSynodError, type Message, nodeOf, SynodError } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import type { RequestOptions } from './client.ts';
import { type ChangeCheck, type MemberChange, POLL_MS, type ServerChange } from './members.ts';
import type { RequestDeadline } from './requests.ts';

// Raft takes two entries with the same index and term for the same entry, so it cannot detect the log of another cluster. A node is therefore
// asked for its leader before it is added. The questions are Raft messages without an effect, which nodes of earlier releases answer too.

const LAST = Number.MAX_SAFE_INTEGER;
/** Claims the newest possible log, because a candidate that is behind would make a removed node stand for election. */
const ASK_IDENTITY = { type: 'PreVote', nextTerm: 0, lastLogIndex: LAST, lastLogTerm: LAST };
const ASK_LEADER = { type: 'ChangeMembers', add: [], remove: [] };

/** The time until a question is first repeated, in milliseconds. */
const PATIENCE_MS = 1_000;

export interface CheckDeps {
  readonly system: Pick<System, 'ask'>;
  readonly clock: Clock;
  readonly replica: {
    readonly context: RaftContext;
    catchUp(options: { timeoutMs: number }): Promise<void>;
    changeMembers(change: MemberChange, options: RequestOptions & ChangeCheck): Promise<void>;
  };
}

/** Returns a `changeMembers` that checks each change first. */
export function checkedMemberChanges(parts: CheckDeps) {
  const unfinished = new Map<ChangeCheck, ServerChange>();
  return (change: MemberChange, options?: RequestOptions): Promise<void> => {
    const call: ChangeCheck = {
      check: (servers, limit) => {
        const earlier = [...unfinished.values()];
        unfinished.set(call, servers);
        return checkChange(parts, servers, earlier, limit);
      },
    };
    return parts.replica.changeMembers(change, { ...options, ...call }).finally(() => unfinished.delete(call));
  };
}

/** Whether a message is a question of these checks, or can be the answer to one. */
export function isMemberCheck(message: Message): boolean {
  const { type, nextTerm, add, remove } = message as Message & Partial<typeof ASK_IDENTITY & typeof ASK_LEADER>;
  if (type === 'PreVote' || type === 'PreVoteReply') return nextTerm === ASK_IDENTITY.nextTerm;
  return type === 'ChangeMembersReply' || (type === 'ChangeMembers' && add?.length === 0 && remove?.length === 0);
}

/**
 * Resolves when the change may begin. `earlier` are the unfinished changes of this node, which may take effect first.
 * @throws SynodError `REPLICATED_MEMBER_FOREIGN`, `REPLICATED_TIMEOUT`.
 */
async function checkChange(
  parts: CheckDeps,
  change: ServerChange,
  earlier: readonly ServerChange[],
  limit: RequestDeadline,
): Promise<void> {
  await Promise.all(change.add.map((server) => checkNewcomer(parts, server, limit)));
  await checkRemaining(parts, change, limit);
  const leaving = earlier.flatMap(({ remove }) => remove);
  if (change.remove.length > 0 && leaving.length > 0)
    await checkRemaining(parts, { ...change, remove: [...leaving, ...change.remove] }, limit);
}

/** Waits for a majority of the voters after a removal. Without it, the cluster could neither finish nor undo the change. */
async function checkRemaining(parts: CheckDeps, { add, remove }: ServerChange, limit: RequestDeadline): Promise<void> {
  const before = Object.keys(parts.replica.context.configurations.at(-1)?.voters ?? {}) as Address[];
  const after = [...new Set([...before, ...add])].filter((server) => !remove.includes(server));
  // The leader refuses a change that leaves no voter.
  if (after.length === 0 || !remove.some((server) => before.includes(server))) return;
  const silent = new Set(after);
  const hasMajority = () => 2 * silent.size < after.length;
  await new Promise<void>((resolve, reject) => {
    for (const server of after)
      ask(parts, server, ASK_IDENTITY, limit, hasMajority).then(
        () => {
          silent.delete(server);
          if (hasMajority()) resolve();
        },
        (error: unknown) =>
          reject(
            isSynodError(error, 'REPLICATED_TIMEOUT') ? noMajority([...silent].map(nodeOf), limit.timeoutMs) : error,
          ),
      );
  });
}

/** Resolves when `server` may be added. */
async function checkNewcomer(parts: CheckDeps, server: Address, limit: RequestDeadline): Promise<void> {
  const { clock, replica } = parts;
  const isOurs = (other: Address) => {
    const { self, leader, peers } = replica.context;
    return [self, leader, ...peers].includes(other);
  };
  if (isOurs(server)) return;
  const { term, identity } = await ask<Extract<RaftMessage, { type: 'PreVoteReply' }>>(
    parts,
    server,
    ASK_IDENTITY,
    limit,
  );
  if (term === 0 && identity?.joined) return;
  // In this time, a founder that has just started elects itself, and a former member forgets its last leader.
  const [, electionMs] = replica.context.settings.electionTimeoutMs;
  await sleep(clock, Math.min(3 * electionMs, limit.timeoutMs / 2, limit.deadline - clock.now()));
  const reply = await ask<ChangeMembersReply>(parts, server, ASK_LEADER, limit);
  const leader = reply.status === 'NOT_LEADER' ? reply.leaderHint : server;
  if (leader === null || isOurs(leader)) return;
  // This node may have missed a change of members.
  await replica.catchUp({ timeoutMs: limit.deadline - clock.now() });
  if (!isOurs(leader)) throw foreign(nodeOf(server), nodeOf(leader));
}

async function ask<R extends Message>(
  { system, clock }: CheckDeps,
  server: Address,
  question: Message,
  { deadline, timeoutMs }: RequestDeadline,
  isNeedless = () => false,
): Promise<R> {
  let cause: unknown;
  for (let patienceMs = PATIENCE_MS; ; ) {
    const leftMs = deadline - clock.now();
    if (leftMs <= 0 || isNeedless()) throw unchecked(nodeOf(server), timeoutMs, cause);
    try {
      return await system.ask<R>(server, question, { timeoutMs: Math.min(patienceMs, leftMs) });
    } catch (error) {
      if (!isSynodError(error) || error.code === 'SYSTEM_STOPPED') throw error;
      if (!error.definite) patienceMs += PATIENCE_MS;
      cause = error;
      await sleep(clock, Math.min(POLL_MS, deadline - clock.now()));
    }
  }
}

const sleep = (clock: Clock, ms: number) => new Promise<void>((resolve) => clock.setTimer(resolve, Math.max(0, ms)));

const foreign = (node: string, leader: string) =>
  new SynodError(
    'REPLICATED_MEMBER_FOREIGN',
    `${node} belongs to another cluster, which ${leader} leads; nothing was changed. Start ${node} with join: true and an empty data directory, then add it.`,
    { details: { node, leader } },
  );

const noMajority = (nodes: readonly string[], timeoutMs: number) =>
  new SynodError(
    'REPLICATED_TIMEOUT',
    `${nodes.join(', ')} did not answer within ${timeoutMs} ms, so the remaining voters would have no majority; nothing was changed. Start or remove the silent nodes first.`,
    { details: { nodes } },
  );

const unchecked = (node: string, timeoutMs: number, cause: unknown) =>
  new SynodError(
    'REPLICATED_TIMEOUT',
    `${node} did not answer within ${timeoutMs} ms; nothing was changed. Check that it runs with join: true and that this node can reach it, then try again.`,
    { cause, details: { node } },
  );
