import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { isSynodError, type Specification } from '@synod/protocol';
import type { Model, Mutant } from '@synod/protocol/internal/verify';
import type { SpecificationReference } from '@synod/simulator/internal';
import { usageError } from '@synod/terminal/options';
import { type Output, paint } from '@synod/terminal/output';

const FOLDERS = join(dirname(createRequire(import.meta.url).resolve('@synod/machines/raft')), '../../src');

/** The built-in protocols: the folders with a `verify/specification.ts`. Each one is loaded on demand. */
const NAMES = readdirSync(FOLDERS)
  .filter((name) => existsSync(join(FOLDERS, name, 'verify/specification.ts')))
  .sort();

/** Finds a built-in protocol by its name, or by the short name in its `short-name.txt`. */
const folderOf = (name: string): string | undefined =>
  NAMES.find((each) => each === name) ?? NAMES.find((each) => shortNameOf(each) === name);

function shortNameOf(folder: string): string | undefined {
  const file = join(FOLDERS, folder, 'short-name.txt');
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

/** Whether this is the name of a built-in protocol. */
export const isSpecificationName = (name: string): boolean => folderOf(name) !== undefined;

/** Whether this is a protocol and not the file of a run: a name, a module, or a folder with a specification. */
export const isSpecification = (name: string): boolean =>
  isSpecificationName(name) || /\.[cm]?[jt]s$/.test(moduleOf(name) ?? '');

export const specificationNames = (): readonly string[] => NAMES;

/**
 * Locates the specification of a protocol: a built-in one by name, any other by the path of its module.
 * @throws SynodError `USAGE` if neither exists.
 */
export function locateSpecification(name: string): SpecificationReference {
  const known = folderOf(name);
  if (known !== undefined) return { module: `@synod/machines/${known}`, from: import.meta.url };
  const module = moduleOf(name);
  if (module !== undefined) return { module };
  if (/[./\\]/.test(name))
    throw usageError(`There is no file ${resolve(name)}, nor a folder with a specification; check the path.`);
  throw usageError(
    `Unknown protocol "${name}"; use one of ${NAMES.join(', ')}, or the path of a module that exports "specification".`,
  );
}

/** The specification in a protocol's folder, or else in its `verify` folder. */
export const specificationIn = (folder: string): string | undefined =>
  ['.', 'verify']
    .flatMap((place) => ['ts', 'js', 'mjs'].map((type) => join(folder, place, `specification.${type}`)))
    .find(existsSync);

/** The module of a user's protocol: a file, or the specification in a folder such as `synod new` creates. */
function moduleOf(name: string): string | undefined {
  const path = resolve(name);
  return specificationIn(path) ?? (/[./\\]/.test(name) && existsSync(path) ? path : undefined);
}

/**
 * Loads the specification of a protocol.
 * @throws SynodError `USAGE` if there is no such protocol, `SPECIFICATION_NOT_FOUND` if its module cannot be loaded.
 */
export async function loadNamedSpecification(name: string): Promise<Specification> {
  const reference = locateSpecification(name);
  const { loadSpecification: load } = await import('@synod/simulator/internal');
  return load(reference);
}

/** Lists the built-in protocols. `lines` and `json` render one of them. */
export async function listSpecifications(
  output: Output,
  lines: (specification: Specification) => readonly string[],
  json: (specification: Specification) => object,
): Promise<void> {
  const all = await loadAllSpecifications();
  const text = all.flatMap((each) => [
    paint('bold', each.name, process.stdout),
    ...('refused' in each ? [`  ${each.refused}`] : lines(each)),
  ]);
  output.result(
    text.join('\n'),
    all.map((each) => ('refused' in each ? each : { name: each.name, ...json(each) })),
  );
}

/**
 * Loads all built-in protocols.
 * One that cannot be loaded is returned with its error message, so that the others stay usable.
 */
export function loadAllSpecifications(): Promise<
  readonly (Specification | { readonly name: string; readonly refused: string })[]
> {
  return Promise.all(
    NAMES.map((name) =>
      loadNamedSpecification(name).catch((error: unknown) => {
        if (!isSynodError(error)) throw error;
        return { name, refused: error.message };
      }),
    ),
  );
}

/**
 * Finds a model by name. Default: the first model, or with `partition` the first one that has a partition.
 * @throws SynodError `USAGE` if there is no such model.
 */
export function findModel({ name, models }: Specification, wanted: string | undefined, partition = false): Model {
  const parted = partition ? models.find(hasPartition) : undefined;
  const model = wanted === undefined ? (parted ?? models[0]) : models.find((each) => each.name === wanted);
  if (model) return model;
  throw usageError(
    `${name} has no model "${wanted ?? ''}"; choose one of ${models.map((each) => each.name).join(', ') || '(it has none)'}.`,
  );
}

/** The number of nodes of a model. @throws SynodError `USAGE` if the model does not support it. */
export function modelNodeCount({ name, nodes: { default: usual, min, max } }: Model, wanted = usual): number {
  if (min <= wanted && wanted <= max) return wanted;
  throw usageError(`Model "${name}" takes ${min} to ${max} nodes, not ${wanted}.`);
}

/** @throws SynodError `USAGE` when the specification has no mutant of that name. */
export function findMutant({ name, mutants }: Specification, wanted: string): Mutant {
  const mutant = mutants.find((each) => each.name === wanted);
  if (mutant) return mutant;
  const names = mutants.map((each) => each.name).join(', ');
  throw usageError(`${name} has no mutant "${wanted}"; choose one of ${names || '(it has none)'}.`);
}

const hasPartition = ({ configure, nodes }: Model): boolean => (configure(nodes.default).faults?.partitions ?? 0) > 0;
