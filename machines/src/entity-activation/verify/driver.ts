import type { Engine } from '@synod/statechart';
import type { ModelAnswer, ModelRequest, ModelRow, ToRowStore } from '../messages.ts';
import type { ActivationCommand, ActivationEvent } from '../rules.ts';
import { awaitsStore, type ModelOwnerContext, type ModelStep, UNLOADED, unshared } from './context.ts';

/** After one of these steps, the machine waits until the step is carried out. */
const WITH_EFFECTS = ['throw', 'chain', 'further step', 'sql', 'abort'];

/** The place in the queue of the task that loads an entity without a request. */
export const WAKE = 'wake';

const takesEvents = ({ entity }: ModelRow): boolean => !['park', 'delete'].includes(entity.steps.at(-1) ?? '');

/** One step of a model's owner. It performs the chart's commands on `owner`, which is a copy of the context. */
export class ChartDriver implements Record<ActivationCommand, () => void> {
  readonly sent: (ModelAnswer | ToRowStore)[] = [];
  readonly owner: ModelOwnerContext;
  readonly #engine: Engine;

  constructor(engine: Engine, owner: ModelOwnerContext) {
    this.#engine = engine;
    this.owner = unshared(owner);
  }

  tell(event: ActivationEvent): void {
    const { owner } = this;
    const before = owner.chart ? this.#engine.machine.resolveState(owner.chart) : this.#engine.initial().snapshot;
    const { snapshot, effects } = this.#engine.step(before, event);
    owner.chart = snapshot.matches('closed') ? null : { value: snapshot.value, context: snapshot.context };
    owner.refusesWork = snapshot.hasTag('refusesWork');
    for (const effect of effects) if (effect.kind === 'emit') this[effect.event.type as ActivationCommand]();
  }

  receive({ id, isExpired }: Omit<ModelRequest, 'type'>): void {
    const { owner } = this;
    if (owner.token === 0 || owner.refusesWork) return this.#turnAway([id]);
    owner.queue.push({ id, isExpired });
    if (owner.awaits !== null) return;
    owner.fresh = id;
    this.tell({ type: 'Activate', token: owner.token });
  }

  /** With a new token, the owner loads an entity that owes an undo at once. */
  acquire(token: number): void {
    const { owner } = this;
    this.tell({ type: 'Close' });
    if (token <= owner.token) return;
    owner.token = token;
    if (owner.chart?.context.undo) this.receive({ id: WAKE, isExpired: false });
  }

  written(outcome: 'done' | 'refused' | 'unknown'): void {
    this.owner.awaits = null;
    if (outcome === 'done') this.owner.copy.revision++;
    this.tell({ type: ({ done: 'Committed', refused: 'Refused', unknown: 'Unknown' } as const)[outcome] });
  }

  /** `row` is null if the load has failed. */
  loaded(row: ModelRow | null, isDeposed = false): void {
    const { owner } = this;
    const { comparison, isDiskFull, queue } = owner;
    if (comparison && 'least' in comparison) {
      owner.comparison = null;
      if (!row || row.revision < comparison.least) return this.tell({ type: 'Close' });
      owner.comparison = { stored: row.revision, isDeposed };
      return this.#awaitCommit('comparison');
    }
    owner.awaits = null;
    if (!row || (isDeposed && queue[0]?.id !== 'read')) return this.tell({ type: 'Refused' });
    owner.copy = { ...row, isMislabelled: false };
    this.tell({
      type: 'Loaded',
      revision: isDiskFull ? null : row.entity.revision,
      isDeposed,
      isMislabelled: row.isMislabelled,
      isDeletionOnFullDisk: isDiskFull && queue[0]?.id === 'delete',
    });
  }

  /** Only events share a turn, and only if the machine runs already. */
  takeTurn(): void {
    const { queue, turn, copy, isRunning, mustStop } = this.owner;
    if (queue.length === 0) return this.tell({ type: mustStop ? 'QueueEmpty' : 'Close' });
    if (queue[0]?.id === WAKE) return void queue.shift();
    const other = queue.findIndex(({ id }) => id === 'read' || id === 'delete');
    const count = other === 0 || !isRunning ? 1 : other < 0 ? queue.length : other;
    if (other !== 0) this.startMachine();
    const events: ModelStep[] = [];
    for (const { id, isExpired } of queue.splice(0, count)) {
      turn[id] = 'done';
      if (id === 'read' || copy.entity.receipts.includes(id)) this.#confirm(id);
      else events.push({ name: isExpired ? 'refusal' : id, id });
    }
    this.dispatch(events);
  }

  startMachine(): void {
    this.owner.isRunning ||= takesEvents(this.owner.copy);
  }

  /** Gives events to the machine, which takes their steps even while the owner waits for the store. */
  dispatch(events: readonly ModelStep[]): void {
    const { mailbox, awaits } = this.owner;
    mailbox.push(...events);
    while (mailbox.length > 0 && !this.isMachineWaiting()) this.take(mailbox.shift() as ModelStep);
    if (awaits === 'steps') this.takeSteps();
  }

  protected isMachineWaiting(): boolean {
    return [...this.owner.committing, ...this.owner.ready].some(({ name }) => WITH_EFFECTS.includes(name));
  }

  protected take({ name, id }: ModelStep): void {
    const isRefused = name === 'refusal' || (name !== 'delete' && !takesEvents(this.owner.copy));
    if (isRefused) this.owner.ready.push({ name: 'refusal', id });
    else this.#stage(name, id);
  }

  loadRow(): void {
    this.owner.awaits = 'row';
    this.sent.push({ type: 'Load', call: this.owner.call, token: this.owner.token });
  }

  compareRevision(): void {
    this.owner.comparison = { least: this.owner.copy.revision };
    this.sent.push({ type: 'Load', call: this.owner.call, token: this.owner.token });
  }

  answerUnchanged(): void {
    for (const id of this.owner.confirming.splice(0)) this.#resume(id);
  }

  rewriteRow(): void {
    this.commitSteps();
  }

  commitSteps(): void {
    const { call, token, copy } = this.owner;
    this.#seal();
    this.owner.awaits = 'commit';
    this.sent.push({ type: 'Commit', call, token, row: { ...copy, revision: copy.revision + 1 } });
  }

  repeatUndo(): void {
    this.owner.copy.entity = this.owner.undo as ModelRow['entity'];
  }

  takeSteps(): void {
    const { ready } = this.owner;
    this.owner.awaits = ready.length === 0 ? 'steps' : null;
    if (ready.length === 0) return;
    const hasWrites = ready.some(({ steps }) => steps);
    if (!hasWrites) this.#seal();
    this.tell({ type: 'Stepped', hasWrites });
  }

  carryOut(): void {
    const { owner } = this;
    const { revision, steps } = owner.copy.entity;
    const stored = owner.committing.splice(0);
    const waiters = owner.current.splice(0);
    owner.published ??= steps;
    for (const step of stored) this.runEffects(step);
    this.dispatch([]);
    if (stored.some(({ name }) => name === 'throw')) this.tell({ type: 'ActionThrew', revision });
    else this.tell({ type: 'Acted', isParked: owner.published.at(-1) === 'park' });
    for (const { id } of stored) if (id && owner.turn[id] === 'refused') this.#confirm(id);
    for (const id of waiters) this.#resume(id);
  }

  dropMachine(): void {
    this.owner.isRunning = false;
  }

  keepFirstRequest(): void {
    this.#turnAway(this.owner.queue.splice(1).map(({ id }) => id));
  }

  queueStop(): void {
    this.owner.mustStop = true;
  }

  unload(): void {
    if (awaitsStore(this.owner)) this.owner.call++;
    this.#turnAway([...Object.keys(this.owner.turn), ...this.owner.queue.map(({ id }) => id)]);
    Object.assign(this.owner, unshared(UNLOADED));
  }

  #stage(name: string, id?: string): void {
    const { copy, ready } = this.owner;
    const { revision, steps, receipts } = copy.entity;
    copy.entity = { revision: revision + 1, steps: [...steps, name], receipts: receipts.concat(name === id ? id : []) };
    ready.push({ name, id, steps: copy.entity.steps });
  }

  #seal(): void {
    this.owner.committing = this.owner.ready.splice(0);
    this.owner.current.push(...this.owner.next.splice(0));
  }

  protected runEffects({ name, id, steps }: ModelStep): void {
    const { owner } = this;
    if (name === 'throw') {
      const { revision, steps: all, receipts } = owner.copy.entity;
      owner.undo = {
        revision: revision + 1,
        steps: all.slice(0, -1),
        receipts: receipts.filter((each) => each !== id),
      };
      this.repeatUndo();
      return void owner.ready.push({ name: 'undo', id, steps: owner.undo.steps });
    }
    if (steps) owner.published = steps;
    // A request waits for the further steps that its effects cause.
    if (name === 'chain') this.#stage('further step', id);
    else if (name === 'further step') owner.ready.push({ name: 'effect', id });
    else if (id && (name === 'undo' || name === 'refusal')) owner.turn[id] = 'refused';
    else if (id) this.#resume(id);
  }

  #confirm(id: string): void {
    if (id === this.owner.fresh) return this.#awaitCommit(id);
    this.owner.confirming.push(id);
    this.#awaitCommit(id);
    this.tell({ type: 'Unchanged' });
  }

  #awaitCommit(id: string): void {
    const { ready, awaits, next, current } = this.owner;
    if (awaits === 'steps') this.#resume(id);
    else (ready.length > 0 ? next : current).push(id);
  }

  /** Ends the comparison, or answers a request that waits for nothing else. */
  #resume(id: string): void {
    const { owner } = this;
    const { comparison, copy, turn, next, current, confirming, published } = owner;
    if (id === 'comparison' && comparison && 'stored' in comparison) {
      owner.comparison = null;
      return this.tell({ type: comparison.isDeposed || comparison.stored > copy.revision ? 'Close' : 'Confirmed' });
    }
    const outcome = turn[id];
    if (!outcome || [...next, ...current, ...confirming].includes(id)) return;
    delete turn[id];
    if (id === owner.fresh) owner.fresh = null;
    // A deletion shows nothing, because its copy of the row may not be fenced. A deleted entity has nothing to show.
    const steps = outcome === 'refused' || id === 'delete' || published?.includes('delete') ? [] : (published ?? []);
    this.sent.push({ type: 'Answer', id, outcome, steps });
  }

  #turnAway(ids: readonly string[]): void {
    for (const id of ids) if (id !== WAKE) this.sent.push({ type: 'Answer', id, outcome: 'retry', steps: [] });
  }
}
