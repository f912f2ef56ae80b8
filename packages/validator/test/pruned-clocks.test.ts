import type { TraceRecord } from '@synod/protocol';
import { createMemoryNetwork, createSystem, createVirtualClock } from '@synod/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NodeTracker } from '../src/replay/node.ts';
import { mergeTraces, type NumberedRecord } from '../src/trace/read.ts';

/** The traces of a server and of its one lasting client, after many other clients came and went. */
async function traces() {
  const clock = createVirtualClock();
  const network = createMemoryNetwork();
  const start = async (node: string) => {
    const system = await createSystem({ node, clock, transport: network.transport(), log: false });
    onTestFinished(() => system.kill());
    const trace: TraceRecord[] = [];
    system.trace$.subscribe((record) => trace.push(record));
    return { system, trace };
  };
  const server = await start('server');
  const client = await start('client');
  for (let count = 0; count < 40; count++) (await start(`v${count}`)).system.send('a@server', { type: 'Hello' });
  await clock.advance(0);
  server.system.send('a@client', { type: 'Hello' });
  for (let count = 0; count < 3; count++) {
    await clock.advance(600_000);
    client.system.send('a@server', { type: 'Hello' });
  }
  await clock.advance(0);
  return { server: server.trace, client: client.trace };
}

function check(trace: readonly TraceRecord[]): void {
  const tracker = new NodeTracker(trace[0] as TraceRecord);
  for (const record of trace) tracker.check(record, undefined, record.type === 'drop');
}

describe('a vector clock that omits nodes that are gone', () => {
  it('is valid only after the note CLOCK_PRUNED', async () => {
    const { server } = await traces();
    expect(Object.keys(server.at(-1)?.clock ?? {}).sort()).toEqual(['client', 'server']);
    check(server);
    const unannounced = server.map((record) => (record.type === 'note' ? { ...record, code: 'OTHER' } : record));
    expect(() => check(unannounced)).toThrow('counts 0 events of v0');
  });

  it('keeps each arrival after its send when traces are merged', async () => {
    const { server, client } = await traces();
    async function* numbered(trace: readonly TraceRecord[]) {
      for (const record of trace) yield { record } as NumberedRecord;
    }
    const unmatched = new Set<unknown>();
    for await (const { record } of mergeTraces([numbered(server), numbered(client)])) {
      if (record.type === 'send') unmatched.add(record.id);
      if (record.type === 'drop') unmatched.delete(record.id);
    }
    expect(client.filter(({ type }) => type === 'send')).toHaveLength(3);
    expect([...unmatched]).toEqual([]);
  });
});
