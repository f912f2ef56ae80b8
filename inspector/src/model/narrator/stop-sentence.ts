import type { TraceStore } from '../store/trace-store.ts';
import { entityTypeOfAddress } from '../system/entity-address.ts';

/** Describes a `stop` record. An entity still exists in its store after its actor has stopped. */
export function describeStopRecord(trace: TraceStore, node: string, address: string): string {
  const name = entityTypeOfAddress(address);
  const actors = name === undefined ? undefined : trace.systemAt(Number.POSITIVE_INFINITY)[node]?.actors;
  const isEntity = trace.entityTypes.has(name ?? '') || actors?.[`${name}.owner@${node}`];
  return isEntity && !actors?.[address]?.parent ? 'leaves memory.' : 'stops.';
}
