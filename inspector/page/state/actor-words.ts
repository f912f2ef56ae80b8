import { hueOf, outerState, stateWords } from '../../src/pure/chart/active.ts';
import type { ActorView } from '../../src/pure/world/world.ts';
import { doubtOf } from './doubts.ts';

/** What an actor is at, in words, and what speaks against that; of one that is no more, how it ended. */
export function actorWords(actor: ActorView | undefined, up: boolean, inWords = stateWords): string {
  if (!up) return 'down';
  if (actor?.phase !== 'running') return actor?.phase ?? 'starting';
  const doubt = doubtOf(actor);
  return doubt ? `${outerState(actor.state)}, ${doubt.short}` : inWords(actor.state);
}

/** The class that colours an actor: by its state, unless it cannot be what it holds itself for, or by how it ended. */
export function actorHue(actor: ActorView | undefined, up: boolean): string {
  if (up && actor?.phase === 'running')
    return doubtOf(actor) ? 'hue-doubted' : `hue-${hueOf(actor.chart, actor.state)}`;
  return up && actor?.phase === 'stopped' ? 'hue-ended' : 'hue-down';
}

/** Whether it can be said where an actor is: one that came to its end stays there, one that crashed is nowhere. */
export const isSomewhere = (actor: ActorView, up: boolean): boolean => up && actor.phase !== 'crashed';
