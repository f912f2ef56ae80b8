import { rulesFor } from '@synod/protocol';
import { type Blocked, type Decided, decisionActions, tellBlocked, voteNo, withMember } from './atomic-commitment.ts';
import type { ParticipantContext, ParticipantInput } from './context.ts';
import { type Forgettable, forgetActions, forgetGuards } from './forgetting.ts';
import type { CommitEvent, CommitMessage, ResourceRequest } from './messages.ts';

// R* is Mohan, Lindsay and Obermarck (1986), BHG is Bernstein, Hadzilacos and Goodman (1987).

/** The events that a participant emits. */
export type CommitEmitted = Decided | Blocked | Forgettable;

export const { types, guard, act, delay } = rulesFor<{
  context: ParticipantContext;
  event: CommitEvent;
  input: ParticipantInput;
  message: CommitMessage | ResourceRequest;
  emitted: CommitEmitted;
}>();

export const delays = {
  prepareTimeout: delay(({ settings }) => settings.prepareTimeoutMs),
  decisionTimeout: delay(({ settings }) => settings.decisionTimeoutMs),
  decisionRequestInterval: delay(({ settings }) => settings.decisionTimeoutMs),
  resourceTimeout: delay(({ settings }) => settings.retryMs),
};

export const guards = {
  ...forgetGuards,
  isPrepared: guard(({ record }) => record === 'prepared'),
  hasCommitted: guard(({ record }) => record === 'commit'),
  hasAborted: guard(({ record }) => record === 'abort'),
  /** BHG §7.4: counting the sender, all other participants are now known to be uncertain too. */
  isBlocked: guard('Uncertain', ({ uncertain, participants, self }, { from }) =>
    participants.every((each) => each === self || each === from || uncertain.includes(each)),
  ),
};

export const actions = {
  ...decisionActions,
  ...forgetActions,

  requestLocks: act(({ resource, coordinator: transaction, operations }) => ({
    send: { to: resource, message: { type: 'Lock', transaction, operations } },
  })),
  /** R*: force a prepare record, then vote. */
  voteYes: act(({ coordinator }) => ({
    change: { record: 'prepared' },
    send: { to: coordinator, message: { type: 'Vote', vote: 'yes' } },
  })),
  voteNo,

  noteUncertain: act('Uncertain', ({ uncertain }, { from }) => ({
    change: { uncertain: withMember(uncertain, from) },
  })),
  forgetUncertain: act(() => ({ change: { uncertain: [] } })),
  replyUncertain: act(() => ({ reply: { type: 'Uncertain' } })),
  tellBlocked,

  /** R*: force a commit record, do what was promised, and release the locks. */
  commit: act(({ resource, coordinator: transaction }) => ({
    change: { record: 'commit' },
    send: { to: resource, message: { type: 'Apply', transaction } },
  })),
  sendAck: act(({ coordinator }) => ({ send: { to: coordinator, message: { type: 'Ack' } } })),
  /** R*: write an abort record, and release the locks. */
  abort: act(({ resource, coordinator: transaction }) => ({
    change: { record: 'abort' },
    send: { to: resource, message: { type: 'Release', transaction } },
  })),
};
