import { List, Map as map } from 'immutable';
import type { Update } from './messages.ts';

/**
 * Creates a table of members that know each other from the start, instead of joining.
 * Pass the same result to all of them as `members` and `order`, so that they share memory until the tables diverge.
 */
export function initialMembers(nodes: readonly string[]) {
  const members = map<string, Update>(
    nodes.map((node) => [node, { status: 'alive', node, incarnation: 0, metadata: {} }]),
  );
  return { members, order: List(nodes) };
}
