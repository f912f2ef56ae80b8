import { basename } from 'node:path';
import { describeLoading } from '@synod/files/internal/modules';
import type { Specification } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { isPlain } from '@synod/protocol/internal/values';
import { warnOfMisspeltKeys } from '@synod/statechart/internal';
import { usageError } from '@synod/terminal/options';
import { createPayloads, createSubject, loadMachine, loadTypes, type PayloadOptions } from '@synod/testgen';
import {
  literal,
  type MachineImport,
  type ModuleExports,
  type PayloadSource,
  type Payloads,
  type ReachabilityGoal,
  type TestSubject,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { loadCases } from '@synod/testgen/load';
import { type CasesFile, loadCasesFile, notesOnCases } from './cases-file.ts';
import { isSpecificationName, loadNamedSpecification, locateSpecification } from './specifications.ts';

/** A machine to generate tests for, with the values for its events. */
export interface MachineSource {
  readonly subject: TestSubject;
  readonly payloads: Payloads & Pick<PayloadSource, 'options'>;
  readonly sometimes: readonly ReachabilityGoal[];
  readonly subjects: MachineImport;
  /** Whether the machine is a role of a protocol. Failures of its own assertions are then not reported. */
  readonly isProtocol: boolean;
  /** The other exports of the machine's module. */
  readonly beside: ModuleExports;
  /** Absent if the machine has other cases, which take precedence, or only `filesWithoutCases`. */
  readonly casesFile?: CasesFile | undefined;
  /** The files beside the module that are named like the cases, but export none. */
  readonly filesWithoutCases?: readonly string[] | undefined;
  /** Remarks to print. */
  readonly notes: readonly string[];
}

/** Options that determine the values. */
export interface MachineSourceOptions {
  readonly role?: string;
  readonly cases?: string;
  readonly seed: number;
}

/** Loads the machine named on the command line: an export of a module, or a role of a protocol. */
export const loadMachineSource = (machine: string, options: MachineSourceOptions): Promise<MachineSource> =>
  options.role !== undefined || isSpecificationName(machine) ? roleOf(machine, options) : exportOf(machine, options);

async function roleOf(name: string, { role, cases }: MachineSourceOptions): Promise<MachineSource> {
  if (cases !== undefined) throw usageError(`The specification of ${name} defines its cases; remove --cases.`);
  const specification = await loadNamedSpecification(name);
  const chosen = role ?? requireSingleRole(specification);
  // Only a protocol needs the simulator and the checker, which `casesOf` imports.
  const { casesOf } = await import('@synod/testgen/internal');
  const { subject, payloads, sometimes } = casesOf(specification, chosen);
  const { module } = locateSpecification(name);
  return {
    subject,
    payloads,
    sometimes,
    subjects: { module, name: 'specification', role: chosen },
    isProtocol: true,
    beside: {},
    notes: [],
  };
}

/** The only role of a protocol. @throws SynodError `USAGE` if it has several roles. */
export function requireSingleRole({ name, roles }: Specification): string {
  const [first, ...others] = Object.keys(roles);
  if (first !== undefined && others.length === 0) return first;
  throw usageError(`${name} has several roles; choose one with --role: ${[first, ...others].join(', ')}.`);
}

async function exportOf(text: string, { seed, cases }: MachineSourceOptions): Promise<MachineSource> {
  // Match Vitest, where the tests will run: some apps shorten their delays in this mode.
  process.env.NODE_ENV ??= 'test';
  const { machine, exports, file, name, isOnly, ...loading } = await loadMachine(text);
  checkExports(file, exports);
  const beside = isOnly ? exports.cases : undefined;
  const hasOwn = cases !== undefined || beside !== undefined || asRecord(exports.check).cases !== undefined;
  const fromFile = hasOwn ? undefined : await loadCasesFile(file, name, isOnly && !loading.isLocal);
  const { casesFile, filesWithoutCases } = fromFile ?? {};
  const own = cases === undefined ? beside : await loadCases(cases);
  const given = (own ?? fromFile?.cases ?? {}) as PayloadOptions;
  const payloads = createPayloads(machine, { seed, types: await loadTypes(`${file}#${name}`, machine), ...given });
  const subjects = { module: file, name, ...loading };
  return {
    subject: createSubject(machine),
    payloads,
    sometimes: [],
    subjects,
    isProtocol: false,
    beside: exports,
    casesFile,
    filesWithoutCases,
    notes: [
      ...notesOnCases({ casesFile, filesWithoutCases, subjects }),
      ...(text.endsWith(')') ? [] : argumentNotes(name, loading.recipe?.args)),
      ...describeLoading(file),
      ...payloads.notes,
    ],
  };
}

const EXPORTS = ['properties', 'cases', 'check'];

/**
 * Warns about a misspelt export.
 * A module may export anything else, so only names that are close to a missing export count.
 */
function checkExports(file: string, exports: ModuleExports): void {
  const names = Object.keys(exports).filter((name) => EXPORTS.includes(name) || isPlain(exports[name]));
  warnOfMisspeltKeys(`The configuration that ${basename(file)} exports`, names, EXPORTS);
}

/** Says with which inferred arguments a factory was called. */
function argumentNotes(name: string, args: readonly unknown[] = []): readonly string[] {
  if (args.length === 0) return [];
  const list = truncateText(args.map((each) => literal(each).text.replaceAll(/\s+/g, ' ')).join(', '), 200);
  return [`The arguments of ${name}(${list}) were inferred; give others as JSON, as in 'MODULE#${name}(3, "a")'.`];
}
