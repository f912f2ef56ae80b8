import type { ChartTransition } from '@synod/statechart/internal';

// Event names in SCXML: names are dot-separated tokens, and a descriptor matches by prefix.

const WORDS = /^[^\s.*]+(\.[^\s.*]+)*(\.\*)?$/;

/** Maps state and actor ids to their ids in the SCXML document. */
interface Ids {
  state(id: string): string;
  actor(id: string): string;
}

/** An event's SCXML name; undefined if SCXML cannot express it. */
export function scxmlEventName(event: string, ids: Ids): string | undefined {
  const done = /^xstate\.done\.state\.(.+)$/s.exec(event)?.[1];
  if (done !== undefined) return `done.state.${ids.state(done)}`;
  const ended = /^xstate\.done\.actor\.(.+)$/s.exec(event)?.[1];
  if (ended !== undefined) return `done.invoke.${ids.actor(ended)}`;
  const failed = /^xstate\.error\.actor\.(.+)$/s.exec(event)?.[1];
  if (failed !== undefined) return `error.platform.${ids.actor(failed)}`;
  return event === '*' || WORDS.test(event) ? event : undefined;
}

/** The events that `event` matches by prefix in SCXML but not in XState. */
export const prefixMatches = (event: string, events: ReadonlySet<string>): readonly string[] =>
  event.endsWith('*') ? [] : [...events].filter((other) => other.startsWith(`${event}.`));

/**
 * Sorts wildcards last, longest first: XState prefers the longest matching descriptor, while SCXML uses document order.
 * Both check eventless transitions first.
 */
export const sortedForScxml = (transitions: readonly ChartTransition[]): readonly ChartTransition[] =>
  transitions.toSorted((a, b) => breadth(a) - breadth(b) || lengthOf(b) - lengthOf(a));

const breadth = ({ kind, event }: ChartTransition): number => (kind === 'event' && event.endsWith('*') ? 1 : 0);

/** Only wildcards are sorted by length; other transitions keep their order. */
const lengthOf = (transition: ChartTransition): number => (breadth(transition) === 0 ? 0 : transition.event.length);
