/** The kinds of steps in a model. `cutShort`: a node crashes before a step has sent all its messages. `write`: a slow disk finishes a write. */
export type ActionKind =
  | 'deliver'
  | 'timer'
  | 'write'
  | 'request'
  | 'drop'
  | 'duplicate'
  | 'lose'
  | 'crash'
  | 'loseDisk'
  | 'cutShort'
  | 'restart'
  | 'partition'
  | 'heal';

/** No promise that this happens: faults, and requests that may come again. */
export const UNFAIR = -1;

/** The range of numbers that the fair actions of one actor have. */
export const EVENTS = 1 << 20;

/** Tells the taking of an event by an actor from other fair actions. */
export const fairEvent = (actor: number, event: number): number => actor * EVENTS + event;

/** The actor and event of a fair action; undefined for a restart or a heal. */
export function eventOfFair(
  fair: number,
  actors: number,
): { readonly actor: number; readonly event: number } | undefined {
  const actor = Math.floor(fair / EVENTS);
  return actor < actors ? { actor, event: fair % EVENTS } : undefined;
}

/** Every message of a step, as bits. */
export const ALL = -1;
