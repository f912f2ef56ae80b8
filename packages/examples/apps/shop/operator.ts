import type { Hono } from 'hono';
import { bearerAuth } from 'hono/bearer-auth';
import type { Entities } from 'synod/entities';
import { observeEntities } from 'synod/entities/observe';
import { attachInspector } from 'synod/inspector';
import { publishTrace } from 'synod/inspector/publisher';
import { instance, OPERATOR_SECRET, server } from './setup.ts';

/** Serves `/metrics` and `/dashboard/` to those who know `OPERATOR_SECRET`. Pass every result of `entities`. */
export async function serveOperator(app: Hono, ...kinds: Pick<Entities, 'name' | 'status'>[]) {
  const observer = observeEntities(...kinds);
  app.get('/metrics', bearerAuth({ token: OPERATOR_SECRET }), async (c) =>
    c.body(await observer.metrics(), 200, { 'content-type': observer.contentType }),
  );

  const inspector = await attachInspector({ server, path: '/dashboard/', password: OPERATOR_SECRET });
  const { publishUrl: url, publisherToken: token } = inspector;
  const { node, trace$ } = instance.system;
  // The instance traces only while a dashboard is connected to it.
  const publisher = publishTrace({ url, token, node, trace$, entities: { history: true, actions: true } });
  // An open dashboard then connects to another instance.
  instance.system.beforeShutdown(() => inspector.stop().then(publisher.stop));
}
