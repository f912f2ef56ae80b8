import { type Counterexample, check } from '@synod/checker';
import type { PropertyResult } from '@synod/checker/internal';
import { specification } from '@synod/machines/ben-or';
import type { Vote } from '@synod/machines/internal/ben-or';
import { assert, nodeOf } from '@synod/protocol';

/** The vote that a process sent in one step of a round. */
export type SentVote = Vote & {
  readonly node: string;
  /** The node whose vote of the same step arrived first, and so was counted. Null if the recorded run ends before. */
  readonly counted: string | null;
};

/** A fair run without a decision: some steps, and then a cycle that repeats forever with higher round numbers. */
export interface UndecidedRun {
  readonly stemSteps: number;
  readonly cycle: {
    readonly steps: number;
    readonly rounds: number;
    readonly sent: number;
    readonly delivered: number;
  };
  readonly votes: readonly SentVote[];
}

const ABOUT = { protocol: 'ben-or', model: 'flp', nodes: 3, command: 'synod check ben-or --model flp' };

/** Receives the run that never decides, with the results of all properties. */
export type OnLasso = (about: typeof ABOUT, termination: PropertyResult, all: readonly PropertyResult[]) => void;

/** Runs the checker to find a run that cycles forever without a decision. */
export function findUndecidedRun(onLasso: OnLasso | undefined): UndecidedRun {
  const model = specification.models.find(({ name }) => name === ABOUT.model);
  assert(model !== undefined, 'Ben-Or has no model of FLP');
  const { properties } = check(model.configure(ABOUT.nodes), specification.roles);
  const termination = properties.find(({ name }) => name === 'Termination');
  assert(termination?.trace !== undefined, 'the checker finds no run without a decision');
  onLasso?.(ABOUT, termination, properties);
  return lassoOf(termination.trace);
}

function lassoOf({ trace, steps, cycleFrom = 0 }: Counterexample): UndecidedRun {
  const sends = trace.filter((record) => record.type === 'send');
  const deliveries = trace.filter((record) => record.type === 'deliver');
  const arrived = deliveries.flatMap(({ id }) => sends.filter((send) => send.id === id));
  const votes = new Map<string, SentVote>();
  const stepOf = ({ type, round }: Vote) => `${type} ${round}`;
  for (const { from, node, message } of sends) {
    const vote = message as Vote;
    const first = arrived.find((other) => other.to === from && stepOf(other.message as Vote) === stepOf(vote));
    votes.set(`${node} ${stepOf(vote)}`, { node, ...vote, counted: first ? nodeOf(first.from) : null });
  }
  // In a counterexample, `at` is a step number.
  const inCycle = ({ at }: { readonly at: number }) => at > cycleFrom;
  const roundAfter = (step: number) =>
    Math.max(...sends.filter(({ at }) => at <= step).map(({ message }) => (message as Vote).round));
  const cycle = {
    steps: steps.length - cycleFrom,
    rounds: roundAfter(steps.length) - roundAfter(cycleFrom),
    sent: sends.filter(inCycle).length,
    delivered: deliveries.filter(inCycle).length,
  };
  return { stemSteps: cycleFrom, cycle, votes: [...votes.values()] };
}
