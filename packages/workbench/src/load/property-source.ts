import { loadCompanionExport } from '@synod/files/internal/modules';
import type { MachineProperty } from '@synod/testgen';
import { withDefaultEvidence } from '../diagnosis/app-evidence.ts';
import {
  type MachineSource as Generated,
  loadMachineSource as generatedFrom,
  type MachineSourceOptions as Options,
} from './machine-source.ts';

/** A machine to explore, with the values for its events and its properties. */
export interface PropertySource extends Generated {
  readonly properties: readonly MachineProperty[];
}

export interface PropertySourceOptions extends Omit<Options, 'seed'> {
  readonly properties?: string;
}

/** Loads the machine named on the command line, with the given properties or else its module's `properties`. */
export async function loadPropertySource(
  text: string,
  seed: number,
  { properties, ...options }: PropertySourceOptions,
): Promise<PropertySource> {
  const source = await generatedFrom(text, { ...options, seed });
  const wanted = properties === undefined ? source.beside.properties : await loadCompanionExport(properties);
  return { ...source, properties: withDefaultEvidence(wanted ?? []) };
}
