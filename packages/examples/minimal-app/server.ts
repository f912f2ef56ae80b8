import { serveStatic } from '@hono/node-server/serve-static';
import { Hono } from 'hono';
import { api, tickets } from './instance.ts';
import { isDeployed, listen } from './setup.ts';

if (!isDeployed) await import('./dashboard.ts');

const app = new Hono().all('/api/tickets/:id', (c) => api(c.req.raw));
app.use(serveStatic({ root: 'dist' }));
listen(app, tickets);
