import { nextRandom, rulesFor } from '@synod/protocol';
import type { BenOrContext, BenOrInput } from './context.ts';
import { type BenOrEmitted, type BenOrEvent, type BenOrMessage, BITS, type Bit, type Vote } from './messages.ts';

export const { types, guard, act, delay } = rulesFor<{
  context: BenOrContext;
  event: BenOrEvent;
  input: BenOrInput;
  message: BenOrMessage;
  emitted: BenOrEmitted;
}>();

const heardOf = ({ heard }: BenOrContext, type: Vote['type'], round: number) =>
  heard.filter((vote) => vote.type === type && vote.round === round);

/** Whether the process has N − t votes of a step, including its own. */
const hasEnough = (process: BenOrContext, type: Vote['type'], round = process.round): boolean =>
  heardOf(process, type, round).length >= process.peers.length - process.t;

/** The value with more than `count` votes in this round, including the process's own vote. */
export function valueWithMoreVotesThan(count: number, process: BenOrContext, type: Vote['type']): Bit | undefined {
  const own = type === 'Report' ? process.x : process.proposal;
  const values = [own, ...heardOf(process, type, process.round).map(({ value }) => value)];
  return BITS.find((bit) => values.filter((value) => value === bit).length > count);
}

/** The value of the D-messages of this round. All have the same one, because any two majorities of reports overlap. */
const proposed = (process: BenOrContext) => valueWithMoreVotesThan(0, process, 'Proposal');

/** Whether the process has finished the step that a vote is for. */
export const isLateVote = ({ round, proposal }: BenOrContext, vote: Vote): boolean =>
  vote.round < round || (vote.round === round && vote.type === 'Report' && proposal !== null);

const inRound = ({ heard }: BenOrContext, round: number, x: Bit) => ({
  round,
  x,
  proposal: null,
  heard: heard.filter((vote) => vote.round >= round),
});

/** Step 4: starts the next round. */
const inNextRound = (process: BenOrContext, x: Bit) => inRound(process, process.round + 1, x);

export const withProposal = (process: BenOrContext, proposal: Bit | '?') => ({
  proposal,
  heard: process.heard.filter((vote) => !isLateVote({ ...process, proposal }, vote)),
});

/** A sort key for votes, so that states do not differ by the order of arrival. */
const keyOf = ({ round, type, from }: BenOrContext['heard'][number]) => `${type} ${from} ${round}`;

export const guards = {
  isBit: guard(['consensus.start', 'coin.fall'], (_, { value }) => BITS.includes(value)),
  isNeeded: guard(
    ['Report', 'Proposal'],
    (process, vote) =>
      process.peers.includes(vote.from) &&
      !isLateVote(process, vote) &&
      !hasEnough(process, vote.type, vote.round) &&
      !process.heard.some((known) => keyOf(known) === keyOf(vote)),
  ),
  hasReports: guard((process) => hasEnough(process, 'Report')),
  hasProposals: guard((process) => hasEnough(process, 'Proposal')),
  moreThanTPropose: guard((process) => valueWithMoreVotesThan(process.t, process, 'Proposal') !== undefined),
  oneProposes: guard((process) => proposed(process) !== undefined),
  hasCoin: guard(({ coin }) => coin !== 'embedder'),
  isFromPeer: guard('Decision', ({ peers }, { from }) => peers.includes(from)),
  isBehind: guard('Reminder', ({ peers, round }, reminder) => peers.includes(reminder.from) && round < reminder.round),
  hasDecided: guard(({ decision }) => decision !== null),
  hasProposed: guard(({ proposal }) => proposal !== null),
  hasReported: guard(({ round }) => round > 0),
};

export const actions = {
  start: act('consensus.start', (process, { value }) => ({
    change: { initial: value, ...inRound(process, 1, value) },
  })),
  sendReport: act(({ peers, round, x }) => ({ send: { to: peers, message: { type: 'Report', round, value: x } } })),
  hear: act(['Report', 'Proposal'], ({ heard }, { at: _, ...vote }) => ({
    change: { heard: [...heard, vote].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)) },
  })),
  propose: act((process) => ({
    change: withProposal(process, valueWithMoreVotesThan((process.peers.length + 1) / 2, process, 'Report') ?? '?'),
  })),
  sendProposal: act(({ peers, round, proposal }) => ({
    send: { to: peers, message: { type: 'Proposal', round, value: proposal as Bit | '?' } },
  })),
  adopt: act((process) => ({ change: inNextRound(process, proposed(process) as Bit) })),
  decide: act((process) => ({ change: { decision: proposed(process) as Bit, heard: [] } })),
  toss: act((process) => {
    if (process.coin === 'zero') return { change: inNextRound(process, 0) };
    const [drawn, random] = nextRandom(process.random);
    return { change: { random, ...inNextRound(process, drawn < 0.5 ? 0 : 1) } };
  }),
  askForCoin: act(({ round }) => ({ emit: { type: 'tossing', round } })),
  takeCoin: act('coin.fall', (process, { value }) => ({ change: inNextRound(process, value) })),
  announce: act(({ peers, round, decision }) => ({
    send: { to: peers, message: { type: 'Decision', value: decision as Bit } },
    emit: { type: 'decided', value: decision as Bit, round },
  })),
  learn: act('Decision', (_, { value }) => ({ change: { decision: value, heard: [] } })),
  remind: act(({ peers, round, x }) => ({ send: { to: peers, message: { type: 'Reminder', round, value: x } } })),
  // This is safe: after a decision, every process starts later rounds with the decided value.
  catchUp: act('Reminder', (process, { round, value }) => ({ change: inRound(process, round, value) })),
  answer: act('Reminder', ({ decision }) => ({ reply: { type: 'Decision', value: decision as Bit } })),
};

export const delays = { remindInterval: delay(({ remindMs }) => remindMs) };
