import type { StateNode, TransitionNode } from './nodes.ts';

/**
 * Returns a state's candidate transitions for an event type, in priority order: exact matches, then wildcards. Without
 * `triesWildcardsAfterRefusal`, wildcards apply only to types that the state does not name.
 */
export function candidateTransitions(
  node: Pick<StateNode, 'transitions'>,
  type: string,
  triesWildcardsAfterRefusal: boolean,
): readonly TransitionNode[] {
  const exact = node.transitions.get(type);
  if (exact && !triesWildcardsAfterRefusal) return exact;
  const wildcards = [...node.transitions.keys()]
    .filter((descriptor) => descriptor !== type && matches(type, descriptor))
    .sort((a, b) => b.length - a.length);
  return [...(exact ?? []), ...wildcards.flatMap((key) => node.transitions.get(key) ?? [])];
}

/** Whether a wildcard descriptor, such as `*` or `a.b.*`, matches an event type. */
function matches(type: string, descriptor: string): boolean {
  if (descriptor === '*') return true;
  if (!descriptor.endsWith('.*')) return false;
  const tokens = type.split('.');
  const parts = descriptor.split('.');
  for (const [index, part] of parts.entries()) {
    if (part === '*') return index === parts.length - 1;
    if (part !== tokens[index]) return false;
  }
  return true;
}
