import { address } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { GossipedFacts } from '../../src/cluster/facts.ts';
import { FactRegistry } from '../../src/cluster/registry.ts';
import { FactTopics } from '../../src/cluster/topics.ts';

/** Creates the facts, registry and topics of n1, without a cluster. */
function alone() {
  const notes: string[] = [];
  const facts = new GossipedFacts({
    node: 'n1',
    ask: () => undefined,
    peers: () => [],
    member: (node) => ({ node, status: 'alive', incarnation: 0, metadata: {} }),
    defer: () => undefined,
    note: (_, code) => notes.push(code),
  });
  const host = { node: 'n1', self: address('system', 'n1'), facts, isAlive: () => true, isParked: () => false };
  const topics = new FactTopics({ ...host, publish: () => undefined, send: () => undefined });
  return { notes, facts, registry: new FactRegistry(host), topics };
}

const code = (expected: string) => expect.objectContaining({ code: expected });

describe('a node limits its own', () => {
  it('registered names', () => {
    const { registry } = alone();
    for (let count = 0; count < 1_000; count++) registry.register(`s${count}`, address('a', 'n1'));
    expect(() => registry.register('more', address('a', 'n1'))).toThrow(code('REGISTRY_FULL'));
    registry.unregister('s0', address('a', 'n1'));
    registry.register('more', address('a', 'n1'));
    expect(registry.lookup('more')).toEqual(['a@n1']);
  });

  it('actors per name', () => {
    const { registry } = alone();
    for (let count = 0; count < 32; count++) registry.register('s', address(`a${count}`, 'n1'));
    expect(() => registry.register('s', address('more', 'n1'))).toThrow(code('REGISTRY_FULL'));
    expect(registry.lookup('s')).toHaveLength(32);
  });

  it('topics', () => {
    const { topics } = alone();
    for (let count = 0; count < 1_000; count++) topics.subscribe(`t${count}`).subscribe();
    const errors: unknown[] = [];
    topics.subscribe('more').subscribe({ error: (error) => errors.push(error) });
    expect(errors).toEqual([code('TOPICS_FULL')]);
    expect(() => topics.subscribeActor('more', address('a', 'n1'))).toThrow(code('TOPICS_FULL'));
  });
});

describe('facts received by gossip', () => {
  it('are ignored beyond the limit per node', () => {
    const { notes, facts, registry } = alone();
    for (let count = 0; count < 4_098; count++) facts.learn('n2', `registry/s${count}`, 'a');
    expect(notes).toEqual(['FACTS_TOO_MANY']);
    expect(registry.lookup('s4095')).toEqual(['a@n2']);
    expect(registry.lookup('s4096')).toEqual([]);
    facts.learn('n2', 'registry/s0', null);
    facts.learn('n2', 'registry/s4096', 'a');
    expect(registry.lookup('s4096')).toEqual(['a@n2']);
  });

  it('register only valid actor names', () => {
    const { facts, registry } = alone();
    facts.learn('n2', 'registry/s', `a b* c<d  ${'x'.repeat(256)} e`);
    expect(registry.lookup('s')).toEqual(['a@n2', 'e@n2']);
  });

  it('cannot overwrite those of this node', () => {
    const { facts, registry } = alone();
    facts.learn('n1', 'registry/s', 'a');
    expect(registry.lookup('s')).toEqual([]);
  });
});
