import { basename } from 'node:path';
import { describeLoading } from '@synod/files/internal/modules';
import type { Specification } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { isMachine, unlessThrown } from '@synod/statechart/internal';
import { usageError } from '@synod/terminal/options';
import { createPayloads, createSubject, loadMachine, loadTypes, type PayloadOptions } from '@synod/testgen';
import {
  literal,
  type MachineImport,
  type ModuleExports,
  PAYLOAD_OPTIONS,
  type PayloadSource,
  type Payloads,
  type ReachabilityGoal,
  rejectUnknownPayloads,
  type TestSubject,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { loadCases } from '@synod/testgen/load';
import type { AnyStateMachine } from 'xstate';
import { type CasesFile, loadCasesFile, notesOnCases, SETTING_EXPORTS } from './cases-file.ts';
import { hasOnlyKeys, ignoredExportsOf } from './ignored-exports.ts';
import { isSpecificationName, loadNamedSpecification, locateSpecification } from './specifications.ts';

/** A machine to generate tests for, with the values for its events. */
export interface MachineSource {
  readonly subject: TestSubject;
  readonly payloads: Payloads & Pick<PayloadSource, 'options'>;
  readonly sometimes: readonly ReachabilityGoal[];
  readonly subjects: MachineImport;
  /** Whether the machine is a role of a protocol. Failures of its own assertions are then not reported. */
  readonly isProtocol: boolean;
  /** The other exports of the machine's module, with those of `fromFile` in their place. */
  readonly beside: ModuleExports;
  /** Absent if the machine has other cases, which take precedence, and the file has nothing else. */
  readonly casesFile?: CasesFile | undefined;
  /** The exports that come from `casesFile`. */
  readonly fromFile?: readonly string[] | undefined;
  /** Describes the exports that are meant for a check, but would have no effect. */
  readonly ignored?: readonly string[] | undefined;
  /** Remarks to print. */
  readonly notes: readonly string[];
}

/** Options that determine the values. */
export interface MachineSourceOptions {
  readonly role?: string;
  readonly cases?: string;
  readonly properties?: string;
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

async function exportOf(text: string, { seed, cases, properties }: MachineSourceOptions): Promise<MachineSource> {
  // Match Vitest, where the tests will run: some apps shorten their delays in this mode.
  process.env.NODE_ENV ??= 'test';
  const { machine, exports, file, name, isOnly, ...loading } = await loadMachine(text);
  const ofFile = await loadCasesFile(file, name, isOnly && !loading.isLocal);
  const ofCheck = (from: ModuleExports) => asRecord(asRecord(from.check).cases);
  const isOwn = isOnly || (ofFile.exports.cases === undefined && sharesCases(machine, exports));
  const own = cases === undefined ? (isOwn ? exports.cases : undefined) : await loadCases(cases);
  const hasOwn = own !== undefined || asRecord(exports.check).cases !== undefined;
  const fromFile = SETTING_EXPORTS.filter((key) => ofFile.exports[key] !== undefined && !(key === 'cases' && hasOwn));
  const casesFile = hasOwn && fromFile.length === 0 ? undefined : ofFile.casesFile;
  const beside = { ...exports, ...Object.fromEntries(fromFile.map((key) => [key, ofFile.exports[key]])) };
  const given = { ...ofCheck(beside), ...((own ?? ofFile.exports.cases ?? {}) as PayloadOptions) };
  // Beside a setting that is in use, another of its kind may be its part, or be meant for a flag.
  const flags = { properties, cases, check: undefined };
  const lacking = SETTING_EXPORTS.filter(
    (key) => (flags[key] ?? beside[key] ?? asRecord(beside.check)[key]) === undefined,
  );
  const ignored = [
    ...ignoredExportsOf(machine, { file: basename(file), exports, isOfCases: false }, lacking),
    ...ignoredExportsOf(machine, { file: ofFile.casesFile.path, exports: ofFile.exports, isOfCases: true }, lacking),
    ...fromFile
      .filter((key) => key !== 'cases' && exports[key] !== undefined && exports[key] !== beside[key])
      .map((key) => `${basename(file)} and ${ofFile.casesFile.path} both export "${key}"; keep it in one file.`),
  ];
  const payloads = createPayloads(machine, { seed, types: await loadTypes(`${file}#${name}`, machine), ...given });
  const subjects = { module: file, name, ...loading };
  return {
    subject: createSubject(machine),
    payloads,
    sometimes: [],
    subjects,
    isProtocol: false,
    beside,
    casesFile,
    fromFile,
    ignored,
    notes: [
      ...notesOnCases({ casesFile, fromFile, subjects }),
      ...ignored.map((problem) => `Warning: ${problem}`),
      ...(text.endsWith(')') ? [] : argumentNotes(name, loading.recipe?.args)),
      ...describeLoading(file),
      ...payloads.notes,
    ],
  };
}

/** The cases of a module with several machines apply to each, unless they name events or actors of only another. */
function sharesCases(machine: AnyStateMachine, exports: ModuleExports): boolean {
  if (!hasOnlyKeys(exports.cases, PAYLOAD_OPTIONS)) return false;
  const fits = (each: AnyStateMachine) =>
    unlessThrown(() => rejectUnknownPayloads(each, exports.cases as PayloadOptions) ?? true) === true;
  return fits(machine) || !Object.values(exports).filter(isMachine).some(fits);
}

/** Says with which inferred arguments a factory was called. */
function argumentNotes(name: string, args: readonly unknown[] = []): readonly string[] {
  if (args.length === 0) return [];
  const list = truncateText(args.map((each) => literal(each).text.replaceAll(/\s+/g, ' ')).join(', '), 200);
  return [`The arguments of ${name}(${list}) were inferred; give others as JSON, as in 'MODULE#${name}(3, "a")'.`];
}
