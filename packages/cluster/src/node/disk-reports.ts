import type { KvNode } from '@synod/kv';
import type { KvQuota } from '@synod/kv/internal';
import type { System } from '@synod/runtime';
import type { StorageCondition } from '@synod/runtime/internal';
import { skipWhile } from 'rxjs';

/** Reports when the disk is full or fails, when the store nears or reaches its quota, and when either recovers. */
export function reportDiskAndQuota(system: System, kv: KvNode, tell: (text: string) => void): void {
  system.disk$.pipe(skipWhile(({ state }) => state === 'ready')).subscribe((disk) => tell(describeDisk(disk)));
  // All nodes store the same data, so only the leader reports the quota.
  kv.quota$.pipe(skipWhile((quota) => quota === 'free')).subscribe((quota) => {
    const { role, storedBytes, quotaBytes } = kv.status();
    if (role === 'leader' && quotaBytes !== null)
      tell(describeQuota(quota, Math.floor((100 * storedBytes) / quotaBytes)));
  });
}

function describeDisk(disk: StorageCondition): string {
  if (disk.state === 'ready') return 'its disk works and has room again';
  return disk.state === 'full'
    ? `its disk is full; free some space for ${disk.where}, or delete keys`
    : `its disk fails (${disk.reason}); check ${disk.where}`;
}

function describeQuota(quota: KvQuota, percent: number): string {
  if (quota === 'free') return `the store is below its quota again (${percent} %)`;
  return quota === 'low'
    ? `the store has used ${percent} % of its quota`
    : 'the store has reached its quota and takes only deletes; delete keys, or start it with a larger --quota';
}
