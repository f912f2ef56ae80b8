import { SynodError } from '@synod/protocol';
import { processWide } from '@synod/statechart/internal';
import type { NodeSystem } from './node-system.ts';

/** Returns this process's running system for `key`, or creates it. Calls with the same key run one at a time. */
export function reuseSystem(key: string, create: () => Promise<NodeSystem>): Promise<NodeSystem> {
  if (typeof key !== 'string' || key === '')
    throw new SynodError('OPTION_INVALID', `Invalid option reuse; use a fixed name, such as 'shop'.`);
  const systems = processWide('reusedSystems', () => new Map<string, Promise<NodeSystem>>());
  const keepOrCreate = async (kept: NodeSystem) => {
    if (!kept.internals.isStopping()) return kept;
    await kept.shutdown();
    return create();
  };
  const next = systems.get(key)?.then(keepOrCreate, create) ?? create();
  systems.set(key, next);
  return next;
}
