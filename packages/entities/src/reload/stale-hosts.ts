import { processWide } from '@synod/statechart/internal';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';

/** The open hosts of this process, by the id of the instance. */
const hosts = processWide('entityHosts', () => new Map<string, Pick<EntitySettings, 'machine' | 'version'>>());

/**
 * Warns if this process already hosts these entities with another machine of the same version, as after a reload
 * without `reuse`.
 * Returns the function that unregisters the new host.
 */
export function registerHost(settings: EntitySettings, { table$ }: Ownership): () => void {
  const { name, instance, machine, version, warn } = settings;
  const stale = table$.value.members.find(({ id }) => {
    const host = hosts.get(id);
    return host?.version === version && host.machine !== machine;
  });
  if (stale)
    warn(
      'ENTITY_OPEN_TWICE',
      `This same process already has the entities "${name}" open as ${stale.node}, with another machine, so some may run old code. If a dev server reloads this code, pass reuse: 'app' to createSystem, and restart it.`,
    );
  hosts.set(instance, { machine, version });
  return () => hosts.delete(instance);
}
