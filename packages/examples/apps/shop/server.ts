import { serveStatic } from '@hono/node-server/serve-static';
import { Hono } from 'hono';
import { isDeployed, listen, openPort } from './setup.ts';

await openPort();
const { api, orders } = await import('./instance.ts');
if (!isDeployed) await import('./dashboard.ts');

const app = new Hono().all('/api/orders/:id', (c) => api(c.req.raw));
app.use(serveStatic({ root: 'dist' }));
listen(app, orders);
