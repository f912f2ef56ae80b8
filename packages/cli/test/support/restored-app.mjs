// One node of an app with a replicated list and locks. It adds its item, and prints what it sees.

import { readFileSync, writeFileSync } from 'node:fs';
import { coordinate, replicate } from '@synod/replicated';
import { createLmdbStorage, createSystem, createWebSocketTransport } from '@synod/runtime';
import { filter, firstValueFrom } from 'rxjs';

const { node, folder, cluster, join, item } = JSON.parse(process.argv[2]);
const patient = { timeoutMs: 60_000 };
const transport = createWebSocketTransport({
  cluster,
  listen: { host: '127.0.0.1', port: 0 },
  peers: (peer) => readFileSync(`${peer}.url`, { encoding: 'utf8', flag: 'a+' }) || undefined,
  backoff: { maxMs: 200 },
});
const storage = createLmdbStorage({ cluster, directory: `${folder}/${node}` });
const system = await createSystem({ node, storage, transport });
writeFileSync(`${node}.url`, transport.url);

const group = { system, join, peers: ['a', 'b', 'c'].filter((peer) => peer !== node) };
const stateMachine = { initial: [], apply: (items, next) => [[...items, next], null] };
const list = await replicate({ ...group, stateMachine });
const locks = await coordinate(group);
for (const { members$ } of [list, locks])
  await firstValueFrom(members$.pipe(filter(({ voters }) => voters.length === 3)));
await list.execute(item, patient);
const { token } = await locks.lock(`${item}-${node}`, patient);
const items = await list.read((all) => [...new Set(all)], patient);
process.stdout.write(`${JSON.stringify({ items, token })}\n`);
