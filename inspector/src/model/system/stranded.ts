/** The instances that host the entities of one type. */
export type Hosts = readonly { readonly version: number }[];

/** Whether unfinished entities are stored by a newer version than all instances run, as after a rollback. */
export const isStranded = (
  { version = 0, status }: { readonly version?: number | undefined; readonly status?: string },
  hosts: Hosts,
): boolean => status !== 'done' && hosts.length > 0 && hosts.every((host) => host.version < version);
