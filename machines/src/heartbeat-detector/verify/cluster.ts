import { type Address, inRole, type Member, type NodeView, type Property, restrictToRole } from '@synod/protocol';
import type { DetectorContext, DetectorInput } from '../context.ts';
import { detectorProperties } from './properties.ts';

/** The address of the monitored process. */
export const MONITORED_ADDRESS: Address = 'heart@p';

export const detectorViews = (nodes: readonly NodeView[]) => inRole<DetectorContext>(nodes, 'detector');

/** A cluster of one monitored process and its detectors. */
export function detectorCluster(
  count: number,
  input: Partial<DetectorInput> = {},
  intervalMs?: number,
): readonly Member[] {
  const all = Array.from({ length: count }, (_, index): Address => `detector@q${index + 1}`);
  return [
    ...all.map((self) => ({
      address: self,
      role: 'detector',
      input: { watched: MONITORED_ADDRESS, peers: all.filter((other) => other !== self), ...input },
    })),
    {
      address: MONITORED_ADDRESS,
      role: 'heart',
      input: { watchers: all, ...(intervalMs !== undefined && { intervalMs }) },
    },
  ];
}

/** The detectors' own properties, in a cluster where there are other roles. */
export const properties: readonly Property[] = detectorProperties.map((property) =>
  restrictToRole('detector', property),
);
