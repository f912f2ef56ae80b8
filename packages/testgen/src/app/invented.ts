import { isPlainObject } from '@synod/protocol/internal';
import type { PureActorState } from '@synod/statechart/internal';
import { schemasOf } from '../payloads/options.ts';
import { constrainsValues, type TypeShape } from '../payloads/types/shape.ts';
import type { AppStep } from '../steps/app-step.ts';
import { actorTitle } from '../targets/titles.ts';
import { isLiteralSend } from './callbacks.ts';
import { type AppMember, activeActorsOf } from './member.ts';
import type { AppState } from './state.ts';

/** A value of a step that has no cases, so that the check chose it. */
export interface InventedValue {
  /** Where the user can give cases. */
  readonly cases: string;
  /** The field of the step that has the value. */
  readonly field: string;
  readonly value: unknown;
  readonly hasSchema: boolean;
  readonly shape: TypeShape | undefined;
  /** Set for an event. */
  readonly type?: string;
}

/** Returns the names by which cases can refer to an actor, the most readable first. */
export const namesOfActor = ({ src, ref, path }: PureActorState): readonly string[] =>
  [src, ref.id, path].filter((name) => !name.startsWith('xstate.'));

export const titleOfActor = (actor: PureActorState): string => actorTitle(namesOfActor(actor)[0] ?? actor.path);

export function actorAt(state: AppState, member: AppMember, path: string): PureActorState | undefined {
  const world = state.worlds.get(member);
  return world && activeActorsOf(world).find((each) => each.path === path);
}

function resultOf(step: AppStep) {
  if ('done' in step) return { kind: 'done', path: step.done, field: 'output', value: step.output } as const;
  if ('fail' in step) return { kind: 'fail', path: step.fail, field: 'error', value: step.error } as const;
  return 'next' in step ? ({ kind: 'next', path: step.next, field: 'value', value: step.value } as const) : undefined;
}

export function inventedValueOf(member: AppMember, state: AppState, step: AppStep): InventedValue | undefined {
  const { options = {} } = member.payloads;
  const schemas = schemasOf(member.machine, options.schemas);
  const result = resultOf(step);
  const actor = actorAt(state, member, result?.path ?? ('relay' in step ? step.relay : ''));
  const names = actor && !('send' in step) ? namesOfActor(actor) : [];
  const ofActor = names.map((name) => options.actors?.[name]?.[result?.kind ?? 'relay']).find(Boolean);
  if ('send' in step || 'relay' in step) {
    const [field, value] = 'send' in step ? ['send', step.send] : ['event', step.event];
    const { type } = value;
    const given = ofActor ?? options.events?.[type];
    if (Array.isArray(given) || (actor && isLiteralSend(member, actor, value))) return undefined;
    const hasSchema = Boolean(given ?? schemas.events?.[type]);
    return { cases: `events["${type}"]`, field, value, type, hasSchema, shape: options.types?.events.get(type) };
  }
  const isFaked = 'done' in step && state.calls.some(({ ref }) => ref === actor?.ref);
  if (!result || isFaked || Array.isArray(ofActor)) return undefined;
  const { kind, field, value, path } = result;
  const shapes =
    kind === 'fail' ? [] : [actor?.src, ...names].map((name = '') => options.types?.actors.get(name)?.[kind]);
  return {
    cases: `actors["${names[0] ?? path}"].${kind}`,
    field,
    value,
    hasSchema: Boolean(ofActor) || names.some((name) => schemas.actors?.[name]?.[kind]),
    shape: shapes.find((shape) => shape && constrainsValues(shape)),
  };
}

/** The names of fields whose text identifies something. A program makes such a text, so it is rarely empty. */
const ID_NAME = /(^|_)(id|uuid|key|token|slug|hash)s?$|[a-z](Id|ID|Uuid|Key|Token|Slug|Hash)s?$/;

/** Returns a copy with a text in place of each empty id, or the value itself if it has none. */
export function withoutEmptyIds(value: unknown, name = ''): unknown {
  if (value === '') return ID_NAME.test(name) ? 'id' : value;
  if (Array.isArray(value)) {
    const items = value.map((item) => withoutEmptyIds(item, name));
    return items.every((item, at) => Object.is(item, value[at])) ? value : items;
  }
  if (!isPlainObject(value)) return value;
  const fields = Object.entries(value).map(([key, part]) => [key, withoutEmptyIds(part, key)] as const);
  return fields.every(([key, part]) => Object.is(part, value[key])) ? value : Object.fromEntries(fields);
}
