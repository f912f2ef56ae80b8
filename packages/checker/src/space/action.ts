/**
 * The kinds of steps in a model. `cutShort`: a node crashes before a step has sent all its messages.
 * `write`: a slow disk finishes a write.
 */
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

/** Marks an action that fairness does not require: a fault or a repeatable request. */
export const NO_FAIRNESS = -1;

/** The number of fair-action ids reserved for each actor. */
export const EVENTS_PER_ACTOR = 1 << 20;

/** Returns the id of the fair action in which an actor handles an event. */
export const fairnessIdOf = (actor: number, event: number): number => actor * EVENTS_PER_ACTOR + event;

/** The actor and event of a fair action; undefined for a restart or a heal. */
export function eventOfFairnessId(
  fair: number,
  actors: number,
): { readonly actor: number; readonly event: number } | undefined {
  const actor = Math.floor(fair / EVENTS_PER_ACTOR);
  return actor < actors ? { actor, event: fair % EVENTS_PER_ACTOR } : undefined;
}

/** The bit mask that selects every message of a step. */
export const ALL_MESSAGES = -1;
