import { loadCompanionExport } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import type { MachineProperty } from '@synod/testgen';
import { asRecord } from '@synod/testgen/internal/as-record';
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

export type PropertySourceOptions = Omit<Options, 'seed'>;

/**
 * Loads the machine named on the command line, with the given properties or else those that stand beside it.
 * @throws SynodError `CHECK_OPTIONS` for an export that would be ignored.
 */
export async function loadPropertySource(
  text: string,
  seed: number,
  options: PropertySourceOptions,
): Promise<PropertySource> {
  const source = await generatedFrom(text, { ...options, seed });
  const { properties } = options;
  const { beside, ignored = [] } = source;
  const ofCheck = asRecord(beside.check).properties;
  const isTwice = ofCheck && beside.properties && ofCheck !== beside.properties;
  const problems = [
    ...ignored,
    ...(isTwice ? [`${text} exports "properties" and "check.properties"; join them in one list.`] : []),
  ];
  if (problems.length > 0) throw new SynodError('CHECK_OPTIONS', problems.join(' '));
  const wanted = properties === undefined ? (beside.properties ?? ofCheck) : await loadCompanionExport(properties);
  return { ...source, properties: withDefaultEvidence(wanted ?? []) };
}
