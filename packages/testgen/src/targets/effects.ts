import type { SubjectStep } from '../steps/subject.ts';
import type { CoverageTarget } from './target.ts';

/** One observed effect of a macrostep. */
type Effect = Pick<Extract<CoverageTarget, { kind: 'effects' }>, 'actor' | 'transition' | 'effect'> & {
  readonly id: string;
};

/**
 * Lists the effects of a macrostep: context changes, actions, emitted and sent events, and started or stopped actors.
 * Transition-pair coverage includes them, because a step that changes nothing can cover a pair without exposing a
 * missing action.
 */
export function observedEffects({ transitions, seen }: SubjectStep): readonly Effect[] {
  const [first] = transitions;
  if (!first) return [];
  const refs = transitions.map(({ actor, transition }) => `${actor}|${transition}`).join('+');
  const effects = new Set([
    ...Object.keys(seen.context ?? {}).map((field) => `changes ${field}`),
    ...(seen.actions ?? []).map((action) => `calls for ${typeof action === 'string' ? action : action.type}`),
    ...(seen.emitted ?? []).map(({ type }) => `emits ${type}`),
    ...(seen.told ?? []).map(({ to, event }) => `tells ${to} ${event.type}`),
    ...(seen.actors ? ['changes who runs'] : []),
  ]);
  return [...effects].map((effect) => ({ ...first, effect, id: `effects|${refs}|${effect}` }));
}
