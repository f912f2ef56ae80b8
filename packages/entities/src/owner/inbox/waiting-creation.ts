import type { InboxRow } from '../../contract/store.ts';
import type { EntityOperation } from '../../requests/requests.ts';
import { createsReceiver, versionOfInboxRow } from '../../row/app-messages.ts';
import type { OwnerContext } from '../context.ts';

/** Resolves with the highest version of the machine among the running hosts, or with 0 if none runs. */
export type RunningVersion = () => number | Promise<number>;

const leastVersionFor = (name: string, rows: readonly InboxRow[]): number =>
  Math.max(1, ...rows.map((row) => versionOfInboxRow(name, row)));

/**
 * Says why a request for a missing entity must wait, if the app has committed a creation that is not delivered yet.
 * A delivery removes the creation from the inbox. So before reporting the entity as missing, read its row again.
 *
 * A read waits only while a running host can deliver the creation. A write always waits, because it could take the
 * creation's place. So does a watcher, which outlasts any other absence of the hosts too.
 */
export async function waitingCreationOf(
  { name, inbox }: Pick<OwnerContext, 'name' | 'inbox'>,
  id: string,
  { type }: EntityOperation,
  runningVersion: RunningVersion,
): Promise<string | undefined> {
  const page = await inbox?.load({ id });
  if (!page) return undefined;
  const at = page.rows.findIndex((row) => createsReceiver(name, row));
  if (at < 0 && !page.hasMore) return undefined;
  // Messages are delivered in order, so the creation also needs a host for those before it.
  const needed = at < 0 ? page.rows : page.rows.slice(0, at + 1);
  if (type === 'read' && (await runningVersion()) < leastVersionFor(name, needed)) return undefined;
  return at < 0
    ? 'its messages from SQL, which may create it, have not been delivered yet.'
    : 'its creation from SQL has not been delivered yet.';
}
