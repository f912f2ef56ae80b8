import type { Entry } from '@synod/machines/internal/raft';
import { Sequence } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import type { Storage } from '@synod/runtime';
import { expect } from 'vitest';

/** Alters the value of each put of `key` in a stopped node's stored log. The node then starts with a diverged state. */
export async function falsifyStoredValue(storage: Storage, node: string, actor: string, key: string): Promise<void> {
  await storage.open(node);
  try {
    const { log } = (await storage.recover(actor)) ?? {};
    const entries = [...(log as Sequence<Entry>)];
    const changed = entries.map((entry) =>
      entry.kind === 'command' && (entry.command as { key?: string }).key === key
        ? { ...entry, command: { type: 'put', key, value: 'false' } }
        : entry,
    );
    expect(changed).not.toEqual(entries);
    await storage.write(actor, durableChanges(['log'], {}, { log: Sequence.from(changed) }) ?? []);
  } finally {
    await storage.close();
  }
}
