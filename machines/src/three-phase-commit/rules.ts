import { rulesFor } from '@synod/protocol';
import { type Blocked, type Decided, decisionActions, otherProcesses } from '../two-phase-commit/atomic-commitment.ts';
import { type Forgettable, forgetActions, forgetGuards } from '../two-phase-commit/forgetting.ts';
import type { CoordinatorContext, ParticipantContext } from './context.ts';
import type { CommitEvent, CommitMessage } from './messages.ts';

// The rules of coordinators and participants alike. BHG is Bernstein, Hadzilacos and Goodman (1987).

export interface CommitRuleTypes<Context, Input> {
  readonly context: Context;
  readonly event: CommitEvent;
  readonly input: Input;
  readonly message: CommitMessage;
  readonly emitted: Decided | Blocked | Forgettable;
}

const { guard, act, delay } = rulesFor<CommitRuleTypes<CoordinatorContext | ParticipantContext, unknown>>();

export const delays = {
  // Two message delays for a request and its answer, plus one for clock error.
  ackTimeout: delay(({ settings }) => 3 * settings.maxDelayMs),
  decisionRequestInterval: delay(({ settings }) => 8 * settings.maxDelayMs),
};

export const guards = {
  ...forgetGuards,
  isPreCommitted: guard(({ prepared }) => prepared === 'preCommit'),
  hasCommitted: guard(({ decision }) => decision === 'commit'),
  hasAborted: guard(({ decision }) => decision === 'abort'),
  /**
   * Whether all other processes are recovering too, so none can learn a decision from another (total failure, BHG
   * §7.5). They report this with DecisionUnknown. A StateReport would be unsafe, because it may be a late reply from
   * an operational process that later decides.
   */
  haveAllFailed: guard((process) => otherProcesses(process).every((each) => each in process.reports)),
};

export const actions = {
  ...decisionActions,
  ...forgetActions,
  sendCommit: act((process) => ({ send: { to: otherProcesses(process), message: { type: 'Commit' } } })),
  countReport: act(['StateReport', 'DecisionUnknown'], ({ reports }, { from, state }) => ({
    change: { reports: { ...reports, [from]: state } },
  })),
  replyUnknown: act(({ prepared }) => ({
    reply: { type: 'DecisionUnknown', state: prepared === 'preCommit' ? 'preCommit' : 'wait' },
  })),
};
