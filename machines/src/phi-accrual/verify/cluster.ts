import { type Address, inRole, type Member, type NodeView, type Property, restrictToRole } from '@synod/protocol';
import type { PhiContext, PhiInput } from '../context.ts';
import { phiProperties } from './properties.ts';

/** The address of the monitored process. */
export const MONITORED_ADDRESS: Address = 'heart@p';

export const phiDetectorViews = (nodes: readonly NodeView[]) => inRole<PhiContext>(nodes, 'detector');

/** A cluster of one monitored process and its detectors. */
export function phiCluster(count: number, input: Partial<PhiInput> = {}, intervalMs?: number): readonly Member[] {
  const all = Array.from({ length: count }, (_, index): Address => `phi@q${index + 1}`);
  return [
    ...all.map((address) => ({ address, role: 'detector', input: { watched: MONITORED_ADDRESS, ...input } })),
    {
      address: MONITORED_ADDRESS,
      role: 'heart',
      input: { watchers: all, ...(intervalMs !== undefined && { intervalMs }) },
    },
  ];
}

/** `phiProperties`, adapted to skip the actors that are not detectors. */
export const properties: readonly Property[] = phiProperties.map((property) => restrictToRole('detector', property));
