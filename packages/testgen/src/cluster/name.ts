import { nodeOf } from '@synod/protocol';
import type { StateValue } from 'xstate';
import type { ClusterStart, ClusterStep } from './case.ts';
import { Routes } from './routes.ts';

/** Maximum steps mentioned in a test name. */
const MAX_PARTS = 4;

/**
 * Names a test after its steps: `n1 becomes candidate, follower on n2 takes RequestVote, n1 becomes leader`. Prefers steps that cover a
 * target or change a state.
 */
export function clusterTestName(
  start: readonly ClusterStart[],
  steps: readonly ClusterStep[],
  covers: readonly (readonly string[])[],
  wanted: ReadonlySet<string>,
): string {
  const states = new Map(start.map(({ at, state }) => [nodeOf(at), formatState(state)]));
  const routes = new Routes(start);
  const parts: { readonly text: string; readonly counts: boolean }[] = [];
  for (const [at, step] of steps.entries()) {
    const text = describeStep(step, states, routes);
    routes.note(step);
    const isWanted = (covers[at + 1] ?? []).some((target) => wanted.has(target));
    if (text !== undefined) parts.push({ text, counts: isWanted || step.state !== undefined });
  }
  const counting = parts.filter(({ counts }) => counts).map(({ text }) => text);
  const all = counting.length > 0 ? counting : parts.map(({ text }) => text);
  if (all.length === 0) return 'all have just started';
  if (all.length <= MAX_PARTS) return all.join(', ');
  return [...all.slice(0, MAX_PARTS - 1), `… (${all.length - MAX_PARTS} more)`, all.at(-1)].join(', ');
}

function describeStep(step: ClusterStep, states: Map<string, string>, routes: Routes): string | undefined {
  if ('drop' in step) return undefined;
  if ('crash' in step) return `${step.crash} crashes`;
  const taker = routes.takerOf(step);
  const node = taker ? nodeOf(taker) : '';
  const before = states.get(node);
  if ('restart' in step) {
    states.set(node, formatState(step.state ?? ''));
    return `${node} starts again as ${states.get(node)}`;
  }
  if (step.state !== undefined) {
    states.set(node, formatState(step.state));
    if (states.get(node) !== before) return `${node} becomes ${states.get(node)}`;
  }
  return `${before} on ${node} takes ${triggerName(step, routes)}`;
}

function triggerName(step: ClusterStep, routes: Routes): string {
  if ('deliver' in step) return routes.sent.get(step.deliver)?.type ?? 'a message';
  if ('fire' in step) return step.fire.replace(/\/.*$/, '');
  return 'request' in step ? step.request.type : '';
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
