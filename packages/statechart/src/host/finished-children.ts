import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { simpleParameterSource } from '../live/needs-actor.ts';
import type { InternalActor } from './internals.ts';
import { type ActorTree, referencedActorsOf } from './save.ts';
import type { StepTransaction } from './transaction.ts';

// XState lists a spawned child until its parent stops it, so each step would store all children that have ever
// finished.

/** The search for references costs as much as a step, so it waits for this many finished children. */
const BATCH = 8;

/** Whether to keep the finished children to which nothing refers. */
export type FinishedChildren = 'keep' | 'drop';

/** The app's choice, or else a function that is told of each guess from the source text of a machine. */
export type FinishedChildrenPolicy = FinishedChildren | ((machine: AnyStateMachine, guess: FinishedChildren) => void);

/**
 * Removes the finished children to which neither a stored value nor a `sendTo` of the chart refers, if `policy` allows
 * that. The removal is undone with the step. The app must have no reference to the machine.
 */
export function dropFinishedChildren(tree: ActorTree, step: StepTransaction, policy?: FinishedChildrenPolicy): void {
  if (policy === 'keep') return;
  let parents: Set<InternalActor> | undefined;
  for (const { _parent, _snapshot } of step.touched)
    if (_parent && _snapshot.status !== 'active') parents = (parents ?? new Set()).add(_parent);
  if (parents) for (const parent of parents) dropChildrenOf(parent, tree, step, policy);
}

function dropChildrenOf(
  parent: InternalActor,
  tree: ActorTree,
  step: StepTransaction,
  policy: Exclude<FinishedChildrenPolicy, 'keep'> | undefined,
): void {
  const snapshot = parent._snapshot as AnyMachineSnapshot;
  const all = Object.entries<InternalActor | undefined>(snapshot.children ?? {});
  if (all.length < BATCH) return;
  const { namedIds, guess } = lookupsOf(snapshot.machine);
  const invoked = snapshot._nodes.flatMap(({ invoke }) => invoke.map(({ id }) => id));
  const finished = all.filter(
    ([id, child]) => child?._snapshot.status !== 'active' && !namedIds.has(id) && !invoked.includes(id),
  );
  if (finished.length < BATCH) return;
  const referenced = referencedActorsOf(tree, step.stopped);
  const unused = finished.filter(([, child]) => child && !referenced.has(child));
  if (unused.length === 0) return;
  if (policy !== 'drop') {
    policy?.(snapshot.machine, guess);
    if (guess === 'keep') return;
  }
  const children = { ...snapshot.children };
  for (const [id] of unused) delete children[id];
  step.touch(parent);
  parent._snapshot = { ...snapshot, children } as AnyMachineSnapshot;
}

/** The ways in which a machine looks up its children. */
interface Lookups {
  /** The ids that its chart gives to `sendTo` as text. */
  readonly namedIds: ReadonlySet<string>;
  /** `keep` if one of its functions seems to compute an id, or to read the list of children. */
  readonly guess: FinishedChildren;
}

const known = new WeakMap<AnyStateMachine, Lookups>();

function lookupsOf(machine: AnyStateMachine): Lookups {
  const lookups = known.get(machine) ?? findLookups(machine);
  known.set(machine, lookups);
  return lookups;
}

function findLookups({ config, implementations }: AnyStateMachine): Lookups {
  const parts = new Set<unknown>([{ ...config, context: undefined, schemas: undefined }, implementations]);
  const namedIds = new Set<string>();
  let guess: FinishedChildren = 'drop';
  for (const part of parts) {
    const fields = Object(part);
    // The logic of a child does not see its siblings.
    if (fields !== part || 'getInitialSnapshot' in fields) continue;
    const isBuiltIn = 'resolve' in fields || 'check' in fields;
    if (typeof part === 'function' && (isBuiltIn ? typeof fields.to === 'function' : mayLookUp(String(part))))
      guess = 'keep';
    if (typeof fields.to === 'string') namedIds.add(fields.to.replace(/^#_/, ''));
    // `sendToEntity` and `sendToActor` wrap the app's functions, and list them.
    const { resolve, execute, retryResolve, check, ...given } = fields;
    const inner = typeof part === 'function' ? (given.messages ?? given.expressions ?? given) : fields;
    for (const each of Object.values(inner)) parts.add(each);
  }
  return { namedIds, guess };
}

/** Whether a function may send to an id or read a snapshot, or passes on an argument with which another one could. */
function mayLookUp(source: string): boolean {
  const text = source.replace(/^async\s*/, '').replace(/^\(_,(?!.*\b_\b)/s, '({},');
  const parameters = simpleParameterSource(text);
  if (!parameters || /\b(self|system|enqueue)\s*:/.test(parameters)) return true;
  const body = text.slice(parameters.length);
  return /\b(sendTo|getSnapshot|system|self(?!\.id\b)|enqueue(?!\.|\(sendToEntity\())\b/.test(body);
}
