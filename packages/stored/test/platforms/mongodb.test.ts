/** @module-tag exhaustive */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { freeLoopbackPort } from '@synod/cluster/postgres';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { findProgram } from '@synod/test-support/program';
import { MongoClient } from 'mongodb';
import { expect, it, onTestFinished } from 'vitest';
import { dueOrders, type Orders, orderRows } from './mongodb.ts';
import { EXPECTED_REPORT, runScenario } from './scenario.ts';

/** Starts MongoDB on a loopback port until the end of the test, and returns its URL. */
async function startMongo(program: string): Promise<string> {
  const port = await freeLoopbackPort();
  const args = ['--dbpath', await emptyDirectory(), '--bind_ip', '127.0.0.1', '--port', `${port}`, '--nounixsocket'];
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  });
  const log: string[] = [];
  await new Promise<void>((resolve, reject) => {
    createInterface(child.stdout).on('line', (line) => {
      log.push(line);
      if (line.includes('Waiting for connections')) resolve();
    });
    child.once('close', () => reject(new Error(`mongod ended:\n${log.slice(-20).join('\n')}`)));
  });
  return `mongodb://127.0.0.1:${port}`;
}

it('a stored machine runs the scenario on MongoDB', async (context) => {
  const program = findProgram(context, 'mongod', 'conda-forge: mongodb');
  const client = await MongoClient.connect(await startMongo(program));
  onTestFinished(() => client.close());
  const collection: Orders = client.db('shop').collection('orders');
  expect(await runScenario(orderRows(collection), (now) => dueOrders(collection, now))).toEqual(EXPECTED_REPORT);
  // The snapshot is a document that queries can read, and its Date is one of MongoDB.
  expect(await collection.distinct('_id', { 'snapshot.context.deliverAt': { $type: 'date' } })).toEqual(['quote']);

  await collection.updateOne({ _id: 'quote' }, { $unset: { revision: true } });
  const rows = orderRows(collection);
  const { snapshot, revision } = (await rows.load('quote')) ?? expect.unreachable();
  const save = () => rows.save('quote', { snapshot, wakeAt: null } as never, revision);
  expect({ first: await save(), second: await save() }).toEqual({ first: true, second: false });
});
