// A stored context must equal what a restart would load, although an `assign` may change its objects in place.
//
// So the keeper knows every object of the contexts, and what each held. After `assign({ items: DEFAULT_ITEMS })`, it
// puts a copy in place of the app's constant. After `context.items.push(item)`, it finds the list changed at the end
// of the step: the step must then be stored, and an undo gives the list its earlier items.

import type { AnyStateMachine, EventObject } from 'xstate';
import { SynodError } from '../base/errors.ts';
import { isPlainObject } from '../base/realms.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import { ContextImage } from '../values/context-image.ts';
import { newNaNs, numbersIn } from '../values/numbers.ts';
import { type ChangeListener, OwnObjects } from '../values/own-objects.ts';
import type { Fields } from '../values/storable.ts';
import { type Contents, isObject, type WatchedObject } from '../values/watched-object.ts';
import { ActionCopies, type ObjectChange, type OwnContexts } from './action-copies.ts';
import type { ActorTree } from './save.ts';
import type { StepTransaction } from './transaction.ts';

type Tree = Pick<ActorTree, 'timers'> & { readonly root?: TreeActor; readonly living: ReadonlySet<TreeActor> };

/** Whether an actor has a context of its own: a machine, or logic of `fromTransition`. */
const keepsContext = ({ logic, _snapshot }: TreeActor): boolean =>
  isMachineSnapshot(_snapshot) || (typeof logic.config === 'function' && !logic.start);

const contextOf = (actor: TreeActor, snapshot: unknown = actor._snapshot): unknown =>
  snapshot && keepsContext(actor) ? Object(snapshot).context : undefined;

function lostNumberError({ id, logic }: TreeActor, path: string): SynodError {
  const text = `The step turns the stored number or date "${path}" of "${(logic as AnyStateMachine).id ?? id}" into NaN; check the fields that it reads, such as those of the event.`;
  return new SynodError('VALUE_NOT_A_NUMBER', text);
}

/**
 * Keeps the contexts of a stored machine and its children equal to what is stored. They share no object with anything
 * outside, and what an `assign` changes in place is part of its step.
 */
export class ContextKeeper implements OwnContexts {
  readonly #tree: Tree;
  readonly #isShortLived: boolean;
  #objects: OwnObjects | undefined;
  /** Stands in for `#objects` in a short-lived machine, until a step needs those. */
  #image: ContextImage | undefined;
  /** Set after a restore. Nothing else has the decoded objects, so they need no copies when `#objects` is built. */
  #isOwn: boolean;
  /** Whether no function of a step has run since the last search for changes. */
  #isChecked: boolean;
  #step: StepTransaction | undefined;
  /** The contexts that have occurred in the step. It may have changed one in place, and then replaced it. */
  #seen: object[] | undefined;
  /** The contents before the step of each object that it has changed in place. */
  #earlier: Map<WatchedObject, Contents> | undefined;
  /** The event that is being handled, if the step may change it. */
  #event: EventObject | undefined;
  #copies: ActionCopies | undefined;

  constructor(tree: Tree, isRestored: boolean, isShortLived: boolean) {
    this.#isShortLived = isShortLived;
    this.#tree = tree;
    this.#isOwn = this.#isChecked = isRestored;
  }

  /** A machine that is only restored to be read never needs them. */
  get #own(): OwnObjects {
    if (this.#objects) return this.#objects;
    this.#objects = new OwnObjects();
    if (this.#image) this.#objects.claimEarlier(this.#image.objects());
    else if (this.#isOwn) for (const context of this.#contexts()) this.#objects.claim(context);
    this.#image = undefined;
    return this.#objects;
  }

  /** The copies for the custom actions of the current step. */
  get copies(): ActionCopies {
    this.#copies ??= new ActionCopies(this);
    return this.#copies;
  }

  /** Whether a context holds something that may not come back unchanged from storage. */
  get mayLoseData(): boolean {
    return this.#objects?.hasUnfinished ?? false;
  }

  beginStep(step: StepTransaction): void {
    // Nothing may change a restored context before its objects are known.
    if (!this.#objects && this.#isOwn && this.#isShortLived) this.#image ??= ContextImage.of(this.#contexts());
    if (!this.#image) this.#objects = this.#own;
    this.#step = step;
  }

  /** Call it when a function of the step has run or is about to, and so may change a context in place. */
  noteCode(): void {
    this.#isChecked = false;
    this.#copies?.data.outdate();
  }

  /** Marks the step as dirty if it has changed a context in place. It fails if it has turned a number into NaN. */
  endStep(step: StepTransaction): void {
    if (!this.#isChecked && !this.#image?.isUnchanged) this.#findChanges(step);
    const own = this.#objects;
    if (own?.takeHasNaN() && !step.failure) this.#checkNumbers(step);
    if (own?.copyCount) {
      for (const timer of this.#tree.timers) own.referToCopies(timer as never, ['event']);
      for (const { kind, actor } of step.effects) if (kind === 'start') own.referToCopies(actor._snapshot, ['input']);
      own.forgetCopies();
    }
    this.#isChecked = true;
    this.#step = this.#event = this.#seen = this.#earlier = this.#copies = undefined;
  }

  has(object: object): boolean {
    return this.#own.has(object);
  }

  watch(earlier: Iterable<object>): void {
    for (const context of earlier) this.#noteContext(context);
    for (const context of this.#contexts().concat(this.#seen ?? [])) this.#own.watch(context);
  }

  firstChange(): ObjectChange | undefined {
    this.#findChanges(this.#step as StepTransaction);
    const [watched, contents] = this.#earlier?.entries().next().value ?? [];
    return watched && contents && { object: watched.object, contents };
  }

  /** Names an event that nothing else has. Once an object of it is copied, the event refers to that copy too. */
  handles(event: EventObject): void {
    this.#event = isPlainObject(event) ? event : undefined;
  }

  /** Returns a copy of an initial context, or of the result of a reducer. The machine's own objects stay. */
  adopt<T>(value: T): T {
    const own = this.#copying(() => this.#own.adopt(value));
    this.#noteContext(own);
    return own;
  }

  /** Receives the new context of an `assign`, and replaces the foreign objects within it. */
  assigned(before: object, context: object): void {
    if (!this.#image?.hasFieldsOf(context)) this.#copying(() => this.#own.watch(context));
    this.#noteContext(before);
    this.#noteContext(context);
    this.noteCode();
  }

  /** Returns the snapshot of an actor that is no machine, with a context of its own. */
  reduced<T extends object>(actor: TreeActor, snapshot: T): T {
    if (!keepsContext(actor)) return snapshot;
    this.noteCode();
    if (snapshot !== actor._snapshot) this.#noteContext(contextOf(actor));
    const { context } = snapshot as Fields;
    const own = this.adopt(context);
    return Object.is(own, context) ? snapshot : { ...snapshot, context: own };
  }

  /** Makes the contexts what a restore would make of them. Call it after the effects of a step. */
  takeStoredForm(): void {
    this.#objects?.takeStoredForm();
  }

  /**
   * As `takeStoredForm`, for a machine that is dropped. It frees its tables, which V8 would otherwise keep with
   * its actors until a full collection.
   */
  release(): void {
    this.takeStoredForm();
    this.#objects = this.#image = undefined;
    this.#isOwn = true;
  }

  /** Call it before the first event of a step that follows from no other. */
  settle(): void {
    // A new machine is still in its first step.
    if (!this.#isChecked) return;
    this.takeStoredForm();
    this.#objects?.forgetUnused();
  }

  /** Call it after an undo. */
  undone(): void {
    this.#objects?.keepAll();
  }

  /** Gives the fields of a delayed event the form that a restore would give them. */
  takeStoredFormOf(event: EventObject): void {
    for (const [key, value] of Object.entries(event)) {
      if (!isObject(value)) continue;
      const holder = this.#own.watch([value]);
      this.takeStoredForm();
      Reflect.set(event, key, holder.contents[0]);
    }
  }

  readonly #onChange: ChangeListener = (watched, before) => {
    const step = this.#step as StepTransaction;
    step.isDirty = true;
    step.onUndo(() => this.#own.revert(watched, before));
    this.#earlier ??= new Map();
    if (!this.#earlier.has(watched)) this.#earlier.set(watched, before);
  };

  #checkNumbers(step: StepTransaction): void {
    const changed = Array.from(this.#earlier ?? [], ([watched, before]) => ({ watched, before }));
    const actors = [...step.touched];
    for (const { watched, before } of changed) watched.write(before);
    const stored = actors.map((actor) => numbersIn(Object(contextOf(actor, step.snapshotBefore(actor)))));
    for (const { watched } of changed) watched.write(watched.contents);
    for (const [at, actor] of actors.entries()) {
      const before = stored[at] ?? new Map();
      for (const path of newNaNs(before, numbersIn(Object(contextOf(actor)))))
        if (before.has(path)) step.failure ??= { error: lostNumberError(actor, path) };
        else step.addedNaN ??= path;
    }
  }

  #noteContext(context: unknown): void {
    if (!isObject(context)) return;
    this.#seen ??= [];
    this.#seen.push(context);
  }

  #contexts(): object[] {
    const { root, living } = this.#tree;
    const contexts: object[] = [];
    // The root is undefined while it is constructed, and not living once it has ended.
    for (const actor of !root || living.has(root) ? living : [root, ...living]) {
      const context = contextOf(actor);
      if (isObject(context)) contexts.push(context);
    }
    return contexts;
  }

  #findChanges(step: StepTransaction): void {
    for (const actor of step.touched) if (!this.#tree.living.has(actor)) this.#noteContext(contextOf(actor));
    this.#copying(() => this.#own.findChanges(this.#contexts().concat(this.#seen ?? []), this.#onChange));
  }

  #copying<T>(work: () => T): T {
    const own = this.#own;
    const { copyCount } = own;
    const result = work();
    const event = this.#event;
    if (event && own.copyCount > copyCount) own.referToCopies(event as never, Object.keys(event));
    return result;
  }
}
