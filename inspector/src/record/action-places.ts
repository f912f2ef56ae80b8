import type { ActionPlace, EnqueuedAction, SourcePosition } from '@synod/protocol/internal/trace';
import { IdleActionWatch, transitionRefs } from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';

/** The name of the global symbol under which the Vite plugin registers the positions of the parts of machines. */
export const PLACE_REGISTRY = 'synod.places';

interface Registry {
  /** The positions of the keys of each literal. */
  readonly keys: WeakMap<object, ReadonlyMap<string, SourcePosition>>;
  /** The position at which a literal first names each value. */
  readonly values: WeakMap<object, SourcePosition>;
}

const registry = (): Registry | undefined => Reflect.get(globalThis, Symbol.for(PLACE_REGISTRY));
const positionOf = (holder: unknown, key: string) => registry()?.keys.get(Object(holder))?.get(key);

/** The items of a field that holds one value or a list, with their positions. */
function itemsOf(holder: unknown, key: string): readonly (readonly [unknown, SourcePosition | undefined])[] {
  const value: unknown = Object(holder)[key];
  const own = positionOf(holder, key);
  if (Array.isArray(value)) return value.map((item, at) => [item, positionOf(value, `${at}`) ?? own]);
  return value === undefined ? [] : [[value, own]];
}

const placed = (owner: string, kind: string, position: SourcePosition | undefined, field?: string): ActionPlace[] =>
  position ? [{ owner, kind, position, ...(field !== undefined && { field }) }] : [];

function fieldPlaces(owner: string, kind: string, value: unknown, position: SourcePosition | undefined) {
  if (typeof value !== 'object' || !value) return placed(owner, kind, position);
  // Only the keys in the code are recorded. A computed key may be a secret.
  const fields = Object.keys(value);
  const named = fields.flatMap((field) => placed(owner, kind, positionOf(value, field), field));
  return named.length < fields.length ? [...named, ...placed(owner, kind, position)] : named;
}

const kindOf = (action: { type: string }) => /^xstate\.(\w+)$/.exec(action.type)?.[1] ?? 'action';

function actionPlaces({ implementations }: AnyStateMachine, owner: string, holder: unknown, key: string) {
  return itemsOf(holder, key).flatMap(([item, mention]) => {
    const action = Object(typeof item === 'function' ? item : implementations.actions[Object(item).type ?? item]);
    const position = (action !== item && registry()?.values.get(action)) || mention;
    return fieldPlaces(owner, kindOf(action), action.assignment, position);
  });
}

function describeEnqueued(item: unknown, name: string, action: ReturnType<typeof Object>): EnqueuedAction {
  const kind = kindOf(action);
  if (action === item) return { name: kind === 'action' ? action.name || '(anonymous)' : kind };
  const definedAt = registry()?.values.get(action);
  const places = fieldPlaces('', kind, action.assignment, definedAt).map((place) => ({ ...place, name }));
  return { name, ...(definedAt && { definedAt, places }) };
}

/** The actions that an actor has enqueued since the last call, in the order in which they ran. */
export function takeEnqueued(actor: object, machine: AnyStateMachine | undefined): readonly EnqueuedAction[] {
  const lists = IdleActionWatch.of(actor)?.takeEnqueued() ?? [];
  const takeList = (): EnqueuedAction[] =>
    (lists.shift() ?? []).flatMap((item) => {
      const name = String(typeof item === 'string' ? item : Object(item).type);
      const action = Object(typeof item === 'function' ? item : machine?.implementations.actions[name]);
      return [describeEnqueued(item, name, action), ...(kindOf(action) === 'enqueueActions' ? takeList() : [])];
    });
  const all: EnqueuedAction[] = [];
  while (lists.length > 0) all.push(...takeList());
  return all;
}

/** The part of a state's config that defines its transitions for an event. */
function handlersOf({ id, config, invoke, after }: AnyStateNode, type: string) {
  if (config.on && type in config.on) return itemsOf(config.on, type);
  if (type === `xstate.done.state.${id}`) return itemsOf(config, 'onDone');
  const delayed = after.find(({ eventType }) => eventType === type);
  if (delayed) return itemsOf(config.after, String(delayed.delay));
  const keys = { 'done.actor': 'onDone', 'error.actor': 'onError', snapshot: 'onSnapshot' };
  return invoke.flatMap((each, at) =>
    Object.entries(keys).flatMap(([event, key]) =>
      type === `xstate.${event}.${each.id}` ? itemsOf(itemsOf(config, 'invoke')[at]?.[0], key) : [],
    ),
  );
}

function statePlaces(machine: AnyStateMachine, state: AnyStateNode, refOf: (of: object) => string): ActionPlace[] {
  const { id, config, transitions, always = [] } = state;
  const groups = [...transitions].map(([type, all]) => [all, handlersOf(state, type)] as const);
  return [
    ...[...groups, [always, itemsOf(config, 'always')] as const].flatMap(([all, handlers]) =>
      (all.length === handlers.length ? handlers : []).flatMap(([handler, position], at) => {
        const ref = refOf(Object(all[at]));
        return [...placed(ref, 'transition', position), ...actionPlaces(machine, ref, handler, 'actions')];
      }),
    ),
    ...['entry', 'exit'].flatMap((key) => actionPlaces(machine, `${id}#${key}`, config, key)),
    ...itemsOf(config, 'invoke').flatMap(([each, position]) =>
      placed(`${id}#entry`, 'invoke', positionOf(each, 'input') ?? position),
    ),
    ...placed(`${id}#entry`, 'output', positionOf(config, 'output')),
    ...Object.values(state.states).flatMap((child) => statePlaces(machine, child, refOf)),
  ];
}

const known = new WeakMap<AnyStateMachine, readonly ActionPlace[]>();

/** The source positions of an actor's logic, or of a machine's parts. Only the Vite plugin supplies them. */
export function placesOf(logic: unknown, machine: AnyStateMachine | undefined): readonly ActionPlace[] {
  if (!machine || !registry()) return placed('', 'logic', registry()?.values.get(Object(logic)));
  const places = known.get(machine) ?? [
    ...fieldPlaces('', 'context', machine.config.context, positionOf(machine.config, 'context')),
    ...statePlaces(machine, machine.root, transitionRefs(machine)),
  ];
  known.set(machine, places);
  return places;
}
