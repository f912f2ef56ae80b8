import { once } from 'node:events';
import { DBOS, type WorkflowHandle } from '@dbos-inc/dbos-sdk';
import { registerDataSource, registerTransaction } from '@dbos-inc/dbos-sdk/datasource';
import pg from 'pg';
import { type App, callService, DAY_MS, numberOf, service, ship } from './app.ts';

/** DBOS with its defaults, which send no telemetry and open no port. Each of its two pools has ten connections. */
export async function startDbos(connectionString: string): Promise<App> {
  const pool = new pg.Pool({ connectionString });
  // This data source has only the statements that make a transaction run once.
  registerDataSource({
    name: 'app',
    async initialize() {
      await pool.query('CREATE TABLE completions (workflow text, step integer, PRIMARY KEY (workflow, step))');
    },
    destroy: () => pool.end(),
    async invokeTransactionFunction(_config, _target, work, ...args) {
      const key = [DBOS.workflowID, DBOS.stepID];
      const client = await pool.connect();
      if ((await client.query('SELECT FROM completions WHERE workflow = $1 AND step = $2', key)).rowCount === 0) {
        await client.query('BEGIN');
        await Reflect.apply(work, client, args);
        await client.query('INSERT INTO completions VALUES ($1, $2)', key);
        await client.query('COMMIT');
      }
      return client.release() as never;
    },
  });
  const shipOnce = registerTransaction('app', function shipOnce(this: unknown, id: string) {
    return ship(this as pg.PoolClient, id);
  });
  const order = DBOS.registerWorkflow(async function order(id: string) {
    await DBOS.runStep(() => callService(id), { name: 'pay' });
    if (await DBOS.recv('approval', DAY_MS / 1_000)) await shipOnce(id);
  });
  const reminder = DBOS.registerWorkflow(async function reminder(id: string, dueAt: number) {
    await DBOS.sleep(Math.max(1, dueAt - Date.now()));
    await DBOS.runStep(() => callService(id), { name: 'remind' });
  });
  DBOS.setConfig({ name: 'bench', systemDatabaseUrl: connectionString, enableOTLP: false, logLevel: 'error' });
  await DBOS.launch();
  const reminders: WorkflowHandle<void>[] = [];
  return {
    async order(id) {
      const paid = once(service, id);
      const handle = await DBOS.startWorkflow(order, { workflowID: id })(id);
      await paid;
      await DBOS.send(id, { approver: 'ann' }, 'approval', `approval-${id}`);
      await handle.getResult();
    },
    setTimer: async (id, dueAt) => reminders.push(await DBOS.startWorkflow(reminder, { workflowID: id })(id, dueAt)),
    drain: () => Promise.all(reminders.splice(0).map((handle) => handle.getResult())),
    finished: () => numberOf(pool, `count(*) FROM dbos.workflow_status WHERE status = 'SUCCESS'`),
  };
}
