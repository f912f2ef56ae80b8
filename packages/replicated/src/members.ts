import type { ChangeMembersReply, RaftContext } from '@synod/machines/raft';
import { type Address, address, isSynodError, nodeOf } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { BehaviorSubject, type Observable } from 'rxjs';
import * as v from 'valibot';
import type { RequestErrors } from './errors.ts';
import type { LeaderClient } from './leader.ts';
import type { RequestDeadline } from './requests.ts';

/** The nodes of a cluster, by name and sorted. */
export interface Members {
  /** Nodes that vote and count for a majority. */
  readonly voters: readonly string[];
  /** Nodes that are still catching up. They become voters once they have all data. */
  readonly learners: readonly string[];
}

type Configuration = RaftContext['configurations'][number];

/**
 * Tracks the members in a Raft actor's context.
 * A change shows only once it is committed; until then the old voters are needed.
 */
export function trackMembers(contexts$: Observable<RaftContext>): BehaviorSubject<Members> {
  const members$ = new BehaviorSubject<Members>({ voters: [], learners: [] });
  let known: Configuration | undefined;
  contexts$.subscribe({
    next: ({ configurations, commitIndex }) => {
      const next = configurations.findLast(({ index }) => index <= commitIndex);
      // After a restart the commit index is unknown, so the latest configuration is the best guess.
      const present = known && configurations.includes(known) ? known : (configurations.at(-1) as Configuration);
      const latest = next && next.index > present.index ? next : present;
      if (latest !== known) members$.next(membersOf(latest));
      known = latest;
    },
    complete: () => members$.complete(),
  });
  return members$;
}

/** During joint consensus, reports the old voters as voters and the new ones as learners. */
function membersOf({ voters, oldVoters = voters, learners }: Configuration): Members {
  const names = (members: object) => (Object.keys(members) as Address[]).map(nodeOf).sort();
  const voting = names(oldVoters).filter((node) => !names(learners).includes(node));
  return { voters: voting, learners: names({ ...voters, ...learners }).filter((node) => !voting.includes(node)) };
}

/**
 * Whether a server has left its cluster.
 * One that joins has either no configuration yet, or a leader that sends it the newer ones.
 */
export function isRemoved({ self, leader, configurations }: RaftContext): boolean {
  const { index, voters, oldVoters, learners } = configurations.at(-1) as Configuration;
  return leader === null && index > 0 && !(self in { ...voters, ...oldVoters, ...learners });
}

/** A change of the cluster's membership. */
export interface MemberChange {
  /** Nodes to add as voters. */
  readonly add?: readonly string[];
  /** Nodes to remove. */
  readonly remove?: readonly string[];
}

export interface ServerChange {
  readonly add: readonly Address[];
  readonly remove: readonly Address[];
}

export interface ChangeCheck {
  /** Called before anything changes. It refuses the change by throwing. */
  readonly check?: ((change: ServerChange, limit: RequestDeadline) => Promise<void>) | undefined;
}

interface ChangeParts extends ChangeCheck {
  readonly errors: RequestErrors;
  readonly leader: LeaderClient;
  readonly clock: Clock;
  /** The name of the Raft actor. */
  readonly actor: string;
}

/** Pause before a node is asked again during a change, in milliseconds. */
export const POLL_MS = 100;

const nodeList = v.optional(v.array(v.string()));
const changeSchema = v.object({ add: nodeList, remove: nodeList });

/** Resolves when the change is complete. The request is idempotent, because it describes the desired result. */
export async function changeMembers(
  { errors, leader, clock, actor, check }: ChangeParts,
  change: MemberChange,
  timeoutMs: number,
): Promise<void> {
  if (Array.isArray(change) || !v.is(changeSchema, change)) throw errors.membersMalformed();
  if (Object.keys(change).length > 0 && !('add' in change || 'remove' in change)) throw errors.membersMalformed();
  const { add = [], remove = [] }: MemberChange = change;
  if (add.some((node) => remove.includes(node))) throw errors.membersInvalid();
  const deadline = clock.now() + timeoutMs;
  const addresses = (nodes: readonly string[]) => nodes.map((node) => address(actor, node));
  const request = { type: 'ChangeMembers', add: addresses(add), remove: addresses(remove) };
  if (check) await check(request, { deadline, timeoutMs });
  await reconfigure({ errors, leader, clock }, request, { deadline, timeoutMs });
}

/** Repeats a `ChangeMembers` request until its result is committed. */
export async function reconfigure(
  { errors, leader, clock }: Pick<ChangeParts, 'errors' | 'leader' | 'clock'>,
  request: ServerChange & { readonly type: string; readonly version?: number },
  { deadline, timeoutMs }: RequestDeadline,
): Promise<void> {
  for (let isBegun = false; ; isBegun = true) {
    const { reply, sent, cause } = await leader.request<ChangeMembersReply>(request, deadline);
    if (reply?.status === 'OK') return;
    if (reply?.status === 'INVALID') throw errors.membersInvalid();
    if (!reply) {
      if (isSynodError(cause, 'SYSTEM_STOPPED')) throw errors.stopped(false, cause);
      throw isBegun || sent > 0 ? errors.membersPending(timeoutMs, cause) : errors.noLeader(timeoutMs, cause);
    }
    await new Promise<void>((resolve) => clock.setTimer(resolve, POLL_MS));
  }
}
