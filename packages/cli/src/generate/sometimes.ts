import { goalsOfProperties } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { MachineSource } from '@synod/workbench/load/machine-source';
import type { GenerateCommandOptions } from './options.ts';

const COVERS_SOMETIMES = /^\/\/ Covered: .* sometimes\b|^(test\.)?describe\(\s*['"]sometimes: /m;

const NO_RULES = 'The module exports no "properties" of the kind "sometimes", so that kind of coverage adds no tests.';
const NOT_IN_FILE = 'The file does not cover the "sometimes" properties; run the command without --check to add them.';

/**
 * Adds the machine's own `sometimes` properties if `--coverage` names that kind, or the previous file covers them.
 * `--check` does not demand them of another file, because the header of each file with the default names that kind too.
 */
export function withOwnGoals(
  source: MachineSource,
  { namesSometimes, check, previous }: GenerateCommandOptions & { readonly previous?: string | undefined },
): MachineSource {
  const isInFile = COVERS_SOMETIMES.test(previous ?? '');
  if (source.isProtocol || !(namesSometimes || isInFile)) return source;
  const { beside, subject, notes } = source;
  const sometimes = goalsOfProperties(subject.machine, beside.properties ?? asRecord(beside.check).properties ?? []);
  if (sometimes.length === 0) return { ...source, notes: [...notes, NO_RULES] };
  if (check && previous !== undefined && !isInFile) return { ...source, notes: [...notes, NOT_IN_FILE] };
  return { ...source, sometimes };
}
