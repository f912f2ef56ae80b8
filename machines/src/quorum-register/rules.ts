import { type Address, assert } from '@synod/protocol';
import {
  STORE_REQUEST_TYPES,
  storeFailureReply,
  storeRequestFromEvent,
  storeSuccessReply,
} from '../_shared/store/messages.ts';
import {
  act,
  type CoordinatorContext,
  delay,
  guard,
  NO_OPERATION,
  type QueryResults,
  type QueuedRequest,
} from './context.ts';
import { isLaterVersion, unwrittenRow, type VersionedRow } from './messages.ts';

/** Limits the pending read repairs, because none completes while a replica is down. */
const MAX_REPAIRS = 64;

const current = ({ queue }: CoordinatorContext) => queue[0] as QueuedRequest;
const including = (some: readonly Address[], one: Address) => (some.includes(one) ? some : [...some, one].sort());
const except = (all: readonly Address[], some: readonly Address[]) => all.filter((each) => !some.includes(each));

function withAnswer({ tag, latest, holders, ...found }: QueryResults, from: Address, row: VersionedRow): QueryResults {
  const answered = including(found.answered, from);
  if (isLaterVersion(row, latest)) return { tag, answered, latest: row, holders: [from] };
  return { tag, answered, latest, holders: isLaterVersion(latest, row) ? holders : including(holders, from) };
}

/**
 * Sends the latest row to the replicas that have answered with an earlier one,
 * and remembers the read until all have answered.
 */
function repairOf({ repairs, replicas }: CoordinatorContext, { tag, answered, latest, holders }: QueryResults) {
  const open = answered.length < replicas.length ? [{ tag, answered, latest, holders: answered }] : [];
  return {
    change: { repairs: [...repairs.filter((each) => each.tag !== tag), ...open].slice(-MAX_REPAIRS) },
    send: { to: except(answered, holders), message: { type: 'Propagate', tag, row: latest } as const },
  };
}

export const delays = { retry: delay(({ retryMs }) => retryMs), timeout: delay(({ timeoutMs }) => timeoutMs) };

export const guards = {
  hasRoom: guard(({ queue, maxQueued }) => queue.length < maxQueued),
  hasRequest: guard(({ queue }) => queue.length > 0),
  isCurrent: guard(
    ['QueryReply', 'PropagateReply'],
    ({ tag, replicas }, answer) => answer.tag === tag && replicas.includes(answer.from),
  ),
  hasReadQuorum: guard(({ answered, r }) => answered.length >= r),
  hasWriteQuorum: guard(({ holders, w }) => holders.length >= w),
  isWrite: guard((coordinator) => current(coordinator).request.type === 'Write'),
  needsWriteBack: guard(({ reads, holders, w }) => reads === 'writeBack' && holders.length < w),
};

export const actions = {
  enqueue: act(STORE_REQUEST_TYPES, ({ queue }, event) => ({
    change: { queue: [...queue, { client: event.from, request: storeRequestFromEvent(event) }] },
  })),
  refuse: act(STORE_REQUEST_TYPES, (_, request) => ({ reply: storeFailureReply(request, 'UNAVAILABLE') })),
  begin: act((coordinator) => {
    const operations = coordinator.operations + 1;
    return {
      change: {
        operations,
        tag: `${coordinator.life}.${operations}`,
        latest: unwrittenRow(current(coordinator).request.key),
      },
    };
  }),
  sendQuery: act(({ replicas, answered, tag, latest: { key } }) => ({
    send: { to: except(replicas, answered), message: { type: 'Query', tag, key } },
  })),
  noteAnswer: act('QueryReply', (coordinator, { from, row }) => ({ change: withAnswer(coordinator, from, row) })),
  chooseVersion: act((coordinator) => {
    const { request } = current(coordinator);
    assert(request.type === 'Write', 'only a write gets a new version');
    const timestamp = Math.max(coordinator.timestamp, coordinator.latest.version.timestamp) + 1;
    const latest = { key: request.key, value: request.value, version: { timestamp, process: coordinator.self } };
    return { change: { timestamp, latest, answered: [], holders: [], isWriting: true } };
  }),
  sendLatest: act(({ replicas, holders, tag, latest }) => ({
    send: { to: except(replicas, holders), message: { type: 'Propagate', tag, row: latest } },
  })),
  noteHolder: act('PropagateReply', ({ holders }, { from }) => ({ change: { holders: including(holders, from) } })),
  repair: act((coordinator) => repairOf(coordinator, coordinator)),
  repairLate: act('QueryReply', (coordinator, { from, tag, row }) => {
    const read = coordinator.repairs.find((each) => each.tag === tag);
    return read ? repairOf(coordinator, withAnswer(read, from, row)) : {};
  }),
  respond: act((coordinator) => {
    const { client, request } = current(coordinator);
    return {
      change: { queue: coordinator.queue.slice(1), ...NO_OPERATION },
      send: { to: client, message: storeSuccessReply(request, coordinator.latest.value) },
    };
  }),
  /** The queued requests are refused too. Otherwise they would take effect long after their clients have given up. */
  giveUp: act(({ queue, isWriting }) => ({
    change: { queue: [], ...NO_OPERATION },
    send: queue.map(({ client, request }, place) => ({
      to: client,
      message: storeFailureReply(request, place === 0 && isWriting ? 'UNKNOWN' : 'UNAVAILABLE'),
    })),
  })),
};
