import type { SimulatedWorld } from '../world.ts';
import { bounceOf, type Journal, type Task } from './machine.ts';

/** An entity from its creation to its deletion. The times are ticks of the oracle. */
interface Life {
  readonly name: string;
  /** The longest journal that anybody has seen. */
  readonly notes: string[];
  /** The start of the latest request that saw it. */
  aliveAt: number;
  /** When its end became known. */
  endedAt: number;
  /** For each instance, the number of its latest request in `notes`. */
  readonly latest: Map<object, number>;
}

/** A request that changes an entity, together with its repeats under the same key. */
export interface Write {
  /** The number of calls that may take effect or have done so. */
  open: number;
  acknowledgedAt?: number;
  /** The instance and the order of the call. A repeated request has none. */
  order?: { readonly caller: object; readonly at: number } | undefined;
}

/** A note that may appear in a journal. */
interface Expected {
  readonly id: string;
  readonly task: Task;
  readonly kind: 'request' | 'timer' | 'promise' | 'message' | 'bounce';
  /** The request from which the note follows. */
  readonly write: Write;
  readonly cause: Expected | undefined;
  /** A message and its bounce refer to each other. One of them must appear. */
  alternative?: Expected;
  place?: { readonly life: Life; readonly index: number };
  /** The virtual time at which a machine first computed its step. */
  computedAt?: number;
  /** Whether an effect has shown that its step is stored. */
  hasEffect?: boolean;
  /** Whether a wrong clock may have moved its timer. */
  isUntimed?: boolean;
}

/** What was known about an entity when a request began. */
export interface Knowledge {
  readonly id: string;
  readonly at: number;
  readonly lengths: ReadonlyMap<Life, number>;
}

/** Whether the app may delete or finish the entity, or never creates it. Its last steps can then stay unseen. */
export const isTransient = (id: string): boolean => id.startsWith('transient');

const KEPT = 'a step that was seen is never lost';

/** Judges the journals that callers and watchers see. It uses no code of the entities, and does not read the store. */
export class JournalOracle {
  /** The notes on which a step has thrown. */
  readonly thrown = new Set<string>();
  readonly #world: SimulatedWorld;
  readonly #lives = new Map<string, Map<string, Life>>();
  readonly #deletes: { readonly id: string; readonly write: Write }[] = [];
  readonly #creates = new Map<string, Write>();
  readonly #expected = new Map<string, Expected>();
  #tick = 0;

  constructor(world: SimulatedWorld) {
    this.#world = world;
  }

  begin(id: string): Knowledge {
    const living = [...this.#livesOf(id).values()].filter(({ endedAt }) => endedAt === Infinity);
    return { id, at: ++this.#tick, lengths: new Map(living.map((life) => [life, life.notes.length])) };
  }

  expectTask(id: string, task: Task, write: Write, kind: Expected['kind'] = 'request', cause?: Expected): Expected {
    const expected = { id, task, write, kind, cause };
    this.#expected.set(task.note, expected);
    if (task.timer) this.expectTask(id, task.timer.task, write, 'timer', expected);
    if (task.job) this.expectTask(id, task.job, write, 'promise', expected);
    for (const { to, task: next } of task.messages ?? []) {
      const message = this.expectTask(to, next, write, 'message', expected);
      const bounce: Task = { note: bounceOf(next.note), throws: next.throws && 'action' };
      message.alternative = this.expectTask(id, bounce, write, 'bounce', expected);
      message.alternative.alternative = message;
    }
    return expected;
  }

  expectLife(life: string, write: Write): void {
    this.#creates.set(life, write);
  }

  expectDelete(id: string, write: Write): void {
    this.#deletes.push({ id, write });
  }

  /** Records an acknowledged delete. `before` belongs to its first call. */
  deleted(before: Knowledge, write: Write): void {
    write.acknowledgedAt ??= ++this.#tick;
    this.answered(before, undefined);
  }

  /** Judges an answer. Without `journal`, it says that the entity does not exist. */
  answered(before: Knowledge, journal: Journal | undefined, isFromStore = false): void {
    this.#checkFresh(before, journal);
    const current = journal && this.saw(before.id, journal, isFromStore);
    if (journal) this.#checkMarks(before.id, journal);
    if (current) current.aliveAt = Math.max(current.aliveAt, before.at);
    for (const life of before.lengths.keys()) if (life !== current) life.endedAt = Math.min(life.endedAt, ++this.#tick);
  }

  #checkMarks(id: string, { marks, notes }: Journal): void {
    const assigned = notes.filter((note) => this.#expected.get(note)?.task.marks === 'assign');
    if (assigned.length + marks.length === 0) return;
    const isWrong = assigned.join() !== marks.join();
    this.#world.check('only assign changes a context in place', isWrong && `${id} has ${marks} for ${assigned}`);
  }

  /** The notes of the stored steps that have sent a message which its receiver does not take. */
  get letters(): string[] {
    return [...this.#expected.values()].flatMap(({ task, place }) => (task.letter && place ? task.note : []));
  }

  /** Checks that an answer has all that was known before its request. */
  #checkFresh({ id, at, lengths }: Knowledge, journal: Journal | undefined): void {
    const current = journal && this.#livesOf(id).get(journal.life);
    this.#world.check(
      'a deleted entity does not return',
      current && current.endedAt < at && `${id} is ${current.name} again`,
    );
    for (const [life, length] of lengths) {
      const last = life.notes[length - 1];
      const mayBeDeleted = () =>
        this.#deletes.some(
          ({ id: each, write }) => each === id && write.open > 0 && (write.acknowledgedAt ?? Infinity) > life.aliveAt,
        );
      if (life === current) this.#world.check(KEPT, journal?.notes[length - 1] !== last && `${id} lacks ${last}`);
      else this.#world.check(KEPT, !mayBeDeleted() && `${id} (${life.name}) is gone without a delete`);
    }
  }

  /** Judges a journal that may be out of date. A read of the store may show a last step that is about to throw. */
  saw(id: string, { life: name, notes: all }: Journal, isFromStore: boolean): Life {
    const last = this.#expected.get(all.at(-1) ?? '')?.task;
    const notes = isFromStore && (last?.throws || last?.listens || last?.marks === 'action') ? all.slice(0, -1) : all;
    const lives = this.#livesOf(id);
    const life: Life = lives.get(name) ?? { name, notes: [], aliveAt: 0, endedAt: Infinity, latest: new Map() };
    lives.set(name, life);
    const at = life.notes.findIndex((note, index) => note !== (notes[index] ?? note));
    this.#world.check(KEPT, at >= 0 && `${id} has ${notes[at]} in place of ${life.notes[at]}`);
    for (const note of notes.slice(life.notes.length)) this.#append(id, life, note);
    return life;
  }

  /** Records that a machine has computed a step, which may never be stored. */
  computed(note: string): void {
    this.#get(note).computedAt ??= this.#world.time.now();
  }

  /** Whether a custom action of the step changes the context, which must fail it. */
  changesInPlace(note: string): boolean {
    return this.#expected.get(note)?.task.marks === 'action';
  }

  /** Records an effect that may only follow the stored step of `note`. */
  hadEffect(note: string): void {
    this.#get(note).hasEffect = true;
  }

  /** Exempts timers from their deadlines if they run before the returned function is called. */
  distrustClocks(): () => void {
    const fired = new Set([...this.#expected.values()].filter(({ place }) => place));
    return () => {
      for (const each of this.#expected.values()) if (each.kind === 'timer' && !fired.has(each)) each.isUntimed = true;
    };
  }

  /** The notes that must still appear. With `computedAt`, only those whose step no machine has computed. */
  missing(evidence: 'place' | 'computedAt'): { readonly id: string; readonly text: string }[] {
    return [...this.#expected.values()].flatMap((each) => {
      const { id, kind, cause, task, alternative } = each;
      if (each[evidence] !== undefined || isTransient(id)) return [];
      const mayStayUnseen =
        alternative &&
        isTransient(alternative.id) &&
        (kind === 'bounce' ? alternative.computedAt !== undefined : this.thrown.has(task.note));
      const isDue = !each.isUntimed && !mayStayUnseen && alternative?.[evidence] === undefined;
      return each.hasEffect || (cause?.place && isDue) ? { id, text: `${id} lacks the ${kind} ${task.note}` } : [];
    });
  }

  /** Checks the rules that relate several answers. */
  checkHistory(): void {
    const world = this.#world;
    const DEFINITE = 'a refused request has no effect';
    for (const { task, write, place, hasEffect } of this.#expected.values())
      if (write.open === 0) world.check(DEFINITE, (place || hasEffect) && `${task.note} took effect`);
    for (const [id, lives] of this.#lives)
      for (const life of lives.values()) {
        if (this.#creates.get(life.name)?.open === 0) world.fail(DEFINITE, `${id} was created as ${life.name}`);
        this.#checkCauses(id, life);
      }
  }

  #checkCauses(id: string, life: Life): void {
    const world = this.#world;
    const latest = new Map<Life, number>();
    for (const note of life.notes) {
      const { kind, cause, task, computedAt = 0, isUntimed } = this.#get(note);
      for (const { to, task: sent } of task.messages ?? []) {
        const mayBounce = (isTransient(to) || this.thrown.has(sent.note)) && !this.#get(sent.note).place;
        world.check(
          'only a rejected message is reported as undelivered',
          this.#get(bounceOf(sent.note)).place && !mayBounce && `${id} got ${sent.note} back from ${to}`,
        );
      }
      if (!cause) continue;
      if (kind !== 'message')
        world.check(
          'an entity gets only its own results',
          cause.place?.life !== life && `${id} (${life.name}) has ${note}`,
        );
      else if (cause.place) {
        const { life: sender, index } = cause.place;
        world.check('messages arrive in order', index < (latest.get(sender) ?? 0) && `${id} got ${note} late`);
        latest.set(sender, index);
      }
      // A clock may run 10 % fast.
      const earliest = (cause.computedAt ?? 0) + 0.9 * (cause.task.timer?.ms ?? 0) - 1;
      if (kind === 'timer' && !isUntimed)
        world.check('no timer fires early', computedAt < earliest && `${note} of ${id} did`);
    }
  }

  #append(id: string, life: Life, note: string): void {
    const expected = this.#get(note);
    const { kind, place, cause, write } = expected;
    this.#world.check(`a ${kind} takes effect once`, (place || expected.id !== id) && `${id} has ${note} again`);
    expected.place = { life, index: life.notes.push(note) - 1 };
    if (cause) cause.hasEffect = true;
    if (cause || !write.order) return;
    const { caller, at } = write.order;
    this.#world.check(
      "an instance's requests take effect in order",
      at < (life.latest.get(caller) ?? 0) && `${id} got ${note} late`,
    );
    life.latest.set(caller, at);
  }

  #get(note: string): Expected {
    return this.#expected.get(note) as Expected;
  }

  #livesOf(id: string): Map<string, Life> {
    const lives = this.#lives.get(id) ?? new Map<string, Life>();
    this.#lives.set(id, lives);
    return lives;
  }
}
