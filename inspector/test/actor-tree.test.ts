import { expect, it } from 'vitest';
import { actorTree } from '../page/state/actor-tree.ts';
import type { TracedActor } from '../src/model/system/state.ts';

const actor = (address: string, parent?: string, phase: TracedActor['phase'] = 'running'): TracedActor =>
  ({ address, phase, ...(parent !== undefined && { parent }) }) as TracedActor;

const reported = (...actors: readonly TracedActor[]): readonly string[] =>
  actorTree(actors).map(({ actor: { address }, depth }) => `${depth} ${address}`);

it.each<[string, readonly TracedActor[], readonly string[]]>([
  ['its parent', [actor('a'), actor('b'), actor('a1', 'a'), actor('a2', 'a1')], ['0 a', '1 a1', '2 a2', '0 b']],
  ['no other actor if its parent has ended', [actor('a', undefined, 'stopped'), actor('a1', 'a')], ['0 a1']],
  ['no other actor if its parent is unknown', [actor('a1', 'gone')], ['0 a1']],
  ['neither itself nor its children', [actor('a', 'b'), actor('b', 'a'), actor('c', 'c')], ['0 a', '1 b', '0 c']],
])('an actor is listed below %s', (_, actors, expected) => {
  expect(reported(...actors)).toEqual(expected);
});
