import { isDeepStrictEqual } from 'node:util';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { CommandCheck, CommandChecker } from '@synod/machines/internal/raft';
import { describeIssues } from '@synod/protocol/internal/host';
import { checkSerialisable } from '@synod/runtime/internal';
import { describeError, isPromise, localPrototypeOf } from '@synod/statechart/internal';
import * as v from 'valibot';
import { copyOf } from './copy.ts';
import { fingerprintOf } from './fingerprint.ts';
import { isAboutValue, type Path, pathsOf } from './issues.ts';

/** An object with more changed paths than this counts as changed as a whole. */
const MAX_PATHS = 32;

/** Runs a schema on a copy, because a transformation may change its input. An exception becomes an issue. */
function validate(schema: StandardSchemaV1, value: unknown): StandardSchemaV1.Result<unknown> {
  try {
    const result = schema['~standard'].validate(copyOf(value));
    if (!isPromise(result)) return result;
    result.catch(() => {});
    return { issues: [{ message: 'the schema has thrown, or is asynchronous' }] };
  } catch (error) {
    return { issues: [{ message: describeError(error) }] };
  }
}

/** Wraps a Standard Schema in a valibot schema, for use in Raft's message schemas. */
export const schemaOf = <Command>(schema: StandardSchemaV1 | undefined): v.GenericSchema<unknown, Command> =>
  v.pipe(
    v.unknown(),
    v.rawTransform(({ dataset, addIssue, NEVER }) => {
      if (!schema) return dataset.value as Command;
      const result = validate(schema, dataset.value);
      if (!result.issues) return result.value as Command;
      addIssue({ message: describeIssues(result.issues) });
      return NEVER;
    }),
  );

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && localPrototypeOf(value) === Object.prototype;

/** The paths at which two values differ. An array counts as one value. */
function changedPaths(input: unknown, output: unknown): string[][] {
  if (!isRecord(input) || !isRecord(output)) return isDeepStrictEqual(input, output) ? [] : [[]];
  const keys = Object.keys({ ...input, ...output });
  const paths = keys.flatMap((key) => changedPaths(input[key], output[key]).map((path) => [key, ...path]));
  return paths.length > MAX_PATHS ? [[]] : paths;
}

const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce((part, key) => (part as Record<string, unknown>)[key], value);

/** The paths at which a schema refuses the shape of a value, and those at which a range or a refinement refuses it. */
function refusedPaths(schema: StandardSchemaV1, value: unknown): { shape: Path[]; values: Path[] } {
  const { vendor } = schema['~standard'];
  const paths = { shape: [] as Path[], values: [] as Path[] };
  for (const issue of validate(schema, value).issues ?? [])
    paths[isAboutValue(vendor, issue) ? 'values' : 'shape'].push(...pathsOf(vendor, issue));
  return paths;
}

const startsWith = (path: Path, start: Path): boolean => start.every((key, at) => path[at] === key);

interface CheckedMachine {
  readonly command?: StandardSchemaV1;
  readonly version?: number;
  readonly apply: unknown;
}

/** Runs the schema of a state machine, and judges the commands that other schemas have accepted. */
export class SchemaChecker implements CommandChecker {
  readonly schema: string | null;
  readonly version: number;
  /**
   * Counts the commands of newer schemas that a range or a refinement of this one refuses. They are applied: the rule
   * may depend on the time, or the other schema may only be wider. But `apply` may misread them.
   */
  doubtfulCommands = 0;
  readonly #schema: StandardSchemaV1 | undefined;

  constructor({ command, version = 1, apply }: CheckedMachine) {
    this.schema = command ? fingerprintOf(command, apply) : null;
    this.version = version;
    this.#schema = command;
  }

  /**
   * Runs the schema. Its output may be no plain data.
   * `isMixed`: another schema will test the output, so this one finds out exactly which parts it refuses itself.
   */
  run(input: unknown, isMixed = false): ReturnType<CommandChecker['check']> {
    const { schema, version } = this;
    if (!this.#schema || schema === null) return { command: input };
    const result = validate(this.#schema, input);
    if (result.issues) return { refusal: describeIssues(result.issues) };
    const command = copyOf(result.value);
    const changed = changedPaths(input, command);
    const check = { schema, ...(version > 1 && { version }) };
    if (changed.length === 0) return { command, check };
    if (isMixed) return { command, check: { ...check, changed: refusedPaths(this.#schema, command).shape } };
    const isReshaped = changed.some((path) => valueAt(input, path) !== undefined);
    return { command, check: { ...check, changed, ...(isReshaped && { isReshaped }) } };
  }

  check(input: unknown): ReturnType<CommandChecker['check']> {
    try {
      const result = this.run(input);
      if ('check' in result) checkSerialisable(result.command, "the schema's output");
      return result;
    } catch (error) {
      return { refusal: describeError(error) };
    }
  }

  /**
   * The log has only the other schema's output, because the input may hold what that schema has removed on purpose.
   * So an issue within a changed part says nothing. An issue around one, as from a union, may have either cause: it
   * counts only if fields were merely added, and no version tells the two codes apart.
   */
  refusalOf(command: unknown, check: CommandCheck, isRequest = false): string | undefined {
    const { schema, version = 1, changed = [], isReshaped } = check;
    if (!this.#schema || schema === this.schema) return undefined;
    const { shape, values } = refusedPaths(this.#schema, command);
    if (values.length > 0 && !isRequest) this.doubtfulCommands++;
    const paths = shape.filter((path) => !changed.some((part) => startsWith(path, part)));
    const certain = paths.find((path) => !changed.some((part) => startsWith(part, path)));
    if (certain) return `its schema refuses the command${certain.length > 0 ? ` at ${certain.join('.')}` : ''}`;
    if (paths.length === 0 || isReshaped || version !== this.version) return undefined;
    return 'its schema refuses the output of another schema; if both know the command, give the newer code a higher version';
  }
}
