import type { ChartTransition } from '@synod/statechart/internal';
import { type ChartIndex, type IndexedState, type IndexedTransition, relativeStateName } from './chart-index.ts';

/** Formats a transition's trigger: `SUBMIT`, `pay done`, `after 1000 ms`. */
export function triggerTitle({ kind, event }: ChartTransition): string {
  if (kind === 'always') return 'always';
  if (kind === 'after') return /^\d+$/.test(event) ? `after ${event} ms` : `after ${event}`;
  return eventTitle(event);
}

/** Formats an event type, shortening XState's built-in types. */
export function eventTitle(type: string): string {
  const after = /^xstate\.after\.(.+?)\.[^.]*/.exec(type);
  if (after) return `after ${after[1]}`;
  const actor = /^xstate\.(done|error|snapshot)\.actor\.(.+)$/.exec(type);
  if (actor) return `${actorTitle(actor[2] ?? '')} ${actor[1] === 'error' ? 'failed' : actor[1]}`;
  const state = /^xstate\.done\.state\.(.+)$/.exec(type);
  if (state) return `${state[1]?.split('.').slice(1).join('.') || state[1]} done`;
  const snapshot = /^xstate\.snapshot\.(.+)$/.exec(type);
  if (snapshot) return `${actorTitle(snapshot[1] ?? '')} snapshot`;
  return type === '*' ? 'any event' : type;
}

/** Formats an actor id. The generated id `0.checkout.paying` becomes `the actor of paying`. */
export function actorTitle(id: string): string {
  const unnamed = /^(\d+)\.(?:.*\.)?([^.]+)$/.exec(id);
  return unnamed ? `the actor of ${unnamed[2]}` : id;
}

/** A generated actor id in prose, up to the key of its state: `0.checkout.open.` of `0.checkout.open.paying`. */
const ACTOR_PREFIX = /(?<=^|[ /]|(?<!\[)")(\d\.[A-Za-z(][\w ()-]*\.([\w-]+\.)*(?=\w)|0\.(?=[A-Za-z(]))/g;

/** Rewrites the ids that XState and the charts generate. A key of `cases` stays, because the user must write it. */
export const withoutInternalIds = (text: string): string =>
  text
    .replaceAll(/([^\s"#]+)#([^\s"]+?)\[\d+\]/g, (_, state, event) => `the transition "${event}" of ${state}`)
    .replaceAll(/(?<=")xstate\.(?:done|error|after|snapshot)\.[^"]+/g, eventTitle)
    .replaceAll(/actor "(?:xstate\.invoke\.)?(\d+\.[^"]+)"/g, (_, id) => actorTitle(id))
    .replaceAll(' in {}:', ':')
    .replaceAll(ACTOR_PREFIX, 'the actor of ')
    .replaceAll(/(?<!\.)\(machine\)(\.(?=\w))?/g, (_, dot) => (dot ? '' : 'the machine'));

/** Formats a transition: `follower → candidate on electionTimeout`, `cart stays on ADD when isInStock`. */
export function transitionTitle(index: ChartIndex, { transition, source }: IndexedTransition): string {
  const trigger = triggerTitle(transition);
  const cause = `${transition.kind === 'event' ? 'on ' : ''}${trigger}${transition.guard === undefined ? '' : ` when ${transition.guard}`}`;
  const targets = index.targetsOf(transition.ref);
  const change = targets.length === 0 ? ' stays' : ` → ${targets.map(targetTitle).join(' + ')}`;
  return `${relativeStateName(source)}${change} ${cause}`;
}

export function titleOfRef(index: ChartIndex, ref: string): string {
  const indexed = index.transitions.get(ref);
  return indexed ? transitionTitle(index, indexed) : ref;
}

function targetTitle(target: IndexedState): string {
  return target.state.kind === 'history' && target.parent
    ? `${relativeStateName(target.parent)} as it was`
    : relativeStateName(target);
}
