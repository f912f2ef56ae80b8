import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { Hono } from 'hono';
import { stream } from 'hono/streaming';
import * as v from 'valibot';
import { NODE_NAME } from './config-file.ts';
import type { ChangeLine, ManagedCluster } from './managed-cluster.ts';

/** Interval between progress lines, in milliseconds. */
const PROGRESS_MS = 500;

const asked = v.variant('change', [
  v.strictObject({ change: v.literal('add'), node: v.optional(v.pipe(v.string(), v.regex(NODE_NAME))) }),
  v.strictObject({ change: v.picklist(['remove', 'replace']), node: v.string() }),
]);

/**
 * Adds the route for membership changes. On a large store a change outlasts client timeouts, so the response starts at
 * once and streams the progress. The change continues if the client disconnects.
 */
export function addMemberRoutes(
  app: Hono,
  { members }: Pick<ManagedCluster, 'members'>,
  report: (node: string, what: string) => void,
): void {
  app.post('/members', async (context) => {
    const request = v.safeParse(asked, await context.req.json().catch(() => undefined));
    if (!request.success)
      throw new SynodError(
        'MEMBERS_INVALID',
        'Invalid change of members; send { "change": "add", "node": "n6" }, or "remove" or "replace"; nodes are named n1 to n999.',
      );
    if (!members)
      throw new SynodError(
        'CLUSTER_KIND',
        'Only a key-value store can change its members; "synod status" shows those of this cluster.',
      );
    const { change, node } = request.output;
    const changing = change === 'add' ? members.add(node) : members[change](node as string);
    const ended = changing.then(
      (done): ChangeLine => {
        report(done.node, change);
        return { done };
      },
      (error: unknown): ChangeLine => ({
        failed: isSynodError(error)
          ? { code: error.code, message: error.message }
          : { code: 'CONTROL_FAILED', message: describeError(error) },
      }),
    );
    return stream(context, async (lines) => {
      const write = (line: ChangeLine) => lines.writeln(JSON.stringify(line));
      while (!lines.aborted) {
        const end = await Promise.race([ended, lines.sleep(PROGRESS_MS).then(() => undefined)]);
        if (end) return void (await write(end));
        await write({ progress: await members.progress() });
      }
    });
  });
}
