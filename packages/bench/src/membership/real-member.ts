import { swim } from '@synod/machines/swim';
import type { MemberStatus } from '@synod/protocol/internal/host';
import { createSystem, createWebSocketTransport } from '@synod/runtime';
import type { TransportStats } from '@synod/runtime/internal';
import type { SeedAddress } from './real-messages.ts';

/** A member with its own actor system and sockets. */
export interface RealMember {
  readonly node: string;
  readonly url: string;
  stats(): TransportStats;
  kill(): Promise<void>;
}

/**
 * Starts a member with default settings and waits until it has joined.
 * `changed` is called when it changes the status of another member.
 */
export async function startMember(
  { node, cluster, seeds }: { readonly node: string; readonly cluster: string; readonly seeds: readonly SeedAddress[] },
  changed: (node: string, member: string, status: MemberStatus) => void,
): Promise<RealMember> {
  const transport = createWebSocketTransport({ cluster });
  // The protocol's own time, which the simulated members of this benchmark have too.
  const membership = swim({ seeds, suspicionMinMs: 4_000 });
  const system = await createSystem({ node, cluster, transport, membership, log: false });
  system.cluster.events$.subscribe((event) => {
    if ('member' in event && event.member.node !== node) changed(node, event.member.node, event.member.status);
  });
  for (const member of system.cluster.members) if (member.node !== node) changed(node, member.node, member.status);
  await system.cluster.joined({ timeoutMs: 30_000 });
  return { node, url: transport.url, stats: () => transport.stats(), kill: () => system.kill() };
}
