import { serveStatic } from '@hono/node-server/serve-static';
import { Hono } from 'hono';
import { isDeployed, listen, OPERATOR_SECRET, openPort } from './setup.ts';

await openPort();
const { api, tickets } = await import('./instance.ts');
if (!isDeployed) await import('./dashboard.ts');

const app = new Hono().all('/api/tickets/:id', (c) => api(c.req.raw));
if (OPERATOR_SECRET) await (await import('./operator.ts')).serveOperator(app, tickets);
app.use(serveStatic({ root: 'dist' }));
listen(app, tickets);
