import { DatabaseSync } from 'node:sqlite';
import { runScenario } from './scenario.ts';
import { dueOrders, orderRows, SCHEMA } from './sqlite.ts';

const db = new DatabaseSync(process.argv[2] as string);
db.exec(SCHEMA);
process.stdout.write(JSON.stringify(await runScenario(orderRows(db), (now) => dueOrders(db, now))));
db.close();
