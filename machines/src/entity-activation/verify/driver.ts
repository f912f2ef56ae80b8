import type { Engine } from '@synod/protocol/internal';
import type { StateValue } from 'xstate';
import type { ModelAnswer, ModelRequest, ModelRow, ToRowStore } from '../messages.ts';
import type { ActivationCommand, ActivationContext, ActivationEvent } from '../rules.ts';
import { NO_ROW } from './store.ts';

/** What an owner keeps only while the entity is in memory. */
const UNLOADED = {
  copy: NO_ROW,
  queue: [] as ModelRequest[],
  /** The answers that wait for `carryOut`. */
  held: [] as ModelAnswer[],
  /** What the effects of the last step will cause, in order. */
  effects: [] as ('throw' | 'write' | 'effect')[],
  /** Whether the first request of the queue arrived before the load began. */
  isFresh: false,
  refusesWork: false,
  awaits: null as 'row' | 'commit' | 'revision' | 'effects' | 'request' | null,
};

export const NEW_OWNER = {
  ...UNLOADED,
  /** The snapshot of the chart. Null in `closed`, and after a crash. */
  chart: null as { value: StateValue; context: ActivationContext } | null,
  /** The entity without the last step whose action threw. */
  undo: null as ModelRow['entity'] | null,
  /** 0 without a lease. */
  token: 0,
  /** The number of abandoned calls to the store. A result with a lower number is late. */
  call: 0,
  isDiskFull: false,
  faults: 0,
};

export type ModelOwnerContext = typeof NEW_OWNER;

/** One step of a model's owner. It performs the chart's commands on `owner`, which is a copy of the context. */
export class ChartDriver implements Record<ActivationCommand, () => void> {
  readonly sent: (ModelAnswer | ToRowStore)[] = [];
  readonly owner: ModelOwnerContext;
  readonly #engine: Engine;

  constructor(engine: Engine, owner: ModelOwnerContext) {
    this.#engine = engine;
    this.owner = { ...owner };
  }

  tell(event: ActivationEvent): void {
    const { owner } = this;
    const before = owner.chart ? this.#engine.machine.resolveState(owner.chart) : this.#engine.initial().snapshot;
    const { snapshot, effects } = this.#engine.step(before, event);
    owner.chart = snapshot.matches('closed') ? null : { value: snapshot.value, context: snapshot.context };
    owner.refusesWork = snapshot.hasTag('refusesWork');
    for (const effect of effects) if (effect.kind === 'emit') this[effect.event.type as ActivationCommand]();
  }

  receive({ type, id, isExpired }: ModelRequest): void {
    const { owner } = this;
    if (owner.token === 0 || owner.refusesWork) return this.#turnAway([{ id }]);
    owner.queue = [...owner.queue, { type, id, isExpired }];
    if (owner.awaits === null) this.tell({ type: 'Activate', token: owner.token });
    else if (owner.awaits === 'request') this.takeSteps();
  }

  /** Reports the end of a call to the store. */
  settle(outcome: 'done' | 'refused' | 'unknown', row: ModelRow | null): void {
    const { awaits, copy, isDiskFull, queue } = this.owner;
    this.owner.awaits = null;
    if (awaits === 'commit')
      return this.tell({ type: ({ done: 'Committed', refused: 'Refused', unknown: 'Unknown' } as const)[outcome] });
    if (!row) return this.tell({ type: 'Refused' });
    if (awaits === 'revision') return this.tell({ type: row.revision === copy.revision ? 'Confirmed' : 'Refused' });
    this.owner.copy = row;
    this.tell({
      type: 'Loaded',
      revision: isDiskFull ? null : row.entity.revision,
      isMislabelled: row.isMislabelled,
      isDeletionOnFullDisk: isDiskFull && queue[0]?.id === 'delete',
    });
  }

  /** Ends `carryOut`. That is a step of its own, so that any event can come in between. */
  runEffects(): void {
    const { owner } = this;
    const [effect, ...later] = owner.effects;
    const { revision, steps, receipts } = owner.copy.entity;
    owner.effects = later;
    if (effect === 'throw') {
      owner.undo = { revision: revision + 1, steps: steps.slice(0, -1), receipts: receipts.slice(0, -1) };
      owner.held = owner.held.with(-1, { type: 'Answer', id: 'throw', outcome: 'refused', steps: [] });
      this.repeatUndo();
      return this.tell({ type: 'ActionThrew', revision });
    }
    if (effect === 'write') this.#stage('further step', []);
    if (effect) return this.tell({ type: 'Stepped', hasWrites: effect === 'write' });
    this.sent.push(...owner.held);
    owner.held = [];
    this.tell({ type: 'Acted', isParked: steps.at(-1) === 'park' });
  }

  loadRow(): void {
    this.owner.isFresh = true;
    this.#call('row', { type: 'Load', call: this.owner.call });
  }

  compareRevision(): void {
    this.#call('revision', { type: 'Load', call: this.owner.call });
  }

  rewriteRow(): void {
    this.commitSteps();
  }

  commitSteps(): void {
    const { call, token, copy } = this.owner;
    this.owner.copy = { ...copy, revision: copy.revision + 1, isMislabelled: false };
    this.#call('commit', { type: 'Commit', call, token, row: this.owner.copy });
  }

  repeatUndo(): void {
    this.owner.copy = { ...this.owner.copy, entity: this.owner.undo as ModelRow['entity'] };
  }

  takeSteps(): void {
    const { owner } = this;
    const { copy, queue, isFresh } = owner;
    owner.awaits = 'request';
    owner.isFresh = false;
    if (queue.length === 0) return this.tell({ type: 'QueueEmpty' });
    for (const request of queue) if (owner.effects.length === 0) this.#take(request);
    const hasWrites = owner.copy !== copy;
    this.tell(hasWrites || (isFresh && queue.length === 1) ? { type: 'Stepped', hasWrites } : { type: 'Unchanged' });
  }

  carryOut(): void {
    this.owner.awaits = 'effects';
  }

  /** The abstract entity has no machine. */
  dropMachine(): void {}

  keepFirstRequest(): void {
    this.#turnAway(this.owner.queue.slice(1));
    this.owner.queue = this.owner.queue.slice(0, 1);
  }

  queueStop(): void {
    if (this.owner.awaits === 'request') this.takeSteps();
  }

  unload(): void {
    if (awaitsStore(this.owner)) this.owner.call++;
    this.#turnAway([...this.owner.held, ...this.owner.queue]);
    Object.assign(this.owner, UNLOADED);
  }

  #take({ id, isExpired }: ModelRequest): void {
    const { owner } = this;
    const { steps, receipts } = owner.copy.entity;
    const isNew = id !== 'read' && !receipts.includes(id);
    const isRefused = isNew && id !== 'delete' && (steps.at(-1) === 'park' || isExpired);
    if (isNew && !isRefused) this.#stage(id, [id]);
    // A deletion shows nothing, because its copy of the row may not be fenced.
    const shown = isRefused || id === 'delete' ? [] : owner.copy.entity.steps;
    owner.held = [...owner.held, { type: 'Answer', id, outcome: isRefused ? 'refused' : 'done', steps: shown }];
    owner.queue = owner.queue.slice(1);
  }

  #stage(step: string, ids: readonly string[]): void {
    const { revision, steps, receipts } = this.owner.copy.entity;
    const entity = { revision: revision + 1, steps: [...steps, step], receipts: [...receipts, ...ids] };
    this.owner.copy = { ...this.owner.copy, entity };
    if (step === 'throw') this.owner.effects = ['throw'];
    if (step === 'chain') this.owner.effects = ['write', 'effect'];
  }

  #call(awaits: ModelOwnerContext['awaits'], message: ToRowStore): void {
    this.owner.awaits = awaits;
    this.sent.push(message);
  }

  #turnAway(requests: readonly { readonly id: string }[]): void {
    for (const { id } of requests) this.sent.push({ type: 'Answer', id, outcome: 'retry', steps: [] });
  }
}

export const awaitsStore = ({ awaits }: ModelOwnerContext): boolean =>
  awaits === 'row' || awaits === 'commit' || awaits === 'revision';
