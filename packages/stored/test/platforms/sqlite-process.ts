import { DatabaseSync } from 'node:sqlite';
import { tryRecipe } from './recipe.ts';
import { dueOrders, orderRows, SCHEMA } from './sqlite.ts';

const db = new DatabaseSync(process.argv[2] as string);
db.exec(SCHEMA);
const report = await tryRecipe({
  rows: orderRows(db),
  findDue: (now) => dueOrders(db, now),
  remove: (id) => db.prepare('DELETE FROM orders WHERE id = ?').run(id),
  insert: (id) => db.prepare('INSERT INTO orders (id) VALUES (?)').run(id),
});
process.stdout.write(JSON.stringify(report));
db.close();
