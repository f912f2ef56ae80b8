import { type Address, nodeOf } from '@synod/protocol';
import type { StateValue } from 'xstate';
import type { ClusterExpectation, ClusterStart, ClusterStep } from './case.ts';
import type { DryRunScript } from './dry-run.ts';

/** Returns each step of a test with the member that takes it, and with the message that it delivers or drops. */
export function withRoutes(start: readonly ClusterStart[], steps: readonly ClusterStep[]) {
  const sent = new Map<
    number | undefined,
    { readonly type: string; readonly from?: Address | undefined; readonly to: Address }
  >();
  const note = ({ sends = [] }: ClusterExpectation, from: Address | undefined) => {
    for (const { id, to, message } of sends) if (id !== undefined) sent.set(id, { type: message.type, from, to });
  };
  for (const each of start) note(each, each.at);
  return steps.map((step) => {
    const route = sent.get('deliver' in step ? step.deliver : 'drop' in step ? step.drop : undefined);
    const restarted = start.find(({ at }) => 'restart' in step && nodeOf(at) === step.restart);
    const taker = 'at' in step ? step.at : (route?.to ?? restarted?.at);
    note(step, taker);
    return { step, taker, route };
  });
}

/** Maximum steps mentioned in a test name. */
const MAX_PARTS = 4;

/**
 * Names a test after its steps: `n1 becomes candidate, follower on n2 takes RequestVote, n1 becomes leader`.
 * Prefers steps that cover a target or change a state.
 */
export function clusterTestName({ start, steps, covers }: DryRunScript, wanted: ReadonlySet<string>): string {
  const states = new Map(start.map(({ at, state }) => [nodeOf(at), formatState(state)]));
  const parts = withRoutes(start, steps).flatMap((routed, at) => {
    const counts = routed.step.state !== undefined || covers[at + 1]?.some((target) => wanted.has(target));
    return 'drop' in routed.step ? [] : { text: describeStep(routed, states), counts };
  });
  const counting = parts.filter(({ counts }) => counts).map(({ text }) => text);
  const all = counting.length > 0 ? counting : parts.map(({ text }) => text);
  if (all.length === 0) return 'all have just started';
  if (all.length <= MAX_PARTS) return all.join(', ');
  return [...all.slice(0, MAX_PARTS - 1), `… (${all.length - MAX_PARTS} more)`, all.at(-1)].join(', ');
}

function describeStep(
  { step, taker, route }: ReturnType<typeof withRoutes>[number],
  states: Map<string, string>,
): string {
  if ('crash' in step) return `${step.crash} crashes`;
  const node = taker ? nodeOf(taker) : '';
  const before = states.get(node);
  if (step.state !== undefined) states.set(node, formatState(step.state));
  if ('restart' in step) return `${node} starts again as ${states.get(node)}`;
  if (states.get(node) !== before) return `${node} becomes ${states.get(node)}`;
  const trigger = 'fire' in step ? step.fire.replace(/\/.*$/, '') : 'request' in step ? step.request.type : route?.type;
  return `${before} on ${node} takes ${trigger}`;
}

/** Formats a state value: `leader.idle`, or `probing.direct + idle` for parallel regions. */
function formatState(value: StateValue): string {
  if (typeof value === 'string') return value;
  const texts = Object.entries(value).map(([key, inner]) => {
    const within = inner === undefined ? '' : formatState(inner);
    return within === '' ? key : `${key}.${within}`;
  });
  return texts.join(' + ');
}
