import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { dueAtOf } from '../deadline.ts';
import { simpleParameterSource } from '../live/needs-actor.ts';
import type { InternalActor } from './internals.ts';
import { type ActorTree, referencedActorsOf } from './save.ts';
import type { StepTransaction } from './transaction.ts';

// XState lists a spawned child until its parent stops it, so each step would store all children that have ever
// finished.

/** The search for references costs as much as a step, so it waits for this many finished children. */
const BATCH = 8;

/**
 * Removes the finished children that their parents can no longer reach. The removal is undone with the step.
 * The app must have no reference to the machine.
 */
export function dropFinishedChildren(tree: ActorTree, step: StepTransaction): void {
  let parents: Set<InternalActor> | undefined;
  for (const { _parent, _snapshot } of step.touched)
    if (_parent && _snapshot.status !== 'active') parents = (parents ?? new Set()).add(_parent);
  if (parents) for (const parent of parents) dropChildrenOf(parent, tree, step);
}

function dropChildrenOf(parent: InternalActor, tree: ActorTree, step: StepTransaction): void {
  const snapshot = parent._snapshot as AnyMachineSnapshot;
  const all = Object.entries<InternalActor | undefined>(snapshot.children ?? {});
  const named = all.length >= BATCH && idsNamedBy(snapshot.machine);
  if (!named) return;
  const invoked = snapshot._nodes.flatMap(({ invoke }) => invoke.map(({ id }) => id));
  const finished = all.filter(
    ([id, child]) => child?._snapshot.status !== 'active' && !named.has(id) && !invoked.includes(id),
  );
  if (finished.length < BATCH) return;
  const [referenced, children] = [referencedActorsOf(tree, step.stopped), { ...snapshot.children }];
  for (const [id, child] of finished) if (child && !referenced.has(child)) delete children[id];
  step.touch(parent);
  parent._snapshot = { ...snapshot, children } as AnyMachineSnapshot;
}

const known = new WeakMap<AnyStateMachine, ReadonlySet<unknown> | undefined>();

/**
 * A set with all ids by which a machine may look up a child.
 * Undefined if it may compute one, or if the analysis is unsure.
 */
function idsNamedBy(machine: AnyStateMachine): ReadonlySet<unknown> | undefined {
  if (!known.has(machine)) known.set(machine, idsNamedIn(machine.config, machine.implementations));
  return known.get(machine);
}

const keepers = new WeakMap<AnyStateMachine, boolean>();

/** Whether the code of a machine may get hold of its actor, and so may use it after a step. True if unsure. */
export function mayKeepActor(machine: AnyStateMachine): boolean {
  if (!keepers.has(machine)) {
    // The function of a deadline or a schedule only computes a time.
    const delays = Object.values(machine.implementations.delays).filter((each) => !dueAtOf(each));
    keepers.set(machine, !idsNamedIn(machine.config, { ...machine.implementations, delays }));
  }
  return keepers.get(machine) === true;
}

function idsNamedIn(config: object, implementations: object): ReadonlySet<unknown> | undefined {
  const parts = new Set<unknown>([{ ...config, context: undefined, schemas: undefined }, implementations]);
  const ids = new Set<unknown>();
  for (const part of parts) {
    const fields = Object(part);
    // The logic of a child does not see its siblings.
    if (fields !== part || 'getInitialSnapshot' in fields) continue;
    const isBuiltIn = 'resolve' in fields || 'check' in fields;
    if (typeof part === 'function' && (isBuiltIn ? typeof fields.to === 'function' : mayLookUp(String(part))))
      return undefined;
    if (typeof fields.to === 'string') ids.add(fields.to.replace(/^#_/, ''));
    // `sendToEntity` and `sendToActor` wrap the app's functions, and list them.
    const { resolve, execute, retryResolve, check, ...given } = fields;
    const inner = typeof part === 'function' ? (given.messages ?? given.expressions ?? given) : fields;
    for (const each of Object.values(inner)) parts.add(each);
  }
  return ids;
}

/** Whether a function may send to an id or read a snapshot, or passes on an argument with which another one could. */
function mayLookUp(source: string): boolean {
  const text = source.replace(/^async\s*/, '').replace(/^\(_,(?!.*\b_\b)/s, '({},');
  const parameters = simpleParameterSource(text);
  if (!parameters || /\b(self|system|enqueue)\s*:/.test(parameters)) return true;
  const body = text.slice(parameters.length);
  return /\b(sendTo|getSnapshot|system|self(?!\.id\b)|enqueue(?!\.|\(sendToEntity\())\b/.test(body);
}
