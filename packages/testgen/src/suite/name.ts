import type { StateValue } from 'xstate';
import type { SearchStep } from '../search/run.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { actorTitle, triggerTitle, withoutInternalIds } from '../targets/titles.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { describeCaller, displayValue } from '../values/literal.ts';

/** A test name with more parts than this is shortened in the middle. */
const MAX_PARTS = 5;

/** Formats a state value: `leader.idle`, `lights.red + pedestrians.walk`. */
export function stateValueTitle(value: StateValue): string {
  if (typeof value === 'string') return value;
  const parts = Object.entries(value).map(([key, inner = '']) => {
    const deeper = stateValueTitle(inner);
    return deeper.includes(' + ') ? `${key}(${deeper})` : dotted(key, deeper);
  });
  return parts.join(' + ');
}

const dotted = (key: string, deeper: string): string => (deeper === '' ? key : `${key}.${deeper}`);

/** Formats a state value, omitting the parallel regions that did not change. */
function changeTitle(before: StateValue | undefined, after: StateValue): string {
  if (typeof before !== 'object' || typeof after !== 'object') return stateValueTitle(after);
  const keys = Object.keys(after);
  if (keys.length < 2) {
    const [key = ''] = keys;
    const inner = after[key];
    const old = before[key];
    return inner === undefined || old === undefined ? stateValueTitle(after) : `${key}.${changeTitle(old, inner)}`;
  }
  const changed = keys.filter((key) => JSON.stringify(after[key]) !== JSON.stringify(before[key]));
  return changed.map((key) => dotted(key, changeTitle(before[key], after[key] ?? ''))).join(' + ');
}

/** Names a test after its steps: `follower → candidate on electionTimeout, then leader on a majority`. */
export function nameOfTest(start: SubjectState, steps: readonly SearchStep[], coverage: CoverageTracker): string {
  const begin = stateValueTitle(start.value) || 'it';
  if (steps.length === 0) return `starts in ${begin}`;
  const parts: { text: string; times: number }[] = [];
  let before = start;
  for (const step of steps) {
    const text = withoutInternalIds(partOf(before, step, coverage));
    const last = parts.at(-1);
    if (last?.text === text) last.times++;
    else parts.push({ text, times: 1 });
    before = step.taken.world;
  }
  const texts = parts.map(({ text, times }) => (times === 1 ? text : `${text} ×${times}`));
  const kept = texts.length <= MAX_PARTS ? texts : [...texts.slice(0, 2), '…', ...texts.slice(-2)];
  return `${begin} ${kept.join(', then ').replaceAll(', then …, then ', ' … ')}`.replaceAll(', then → ', ', then ');
}

function partOf(before: SubjectState, { stimulus, taken }: SearchStep, coverage: CoverageTracker): string {
  const cause = causeOf(stimulus, taken, coverage);
  const old = new Map(before.actors.map(({ path, value }) => [path, value]));
  const changed = taken.world.actors.find(
    ({ path, value }) => value !== undefined && JSON.stringify(value) !== JSON.stringify(old.get(path)),
  );
  if (changed?.value !== undefined) {
    const state = changeTitle(old.get(changed.path), changed.value);
    return `→ ${changed.path === '' ? state : `${actorTitle(changed.path)} ${state}`} ${cause}`;
  }
  if (taken.transitions.length > 0) return `stays ${cause}`;
  return 'wait' in stimulus ? `waits ${stimulus.wait} ms` : `ignores ${cause.replace(/^on /, '')}`;
}

function causeOf(stimulus: Stimulus, { transitions }: SearchStep['taken'], coverage: CoverageTracker): string {
  if ('send' in stimulus) return `on ${stimulus.send.type}${stimulus.to ? ` to ${actorTitle(stimulus.to)}` : ''}`;
  if ('done' in stimulus) return `on ${actorTitle(stimulus.done)} done`;
  if ('fail' in stimulus) return `on ${actorTitle(stimulus.fail)} failed`;
  if ('relay' in stimulus) return `on ${stimulus.event.type} of ${actorTitle(stimulus.relay)}`;
  if ('next' in stimulus) return `on a value of ${actorTitle(stimulus.next)}`;
  for (const { actor, transition } of transitions) {
    const indexed = coverage.indexOf(actor)?.transitions.get(transition);
    if (indexed?.transition.kind === 'after') return triggerTitle(indexed.transition);
  }
  return `after ${stimulus.wait} ms`;
}

/** Formats a test's last payload, to distinguish tests with the same name. */
export function lastPayloadText(steps: readonly Pick<SearchStep, 'stimulus'>[]): string {
  const last = steps.findLast(({ stimulus }) => !('wait' in stimulus))?.stimulus;
  if (!last) return '';
  const carried =
    'send' in last ? rest(last.send) : 'done' in last ? last.output : 'fail' in last ? last.error : undefined;
  const payload = carried === undefined ? '' : displayValue(carried).replaceAll(/\s+/g, ' ');
  const called = last.by === undefined ? payload : `${payload || 'a call'}${describeCaller(last)}`;
  const text = 'send' in last && last.sender ? `${called || 'a message'} from ${last.sender}` : called;
  return text.length > 80 ? `${text.slice(0, 77)}…` : text;
}

function rest({ type: _, ...carried }: { readonly type: string }): object | undefined {
  return Object.keys(carried).length === 0 ? undefined : carried;
}

/** Makes names unique by appending their details and, if necessary, a number. */
export function uniqueTestNames(
  names: readonly { readonly name: string; readonly detail: string }[],
): readonly string[] {
  const plain = new Map<string, number>();
  for (const { name } of names) plain.set(name, (plain.get(name) ?? 0) + 1);
  const used = new Set<string>();
  return names.map(({ name, detail }) => {
    const detailed = plain.get(name) === 1 || detail === '' ? name : `${name} (${detail})`;
    let unique = detailed;
    for (let times = 2; used.has(unique); times++) unique = `${detailed}, ${times}`;
    used.add(unique);
    return unique;
  });
}
