import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';

// Converts XState v5 charts, states and events to the v4 format that `@xstate/inspect` receivers expect.

type Fields = Readonly<Record<string, unknown>>;

/** Converts a chart to a v4 machine config. */
export const toV4Machine = (chart: Chart): Fields => ({ ...stateOf(chart.root), predictableActionArguments: true });

/** Actions that are explicit in v5 but implicit in v4. */
const LEFT_OUT = new Set(['raise', 'cancel']);

const actionsOf = (names: readonly string[]): readonly string[] => names.filter((name) => !LEFT_OUT.has(name));

function stateOf({
  id,
  key,
  kind,
  initial,
  history,
  invoke,
  description,
  tags,
  entry,
  exit,
  transitions,
  states,
}: ChartState): Fields {
  const of = (wanted: ChartTransition['kind']) => transitions.filter((transition) => transition.kind === wanted);
  const first = states.find((child) => child.id === initial);
  return {
    id,
    key,
    type: kind,
    ...(first && { initial: first.key }),
    ...(kind === 'history' && { history: history ?? 'shallow' }),
    ...(invoke && { invoke: invoke.map(({ id: actor, src }) => ({ id: actor, src })) }),
    ...(description !== undefined && { description }),
    tags,
    entry: actionsOf(entry),
    exit: actionsOf(exit),
    on: byEvent(of('event'), toV4EventName),
    after: byEvent(of('after'), (delay) => delay),
    always: of('always').map(transitionOf),
    states: Object.fromEntries(states.map((child) => [child.key, stateOf(child)])),
  };
}

function byEvent(transitions: readonly ChartTransition[], name: (event: string) => string): Fields {
  const map = new Map<string, Fields[]>();
  for (const transition of transitions) {
    const event = name(transition.event);
    map.set(event, [...(map.get(event) ?? []), transitionOf(transition)]);
  }
  return Object.fromEntries(map);
}

function transitionOf({ guard, actions, targets, reenter, description }: ChartTransition): Fields {
  return {
    ...(targets.length > 0 && { target: targets.map((target) => `#${target}`), internal: !reenter }),
    ...(guard !== undefined && { cond: guard }),
    ...(description !== undefined && { description }),
    actions: actionsOf(actions),
  };
}

/** Maps v5 event names to v4. */
const RENAMED: readonly (readonly [RegExp, string])[] = [
  [/^xstate\.done\.actor\./, 'done.invoke.'],
  [/^xstate\.error\.actor\./, 'error.platform.'],
  [/^xstate\.done\.state\./, 'done.state.'],
  [/^xstate\.after\.([^.]+)\.(.+)$/, 'xstate.after($1)#$2'],
];

function renamed(name: string, names: typeof RENAMED): string {
  const [pattern, replacement] = names.find(([each]) => each.test(name)) ?? [];
  return pattern && replacement !== undefined ? name.replace(pattern, replacement) : name;
}

/** The name of an event in v4. */
export const toV4EventName = (name: string): string => renamed(name, RENAMED);

/** Maps v4 event names to v5. */
const NAMED_BACK: readonly (readonly [RegExp, string])[] = [
  [/^done\.invoke\./, 'xstate.done.actor.'],
  [/^error\.platform\./, 'xstate.error.actor.'],
  [/^done\.state\./, 'xstate.done.state.'],
  [/^xstate\.after\(([^)]+)\)#(.+)$/, 'xstate.after.$1.$2'],
];

/** Converts a v4 event to v5. */
export function fromV4Event({ type: given, data, ...rest }: EventObject & Fields): EventObject & Fields {
  const type = renamed(given, NAMED_BACK);
  if (type.startsWith('xstate.done.actor.')) return { type, output: data };
  if (type.startsWith('xstate.error.actor.')) return { type, error: data };
  return { type, ...rest, ...(data !== undefined && { data }) };
}

/** Converts a v5 event to v4, where an invoked actor's output or error is in `data`. */
export function toV4Event(event: EventObject & Fields): EventObject & Fields {
  const type = toV4EventName(event.type);
  if (type.startsWith('done.invoke.')) return { type, data: event.output };
  if (type.startsWith('error.platform.')) return { type, data: event.error };
  return { ...event, type };
}

/** Wraps an event in v4's SCXML envelope. */
export const toV4Envelope = (event: EventObject & Fields, origin?: string): Fields => ({
  name: event.type,
  data: event,
  $$type: 'scxml',
  type: 'external',
  ...(origin !== undefined && { origin }),
});

/** Builds a v4 state object from the information in a trace. */
export function toV4State(
  { root }: Chart,
  {
    value,
    context,
    event,
    changed,
    sessionId,
  }: { value: unknown; context: unknown; event: EventObject; changed: boolean; sessionId: string },
): Fields {
  const active = [...activeStates(root, value)];
  return {
    value,
    context,
    event,
    _event: toV4Envelope(event),
    _sessionid: sessionId,
    tags: active.flatMap(({ tags }) => tags),
    done: active[1]?.kind === 'final',
    changed,
    actions: [],
    activities: {},
    meta: {},
    events: [],
    configuration: [],
    transitions: [],
    children: {},
  };
}

/** The states that a state value makes active, outermost first. */
function* activeStates(state: ChartState, value: unknown): Generator<ChartState> {
  yield state;
  const inner = typeof value === 'string' ? { [value]: undefined } : ((value ?? {}) as Fields);
  for (const [key, deeper] of Object.entries(inner)) {
    const child = state.states.find((candidate) => candidate.key === key);
    if (child) yield* activeStates(child, deeper);
  }
}
