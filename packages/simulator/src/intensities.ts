import { SynodError } from '@synod/protocol';
import { FAULT_NAMES, type FaultName } from './faults.ts';

export const INTENSITIES = ['none', 'low', 'medium', 'high'] as const;
/** How often a fault occurs on average: `low` every 30 seconds, `medium` every 10 seconds, `high` every 3 seconds. */
export type Intensity = (typeof INTENSITIES)[number];

/** The faults to inject, with their intensities. */
export type FaultIntensities = Readonly<Partial<Record<FaultName, Intensity>>>;

/**
 * Parses faults with intensities, such as `partition,crash:high`. Default intensity: medium.
 * `all` means all faults, `none` means no faults.
 * @throws SynodError `FAULT_UNKNOWN`.
 */
export function parseFaults(text: string): FaultIntensities {
  const faults: Partial<Record<FaultName, Intensity>> = {};
  for (const part of text.split(',').map((each) => each.trim())) {
    if (part === '' || part === 'none') continue;
    const [name, intensity = 'medium', ...rest] = part.split(':');
    if (!isIntensity(intensity) || rest.length > 0) {
      throw new SynodError('FAULT_UNKNOWN', `Invalid fault "${part}"; write NAME or NAME:${INTENSITIES.join('|')}.`);
    }
    for (const fault of name === 'all' ? FAULT_NAMES : [faultName(name ?? '')]) faults[fault] = intensity;
  }
  return faults;
}

/** Converts a list of faults to a record with medium intensity. Returns a record unchanged. Default: all faults. */
export function toFaultIntensities(faults: FaultIntensities | readonly string[] | undefined): FaultIntensities {
  if (faults === undefined) return parseFaults('all');
  if (Array.isArray(faults)) return parseFaults(faults.join(','));
  for (const [name, intensity] of Object.entries(faults)) {
    faultName(name);
    if (!isIntensity(intensity))
      throw new SynodError('FAULT_UNKNOWN', `Unknown intensity "${intensity}"; use one of ${INTENSITIES.join(', ')}.`);
  }
  return faults as FaultIntensities;
}

const isIntensity = (text: string | undefined): text is Intensity => INTENSITIES.some((each) => each === text);

function faultName(text: string): FaultName {
  const found = FAULT_NAMES.find((name) => name === text);
  if (found) return found;
  throw new SynodError('FAULT_UNKNOWN', `Unknown fault "${text}"; use ${FAULT_NAMES.join(', ')}, or all.`);
}
