import { goalsOfProperties } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { MachineSource } from '@synod/workbench/load/machine-source';
import type { GenerateCommandOptions } from './options.ts';

const COVERS_SOMETIMES = /^\/\/ Covered: .* sometimes\b|^(test\.)?describe\(\s*['"]sometimes: /m;

const NO_RULES = 'The module exports no "properties" of the kind "sometimes", so that kind of coverage adds no tests.';

/**
 * Adds the machine's own `sometimes` properties if `--coverage` names that kind. If the same command has generated the
 * previous file, that file decides, because the header of each file with the default names that kind too.
 */
export function withOwnGoals(
  source: MachineSource,
  { namesSometimes, previous }: GenerateCommandOptions & { readonly previous?: string | undefined },
): MachineSource {
  const isWanted = previous === undefined ? namesSometimes : COVERS_SOMETIMES.test(previous);
  if (source.isProtocol || !isWanted) return source;
  const { beside, subject, notes } = source;
  const sometimes = goalsOfProperties(subject.machine, beside.properties ?? asRecord(beside.check).properties ?? []);
  if (sometimes.length === 0) return { ...source, notes: [...notes, NO_RULES] };
  return { ...source, sometimes };
}
