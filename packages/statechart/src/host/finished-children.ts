import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { actionsAndInvokesOf } from '../chart/supported.ts';
import type { TreeActor } from '../tree/actor.ts';
import { type ActorTree, referencedActorsOf } from './save.ts';
import type { StepTransaction } from './transaction.ts';

// XState lists a spawned child until its parent stops it, so each step would store all children that have ever
// finished.

/** The search for references costs as much as a step, so it waits for this many finished children. */
const BATCH = 8;

/**
 * Removes the finished children to which neither a stored value nor a `sendTo` of the chart refers.
 * The removal is undone with the step. The app must have no reference to the machine.
 */
export function dropFinishedChildren(tree: ActorTree, step: StepTransaction): void {
  let parents: Set<TreeActor> | undefined;
  for (const { _parent, _snapshot } of step.touched)
    if (_parent && _snapshot.status !== 'active') parents = (parents ?? new Set()).add(_parent);
  if (parents) for (const parent of parents) dropChildrenOf(parent, tree, step);
}

function dropChildrenOf(parent: TreeActor, tree: ActorTree, step: StepTransaction): void {
  const snapshot = parent._snapshot as AnyMachineSnapshot;
  const all = Object.entries<TreeActor | undefined>(snapshot.children ?? {});
  if (all.length < BATCH) return;
  const namedIds = namedIdsOf(snapshot.machine);
  const invoked = snapshot._nodes.flatMap(({ invoke }) => invoke.map(({ id }) => id));
  const finished = all.filter(
    ([id, child]) => child?._snapshot.status !== 'active' && !namedIds.has(id) && !invoked.includes(id),
  );
  if (finished.length < BATCH) return;
  const referenced = referencedActorsOf(tree, step.stopped);
  const unused = finished.filter(([, child]) => child && !referenced.has(child));
  if (unused.length === 0) return;
  const children = { ...snapshot.children };
  for (const [id] of unused) delete children[id];
  step.touch(parent);
  parent._snapshot = { ...snapshot, children } as AnyMachineSnapshot;
}

const known = new WeakMap<AnyStateMachine, ReadonlySet<string>>();

/** The ids that the chart of a machine gives to `sendTo` as text. */
function namedIdsOf(machine: AnyStateMachine): ReadonlySet<string> {
  let ids = known.get(machine);
  if (!ids) {
    const targets: unknown[] = actionsAndInvokesOf(machine).map((action) => Object(action).to);
    ids = new Set(targets.flatMap((to) => (typeof to === 'string' ? to.replace(/^#_/, '') : [])));
    known.set(machine, ids);
  }
  return ids;
}
