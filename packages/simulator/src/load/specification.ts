import { createRequire } from 'node:module';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadModule, replacedXStateOf } from '@synod/files/internal/modules';
import { isSynodError, type Specification, SynodError } from '@synod/protocol';
import { describeError, refuseXState6 } from '@synod/statechart/internal';

/** The location of a specification. Each worker thread loads it again, because threads cannot share functions. */
export interface SpecificationReference {
  /** A package export such as `@synod/machines/raft`, a `file:` URL, or an absolute path. */
  readonly module: string;
  /** For a package: the URL of the importing module, usually `import.meta.url`. */
  readonly from?: string;
}

/**
 * Loads a specification from the module's export `specification`. The module may be TypeScript.
 * @throws SynodError `SPECIFICATION_NOT_FOUND`, `MACHINE_V6`, `XSTATE_TOO_OLD`.
 */
export async function loadSpecification(reference: SpecificationReference): Promise<Specification> {
  const { module } = reference;
  const exports = await loaded(reference);
  const { specification } = exports as { readonly specification?: Specification };
  // A command loads a module as a machine first. A protocol cannot run with the XState that it got there.
  const [old] = specification ? replacedXStateOf(resolveModuleFile(reference)) : [];
  if (old)
    throw new SynodError(
      'XSTATE_TOO_OLD',
      `${module} uses XState ${old}, which is older than 5.19; run: npm install xstate@5`,
    );
  if (specification?.roles && specification.simulations) return specification;
  for (const [name, value] of Object.entries(exports)) refuseXState6(value, `${name} of ${module}`);
  throw notFound(
    `${module} has no export "specification"; export what defineSpecification returns, or an XState machine for check, sim and inspect.`,
  );
}

async function loaded(reference: SpecificationReference): Promise<object> {
  try {
    return await loadModule(resolveModuleFile(reference));
  } catch (cause) {
    if (isSynodError(cause, 'MACHINE_V6')) throw cause;
    const why = isSynodError(cause) ? cause.message : `${describeError(cause)}; install the package.`;
    throw notFound(`Cannot load ${reference.module}: ${why}`, cause);
  }
}

/** Resolves the module with Node's own resolver, even if a bundler or test runner loaded this code. */
export function resolveModuleFile({ module, from = import.meta.url }: SpecificationReference): string {
  if (module.startsWith('file:')) return fileURLToPath(module);
  return isAbsolute(module) ? module : createRequire(from).resolve(module);
}

const notFound = (text: string, cause?: unknown): SynodError =>
  new SynodError('SPECIFICATION_NOT_FOUND', text, { cause });
