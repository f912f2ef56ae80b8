import { type Protocol, type Specification, SynodError } from '@synod/protocol';
import { isProtocol } from '@synod/protocol/internal/define';
import { isMachine } from '@synod/statechart/internal';
import { usageError } from '@synod/terminal/options';
import { loadMachine } from '@synod/testgen';
import { loadExport, loadModule, referenceOf } from '@synod/testgen/internal';
import type { ValidationTarget } from '@synod/validator/internal';
import {
  isSpecificationName,
  loadNamedSpecification,
  specificationIn,
  specificationNames,
} from '@synod/workbench/load/specifications';
import type { AnyStateMachine } from 'xstate';

/** The name of the key-value store of `synod run kv`: Raft with its own state machine. */
const STORE = 'kv';

/**
 * Loads the machines to validate a trace against. A name is a built-in protocol, `kv` for the store of `synod run kv`,
 * a protocol's folder, a module that exports `specification`, or `MODULE#EXPORT` for a specification, protocol or
 * machine. `about` is the header of the trace, which may name the machine.
 * @throws SynodError `USAGE`, `SPECIFICATION_NOT_FOUND`, and as `loadMachine`.
 */
export async function loadValidationMachines(
  names: readonly string[],
  about: Readonly<Record<string, unknown>>,
): Promise<readonly ValidationTarget[]> {
  const told = [about.machine, about.protocol].find((each) => typeof each === 'string') as string | undefined;
  if (names.length === 0 && told === undefined)
    throw usageError('The trace does not name its machine; give it with --machine.');
  const wanted = names.length > 0 ? names : [told as string];
  // The store runs Raft with its own state machine, so "raft" means that variant for its traces.
  const meant = wanted.map((name) => (name === 'raft' && about.machine === STORE ? STORE : name));
  return (await Promise.all([...new Set(meant)].map(machineOf))).flat();
}

async function machineOf(name: string): Promise<ValidationTarget | ValidationTarget[]> {
  if (name === STORE) return store();
  if (isSpecificationName(name) || specificationIn(name)) return loadNamedSpecification(name);
  if (!/[./\\#]/.test(name))
    throw usageError(
      `Unknown machine "${name}"; use one of ${[STORE, ...specificationNames()].join(', ')}, a protocol's folder, or MODULE#EXPORT.`,
    );
  const { name: wanted, file } = referenceOf(name);
  const judged = judgedOf(wanted === undefined ? await protocolOf(file) : await loadExport(name));
  if (judged) return judged;
  const { machine, oldXStateImports } = await loadMachine(name);
  // A trace follows the rules of the XState that recorded it.
  if (oldXStateImports)
    throw new SynodError('XSTATE_TOO_OLD', `${name} uses an XState older than 5.19; run: npm install xstate@5`);
  return judgedMachine(machine);
}

/** A specification or protocol takes precedence over a machine in the same module. */
async function protocolOf(file: string): Promise<unknown> {
  const all = await loadModule(file);
  return all.specification ?? all.protocol;
}

function judgedOf(value: unknown): ValidationTarget | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if ('roles' in value) return value as Specification;
  if (isMachine(value)) return judgedMachine(value);
  return isProtocol(value as Protocol) ? (value as Protocol) : undefined;
}

const judgedMachine = (machine: AnyStateMachine): ValidationTarget => ({
  name: 'machine',
  machine,
  messages: {},
  durable: [],
  properties: [],
});

/** The store's protocols: Raft, and the request handler through which nodes compare their replicas. */
async function store(): Promise<Protocol[]> {
  const [{ raft }, { kvStore }, { requestHandlerProtocol }] = await Promise.all([
    import('@synod/machines/raft'),
    import('@synod/kv/internal/store'),
    import('@synod/replicated/internal/replica'),
  ]);
  return [raft(kvStore), requestHandlerProtocol()] as unknown as Protocol[];
}
