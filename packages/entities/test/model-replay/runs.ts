import { specification } from '@synod/machines/entity-activation';
import { activationMachine } from '@synod/machines/internal/entity-activation';
import { type Address, type CheckConfiguration, inRole, type Message, nodeOf, replacing } from '@synod/protocol';
import { compile, type Engine } from '@synod/statechart';
import {
  driving,
  type FromRowStore,
  isTurnDue,
  type ModelAnswer,
  type ModelOwnerContext,
  type ModelOwnerEvent,
  type RowStoreContext,
  StateExpansion,
  StateSpace,
  successorState,
  type ToRowStore,
} from '@synod/test-support/activation-model';

interface StepOf<Role, Context, Event, Sent> {
  readonly role: Role;
  readonly node: string;
  readonly event: Event;
  readonly before: Context;
  readonly after: Context;
  readonly sent: readonly Sent[];
  /** The transitions of the activation's chart that the step takes. */
  readonly transitions: readonly string[];
  /** For an owner: its state, its input and its reaction, without their data. */
  readonly situation: string | undefined;
}

export type OwnerStep = StepOf<'owner', ModelOwnerContext, ModelOwnerEvent, ModelAnswer | ToRowStore>;
export type StoreStep = StepOf<'store', RowStoreContext, ToRowStore & { from: Address }, FromRowStore>;

/** The step of one actor from one of its states, for one input. Many edges of the graph share it. */
export type Step = OwnerStep | StoreStep | StepOf<'clients', unknown, { type: string }, unknown>;

export interface Edge {
  readonly from: ModelState;
  readonly to: ModelState;
  readonly step: Step;
}

interface ModelState {
  /** The last edge of a shortest run to this state. */
  readonly entry: Edge | undefined;
  readonly edges: Edge[];
  /** The first edge of a shortest run to a state in which each call is answered, and no message is in flight. */
  exit?: Edge;
}

/** Whether the entity closes before the turn of a request with a new key. The replay can hold such a turn. */
export function closesBeforeTurn(step: Step): boolean {
  if (step.role !== 'owner' || step.event.type !== 'owner.close' || !isTurnDue(step.before)) return false;
  // The replay cannot hold the turn of a scan, in which a restored machine may take a step.
  if (step.before.scans) return false;
  const id = step.before.queue[0]?.id;
  return !!id && id !== 'read' && !step.before.copy.entity.receipts.includes(id);
}

/** Why the replay leaves a step out. `due` is the node whose owner has a turn due. */
function reasonToLeaveOut(step: Step, due: string | undefined): keyof ModelGraph['leftOut'] | undefined {
  if (closesBeforeTurn(step)) return undefined;
  if (due && step.event.type !== 'turn.due') return step.node === due ? 'beforeTurn' : 'reordered';
  return step.role === 'owner' && step.event.type === 'machine.timer' && !step.before.isRunning
    ? 'coldTimer'
    : undefined;
}

/** The states of a model that its runs reach without a step that is left out. */
export class ModelGraph {
  readonly states: ModelState[] = [{ entry: undefined, edges: [] }];
  readonly edges: Edge[] = [];
  /** The number of edges that begin in these states and are left out, by reason. */
  readonly leftOut = {
    /** An input of an owner whose turn is due, except `closesBeforeTurn`. The real owner begins that turn at once. */
    beforeTurn: 0,
    /** A step of another actor while a turn is due. It has the same effect after the turn, and is replayed there. */
    reordered: 0,
    /** A timer of a machine that no event has started. The replay has no other way to start it. */
    coldTimer: 0,
  };

  constructor(configuration: CheckConfiguration) {
    const taken: string[] = [];
    const space = new StateSpace(configuration, recordingRoles(taken), { precision: 'value' });
    const expansion = new StateExpansion(space);
    const rows = [space.initial()];
    const byKey = new Map([[rows[0]?.join(), this.states[0]]]);
    const steps = new Map<unknown, Step>();
    for (const [at, row] of rows.entries()) {
      const from = this.states[at] as ModelState;
      const due = inRole<ModelOwnerContext>(space.views(row), 'owner').find(({ context }) => isTurnDue(context));
      expansion.each(row, () => {
        // The checker computes each step once, just before its first visit.
        const step = steps.get(expansion.outcome) ?? stepOf(space, expansion, taken.splice(0));
        steps.set(expansion.outcome, step);
        const reason = reasonToLeaveOut(step, due && nodeOf(due.actor));
        if (reason) return void this.leftOut[reason]++;
        const next = withoutStale(space, successorState(row, expansion));
        const key = next.join();
        const edge = { from, step, to: byKey.get(key) as ModelState };
        if (!edge.to) {
          edge.to = { entry: edge, edges: [] };
          byKey.set(key, edge.to);
          this.states.push(edge.to);
          rows.push(next);
        }
        from.edges.push(edge);
        this.edges.push(edge);
      });
    }
    this.#findExits();
  }

  /**
   * Yields runs until `reached` has the goal of each edge. The caller adds the goals of a run once it has played it.
   * Each run goes on until all calls are answered, because a wrong state of the real owner may show only later.
   */
  *runs(goalOf: (edge: Edge) => unknown, reached: ReadonlySet<unknown>): Generator<Edge[]> {
    // The run to a deep edge takes many others on its way.
    for (const goal of this.edges.toReversed()) {
      if (reached.has(goalOf(goal))) continue;
      const run: Edge[] = [];
      const isNew = (edge: Edge) => !reached.has(goalOf(edge)) && !run.includes(edge);
      for (let edge = goal.from.entry; edge; edge = edge.from.entry) run.unshift(edge);
      for (let edge: Edge | undefined = goal; edge; edge = edge.to.edges.find(isNew) ?? edge.to.exit) run.push(edge);
      yield run;
    }
  }

  #findExits(): void {
    const incoming = new Map(this.states.map((state) => [state, [] as Edge[]]));
    for (const edge of this.edges) incoming.get(edge.to)?.push(edge);
    const isOptional = ({ step }: Edge) => /^(owner|machine)\./.test(step.event.type);
    const found = new Set(this.states.filter(({ edges }) => edges.every(isOptional)));
    for (const state of found)
      for (const edge of incoming.get(state) ?? []) {
        if (!found.has(edge.from)) edge.from.exit = edge;
        found.add(edge.from);
      }
  }
}

/** The roles of the specification, with owners that add the chart's transitions to `taken`. */
function recordingRoles(taken: string[]) {
  const engine: Engine = compile(activationMachine);
  const recording: Engine = {
    machine: engine.machine,
    initial: () => engine.initial(),
    step: (snapshot, event) => engine.step(snapshot, event, (_, transitions) => taken.push(...transitions)),
  };
  const { roles } = specification;
  return { ...roles, owner: replacing({ driveChart: driving(recording) })(roles.owner as never) };
}

/** Removes the messages that the model declares stale. The checker does the same, and also verifies the claim. */
function withoutStale({ actors, inboxes, firstInbox, configuration }: StateSpace, row: Int32Array): Int32Array {
  for (const [index, actor] of actors.entries()) {
    const { view } = actor.state(row[index] as number);
    const inbox = inboxes[index] as StateSpace['inboxes'][number];
    const { all } = inbox.at(row[firstInbox + index] as number);
    const live = all.filter(
      (id) => !configuration.stale?.(view, actor.event(id).message as Message, actor.event(id).from as Address),
    );
    if (live.length < all.length) row[firstInbox + index] = inbox.of(live);
  }
  return row;
}

const DATA = new Set('call faults node token revision least stored row copy published steps entity'.split(' '));

/** Leaves out numbers and the content of rows. The requests `first` and `add` differ only in their names. */
function withoutData(key: string, value: unknown): unknown {
  if (DATA.has(key)) return undefined;
  if (key === 'turn') return Object.entries(value as object);
  return value === 'first' ? 'add' : value;
}

function stepOf(space: StateSpace, expansion: StateExpansion, transitions: readonly string[]): Step {
  const actor = space.actors[expansion.actor];
  const { outcome } = expansion;
  if (!actor || !outcome || outcome.failure) throw new Error('The model has failed.', { cause: outcome?.error });
  const { event } = actor.event(expansion.event);
  const { role, context: before } = actor.state(expansion.before(expansion.actor)).view;
  const after = actor.state(outcome.next).view.context;
  const sent = outcome.sends.map(({ message }) => message);
  const situation = role === 'owner' ? JSON.stringify([before, event, transitions, sent], withoutData) : undefined;
  return { role, node: nodeOf(actor.address), event, before, after, sent, transitions, situation } as Step;
}
