import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import type { EntitySettings } from '../settings.ts';
import type { Entities } from '../types.ts';

/** Resumes the entities that were parked since the time `since`, because they did not fit a machine. It never rejects. */
export async function resumeMismatched({ name, warn }: EntitySettings, api: Entities, since: number): Promise<void> {
  const skipUnfit = (error: unknown) => {
    if (!isSynodError(error, 'ENTITY_PARKED') && !isSynodError(error, 'ENTITY_NOT_FOUND')) throw error;
  };
  try {
    for await (const { id, error, updatedAt = 0 } of api.list({ status: 'parked' }))
      if (updatedAt >= since && error?.startsWith('SNAPSHOT_MISMATCH')) await api.get(id).resume().catch(skipUnfit);
  } catch (error) {
    if (isSynodError(error, 'SYSTEM_STOPPED')) return;
    const text = `The reload could not resume the parked entities "${name}": ${describeError(error)}`;
    warn(isSynodError(error) ? error.code : 'ENTITY_STORE_UNAVAILABLE', text, error);
  }
}
