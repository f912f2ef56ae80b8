import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { type Play, playCommand, skewSchema } from '@synod/inspector/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import { linkFaultSchema } from '@synod/protocol/internal/host';
import { type FaultEvent, faultBegins, faultEnds } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { type Context, Hono } from 'hono';
import { bearerAuth } from 'hono/bearer-auth';
import { HTTPException } from 'hono/http-exception';
import * as v from 'valibot';
import type { ManagedCluster } from './managed-cluster.ts';
import { addMemberRoutes } from './member-routes.ts';

/** The operations that a launcher offers to commands in other terminals. */
export interface ControlTarget {
  readonly cluster: Pick<
    ManagedCluster,
    | 'info'
    | 'faults'
    | 'members'
    | 'properties'
    | 'kill'
    | 'restart'
    | 'pause'
    | 'resume'
    | 'partition'
    | 'heal'
    | 'disturb'
    | 'skew'
    | 'clear'
  >;
  readonly play?: Play | undefined;
  /** Creates a one-time inspector URL, with or without permission to inject faults. Null without an inspector. */
  inspectorUrl(permission: { readonly faults: boolean }): string | null;
  /** Reports a command that affected these nodes: a fault event, or a text. */
  report(nodes: readonly string[], what: FaultEvent | string): void;
  /** Starts to stop the cluster. */
  stop(): void;
}

export interface ControlServer {
  readonly url: string;
  readonly token: string;
  close(): Promise<void>;
}

const PERSON = { by: 'person', asked: 'the command line' } as const;

const groups = v.object({ groups: v.array(v.array(v.string())) });
const permission = v.object({ faults: v.boolean() });

/** Validates the body of a request. @throws SynodError `code` with `text` if it is invalid. */
async function parseBody<T>(
  context: Context,
  schema: v.GenericSchema<unknown, T>,
  code: string,
  text: string,
): Promise<T> {
  const result = v.safeParse(schema, await context.req.json().catch(() => undefined));
  if (!result.success) throw new SynodError(code, text);
  return result.output;
}

/** Adds the routes that show nodes and inject faults. */
function addFaults(app: Hono, { cluster, report }: ControlTarget): void {
  const all = () => cluster.info.map(({ node }) => node);
  app.get('/nodes', (context) => context.json(cluster.info));
  const acts = {
    kill: () => 'kill',
    restart: () => 'restart',
    pause: (node: string) => faultBegins({ kind: 'pause', nodes: [node] }, PERSON),
    resume: (node: string) => faultEnds({ kind: 'pause', nodes: [node] }, PERSON),
  } as const;
  for (const act of ['kill', 'restart', 'pause', 'resume'] as const) {
    app.post(`/${act}/:node`, async (context) => {
      const node = context.req.param('node');
      await cluster[act](node);
      report([node], acts[act](node));
      return context.json({});
    });
  }
  app.post('/partition', async (context) => {
    const text = 'Invalid partition; send { "groups": [["n1", "n2"], …] }.';
    await cluster.partition((await parseBody(context, groups, 'PARTITION_INVALID', text)).groups);
    report(all(), faultBegins({ kind: 'partition', groups: cluster.faults.groups }, PERSON));
    return context.json({});
  });
  app.post('/links', async (context) => {
    const text =
      'Invalid link fault; use a probability from 0 to 1, or a range of delays from 0 to 60,000 ms with the smaller value first.';
    const fault = await parseBody(context, linkFaultSchema, 'FAULT_INVALID', text);
    await cluster.disturb(fault);
    report([...new Set([...(fault.from ?? all()), ...(fault.to ?? all())])], faultBegins(fault, PERSON));
    return context.json({});
  });
  app.post('/skew/:node', async (context) => {
    const text = 'Invalid clock skew; use a rate from 0.1 to 10 and a forward jump of 0 to 60,000 ms.';
    const node = context.req.param('node');
    const { rate, jumpMs } = await parseBody(context, skewSchema, 'FAULT_INVALID', text);
    await cluster.skew(node, { rate, jumpMs });
    report([node], faultBegins({ kind: 'skew', nodes: [node], rate, ...(jumpMs > 0 && { jumpMs }) }, PERSON));
    return context.json({});
  });
  for (const act of ['heal', 'clear'] as const) {
    app.post(`/${act}`, async (context) => {
      await cluster[act]();
      report(all(), faultEnds({ kind: act === 'heal' ? 'partition' : 'all' }, PERSON));
      return context.json({});
    });
  }
}

/** Adds the routes of a cluster that is being played. */
function addPlay(app: Hono, { play }: ControlTarget): void {
  app.on(['GET', 'POST'], '/play', async (context) => {
    if (!play)
      throw new SynodError(
        'CLUSTER_KIND',
        'This cluster takes no requests; start one with "synod run PROTOCOL --play".',
      );
    const text = 'Invalid request; its name, node and value may each have up to 1,000 characters.';
    if (context.req.method === 'POST') play.command(await parseBody(context, playCommand, 'REQUEST_REFUSED', text));
    return context.json(play.state);
  });
}

/**
 * Starts the control server for commands in other terminals.
 * It listens on loopback; clients read its token from the state file.
 */
export async function serveControl(controlled: ControlTarget): Promise<ControlServer> {
  const token = randomBytes(24).toString('base64url');
  const app = new Hono();
  app.use(bearerAuth({ token }));
  addFaults(app, controlled);
  addPlay(app, controlled);
  addMemberRoutes(app, controlled.cluster, (node, change) => controlled.report([node], change));
  app.get('/properties', (context) => context.json(controlled.cluster.properties ?? []));
  app.post('/inspector', async (context) => {
    const text = 'Invalid permission; send { "faults": true } or { "faults": false }.';
    return context.json({
      url: controlled.inspectorUrl(await parseBody(context, permission, 'PERMISSION_INVALID', text)),
    });
  });
  app.post('/stop', (context) => {
    controlled.stop();
    return context.json({});
  });
  app.onError((error, context) => {
    if (error instanceof HTTPException) return error.getResponse();
    const code = isSynodError(error) ? error.code : 'CONTROL_FAILED';
    return context.json({ code, message: isSynodError(error) ? error.message : describeError(error) }, 409);
  });
  const server = createServer(getRequestListener(app.fetch, { overrideGlobalObjects: false }));
  server.listen({ port: 0, host: '127.0.0.1', exclusive: true });
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    token,
    async close() {
      const closed = once(server, 'close');
      server.close();
      server.closeIdleConnections();
      await closed;
    },
  };
}
