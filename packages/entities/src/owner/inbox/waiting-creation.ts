import { createsReceiver } from '../../row/app-messages.ts';
import type { OwnerContext } from '../context.ts';

/**
 * Says why a request for a missing entity must wait, if the app has committed a creation that is not delivered yet.
 * A delivery removes the creation from the inbox. So before reporting the entity as missing, read its row again.
 */
export async function waitingCreationOf(
  { name, inbox }: Pick<OwnerContext, 'name' | 'inbox'>,
  id: string,
): Promise<string | undefined> {
  const page = await inbox?.load({ id });
  if (page?.rows.some((row) => createsReceiver(name, row))) return 'its creation from SQL has not been delivered yet.';
  return page?.hasMore ? 'its messages from SQL, which may create it, have not been delivered yet.' : undefined;
}
