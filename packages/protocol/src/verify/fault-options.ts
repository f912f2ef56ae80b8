import type { CheckConfiguration } from './specification.ts';

/** Fault budgets that replace those of a model. */
export interface FaultOptions {
  readonly partition?: boolean;
  readonly crashes?: number;
  readonly drops?: number;
  readonly duplicates?: number;
}

/** Returns the configuration with these fault budgets. */
export function withFaults(configuration: CheckConfiguration, options: FaultOptions): CheckConfiguration {
  const { faults = {} } = configuration;
  const picked = pickFaultOptions(options);
  if (Object.keys(picked).length === 0) return configuration;
  const { partition, ...budgets } = picked;
  const partitions = partition && { partitions: Math.max(1, faults.partitions ?? 0) };
  // A list in place of the budgets stays a list, so that its note can say so.
  return { ...configuration, faults: Object.assign(Array.isArray(faults) ? [] : {}, faults, partitions, budgets) };
}

/** Picks the fault budgets out of larger options. */
export const pickFaultOptions = ({ partition, crashes, drops, duplicates }: FaultOptions): FaultOptions => ({
  ...(partition && { partition }),
  ...(crashes !== undefined && { crashes }),
  ...(drops !== undefined && { drops }),
  ...(duplicates !== undefined && { duplicates }),
});
