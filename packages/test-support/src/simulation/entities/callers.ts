import type { Entity, EntityListQuery, EntitySnapshot, ListedEntity } from '@synod/entities';
import type { AnyEventObject } from 'xstate';
import type { Fleet, Instance } from './fleet.ts';
import { callerFor, eventOf, type Journal, type JournalInput, type Task } from './machine.ts';
import { isTransient, type Knowledge, type Write } from './oracle.ts';

export interface Outcome<T = EntitySnapshot> {
  readonly value?: T | undefined;
  readonly error?: {
    readonly code: string;
    readonly message: string;
    readonly definite: boolean;
    readonly details?: { readonly outcome?: { readonly taken: boolean } };
  };
}

/** Makes a request at an instance. A request with a key may be made again. */
export type Attempt<T = EntitySnapshot> = (instance: Instance) => Promise<Outcome<T>>;

/** The time within which a request must succeed once nothing is in its way, in milliseconds. */
export const ANSWER_MS = 60_000;

const PROCESS_ENDED = { code: 'SYSTEM_STOPPED', message: 'the process has ended', definite: false };

/** The errors that any request may get during faults. */
const TEMPORARY = [
  'ENTITY_TIMEOUT',
  'ENTITY_BUSY',
  'ENTITY_ANSWER_LOST',
  'ENTITY_STORE_UNAVAILABLE',
  'STORAGE_FULL',
  'SYSTEM_STOPPED',
  'ACTOR_CRASHED',
];

/** Makes requests through the public API, and has each answer judged. */
export class Callers {
  readonly fleet: Fleet;
  /** Whether the current drill gives an entity a reason to be parked. */
  drillMayPark = (_id: string): boolean => false;
  /** The events that a guard must refuse. */
  readonly refusals: { readonly to: string; readonly note: string; readonly write: Write }[] = [];
  readonly #usedKeys = new Set<string>();
  /** The notes of the events with a condition. An old instance cannot judge the snapshot of a later version. */
  readonly #conditional = new Set<string>();
  #names = 0;

  constructor(fleet: Fleet) {
    this.fleet = fleet;
  }

  mayBeParked(id: string): boolean {
    return this.drillMayPark(id) || this.fleet.app.halted.has(id);
  }

  /** Returns a new name for a note, a key or an entity. */
  name(prefix = 'n'): string {
    return `${prefix}${++this.#names}`;
  }

  /** Runs `work` in a process. The end of the process is an error that is not definite. */
  call<T>({ process, onEnd }: Instance, work: () => Promise<T | undefined>): Promise<Outcome<T>> {
    return new Promise((resolve) => {
      const end = (outcome?: Outcome<T>) => {
        onEnd.delete(end);
        resolve(outcome && !process.isDead ? outcome : { error: PROCESS_ENDED });
      };
      onEnd.add(end);
      if (process.isDead) end();
      process.run(() =>
        work().then(
          (value) => end({ value }),
          (error) => end({ error }),
        ),
      );
    });
  }

  /** Repeats `attempt` on `nodes` until it succeeds. If that takes longer than `ms`, it violates `property`. */
  async succeeds<T>(
    property: string,
    attempt: Attempt<T>,
    nodes?: readonly string[],
    ms = ANSWER_MS,
  ): Promise<T | undefined> {
    const { world } = this.fleet;
    let problem = 'there is no answer';
    const timer = world.time.setTimer(() => world.fail(property, `after ${ms / 1_000} s, ${problem}`), ms);
    for (;;) {
      const instance = await this.fleet.pick(nodes);
      const { value, error } = await attempt(instance);
      if (!error) {
        timer.cancel();
        world.count(property);
        return value;
      }
      problem = `${instance.node} gets ${error.code}: ${error.message}`;
      await world.sleep(1_000);
    }
  }

  read(id: string): Attempt {
    return (instance) => this.#request(instance, id, 'read', (entity) => entity.getSnapshot());
  }

  resume(id: string): Attempt {
    return (instance) => this.#request(instance, id, 'resume', (entity) => entity.resume());
  }

  getOrCreate(id: string, input?: Partial<JournalInput>): Attempt {
    return (instance) =>
      this.#request(instance, id, 'getOrCreate', (entity) =>
        entity.getOrCreate({ ...input, id, life: this.name('life') }),
      );
  }

  create(id: string, key?: string): Attempt {
    const life = this.name('life');
    const write = { open: 0 };
    this.fleet.app.oracle.expectLife(life, write);
    return (instance) => this.#request(instance, id, life, (entity) => entity.create({ id, life }, { key }), write);
  }

  delete(id: string, key?: string): Attempt<void> {
    const { oracle } = this.fleet.app;
    const before = oracle.begin(id);
    const write = { open: 0 };
    oracle.expectDelete(id, write);
    return async (instance) => {
      const outcome = await this.#call(instance, id, 'delete', (entity) => entity.delete({ key }), write);
      if (!outcome.error) oracle.deleted(before, write);
      return outcome;
    };
  }

  send(id: string, task: Task = { note: this.name() }, hasKey = true): Attempt {
    const { world, app } = this.fleet;
    const { note } = task;
    const write: Write = { open: 0 };
    let calls = 0;
    const versions = new Set<number>();
    app.oracle.expectTask(id, task, write);
    return async (instance) => {
      const isFirst = ++calls === 1;
      write.order = isFirst ? { caller: instance, at: app.oracle.begin(id).at } : undefined;
      versions.add(instance.version);
      // Each version builds its own event. So the key of a try on another version is refused, with the first outcome.
      const send = (entity: Entity) =>
        this.#send(entity, eventOf(task, instance.version), note, hasKey).catch((error) => {
          if (versions.size === 1 || error.code !== 'KEY_REUSED' || !error.details.outcome?.taken) throw error;
          return entity.getSnapshot();
        });
      const outcome = await this.#request(instance, id, note, send, write);
      const notes = (outcome.value?.context as Journal | undefined)?.notes;
      if (notes && (isFirst || !isTransient(id)))
        world.check('an acknowledged event has taken effect', !notes.includes(note) && `${id} lacks ${note}`);
      if (notes && isFirst)
        world.check(
          'send returns the snapshot after its own event',
          notes.at(-1) !== note && `${note} of ${id} got that of ${notes.at(-1)}`,
        );
      return outcome;
    };
  }

  /** Sends a new event with the key of an acknowledged one. */
  reuseKey(id: string, key: string): Attempt {
    const { world, app } = this.fleet;
    const task = { note: this.name('reuse') };
    // No call counts as open, so the oracle fails if the event takes effect.
    app.oracle.expectTask(id, task, { open: 0 });
    return async (instance) => {
      const send = (entity: Entity) => entity.send(eventOf(task, instance.version), { key });
      const outcome = await this.#call(instance, id, task.note, send);
      const { code, definite, details } = outcome.error ?? {};
      if (code && code !== 'KEY_REUSED') return outcome;
      const isRefused = definite === false && details?.outcome?.taken === true;
      world.check('a key with another event is refused', !isRefused && `${key} of ${id} gets ${code ?? 'an answer'}`);
      return outcome;
    };
  }

  /** A refused event leaves its key unused, so each further call is a new request, with another event. */
  sendForbidden(id: string, key: string | undefined): Attempt {
    return async (instance) => {
      const note = this.name('refusal');
      const write: Write = { open: 0 };
      this.refusals.push({ to: id, note, write });
      const send = async (entity: Entity) => {
        const answer = await entity.send({ type: 'FORBIDDEN', note }, { by: callerFor(note), key });
        this.#checkOutcome(`${note} of ${id}`, answer.outcome, { taken: false, guards: ['isStranger'] });
        return answer;
      };
      const outcome = await this.#request(instance, id, note, send, write);
      if (!outcome.error) write.acknowledgedAt = this.fleet.app.oracle.begin(id).at;
      return outcome;
    };
  }

  /** Sends an event whose condition always holds, or only for an even number of notes. */
  sendIf(id: string, isPicky: boolean): Attempt {
    const { world, app } = this.fleet;
    return (instance) => {
      const task = { note: this.name() };
      const write: Write = { open: 0, order: { caller: instance, at: app.oracle.begin(id).at } };
      app.oracle.expectTask(id, task, write);
      this.#conditional.add(task.note);
      let judged: readonly string[] = [];
      const holds = ({ context }: EntitySnapshot) => {
        judged = context.notes;
        return !isPicky || judged.length % 2 === 0;
      };
      const send = async (entity: Entity) => {
        const answer = await entity.send(eventOf(task, instance.version), { by: callerFor(task.note), if: holds });
        const { taken } = answer.outcome;
        const expected = isPicky && judged.length % 2 ? { taken: false, guards: ['(if)'] } : { taken: true };
        this.#checkOutcome(`${task.note} of ${id}`, answer.outcome, expected);
        if (!taken) write.open--;
        const isOther = `${answer.context.notes}` !== `${judged.concat(taken ? task.note : [])}`;
        world.check('a condition sees the snapshot that its step replaces', isOther && `${task.note} of ${id} did not`);
        return answer;
      };
      return this.#request(instance, id, task.note, send, write);
    };
  }

  async #send(entity: Entity, event: AnyEventObject, note: string, hasKey: boolean) {
    const mayBeRepeated = this.#usedKeys.has(note);
    if (hasKey) this.#usedKeys.add(note);
    const answer = await entity.send(event, { by: callerFor(note), key: hasKey ? note : undefined });
    // The instance's own retries of a first call must not be marked.
    const outcome = mayBeRepeated ? { ...answer.outcome, repeated: undefined } : answer.outcome;
    this.#checkOutcome(`${note} of ${entity.id}`, outcome, { taken: true });
    return answer;
  }

  #checkOutcome(label: string, outcome: object, expected: object): void {
    const text = JSON.stringify(outcome);
    const problem = text !== JSON.stringify(expected) && `${label} has the outcome ${text}`;
    this.fleet.world.check('send says whether its event was taken', problem);
  }

  async list(query: EntityListQuery = {}, ms = ANSWER_MS): Promise<ListedEntity[]> {
    const readAll = async ({ kinds }: Instance) => {
      const listed: ListedEntity[] = [];
      for (const kind of kinds.values()) for await (const each of kind.list(query)) listed.push(each);
      return listed;
    };
    const attempt = (instance: Instance) => this.call(instance, () => readAll(instance));
    return (await this.succeeds('a list succeeds', attempt, this.fleet.nodes, ms)) ?? [];
  }

  /** The notes of the steps whose messages are dead letters that their receivers have not taken. */
  async letters(): Promise<string[]> {
    const readAll = async ({ kinds }: Instance) => {
      const notes: string[] = [];
      for (const kind of kinds.values())
        for await (const { event, code } of kind.keptMessages.list())
          if (code === 'EVENT_NOT_TAKEN') notes.push(event.note);
      return notes;
    };
    const attempt = (instance: Instance) => this.call(instance, () => readAll(instance));
    return (await this.succeeds('a list succeeds', attempt, this.fleet.plan.nodes)) ?? [];
  }

  /** Judges a snapshot that an instance got. */
  judge(
    { node, version, isHost }: Instance,
    before: Knowledge,
    snapshot: EntitySnapshot | undefined,
    isRead = true,
  ): void {
    const { world, app } = this.fleet;
    const { id } = before;
    const journal = snapshot?.context as Journal | undefined;
    app.oracle.answered(before, journal, isRead && !isHost);
    if (snapshot?.status === 'parked') this.#checkParked(id, snapshot.error);
    else if (journal && version > 1)
      world.check(
        'a new version sees migrated entities',
        journal.version !== version && `${node} sees ${id} in version ${journal.version}`,
      );
  }

  async #request(
    instance: Instance,
    id: string,
    what: string,
    work: (entity: Entity) => Promise<EntitySnapshot | undefined>,
    write?: Write,
  ): Promise<Outcome> {
    const before = this.fleet.app.oracle.begin(id);
    const outcome = await this.#call<EntitySnapshot>(instance, id, what, work, write);
    if (!outcome.error || outcome.error.code === 'ENTITY_NOT_FOUND')
      this.judge(instance, before, outcome.value, what === 'read');
    return outcome;
  }

  async #call<T>(
    instance: Instance,
    id: string,
    what: string,
    work: (entity: Entity) => Promise<T | undefined>,
    write: Write = { open: 0 },
  ): Promise<Outcome<T>> {
    const { world, plan, app } = this.fleet;
    const label = `${what} of ${id} at ${instance.node}`;
    write.open++;
    const outcome = await this.call(instance, () => {
      world.note(`${label} begins`);
      const limitMs = (plan.options.timeoutMs ?? 15_000) + 1_000;
      const timer = instance.process.clock.setTimer(
        () => world.fail('a request ends within its timeout', label),
        limitMs,
      );
      return work(this.fleet.entity(instance, id)).finally(timer.cancel);
    });
    const { code = 'ok', message = '', definite } = outcome.error ?? {};
    const text = `${label}: ${definite ? 'definite ' : ''}${code} ${message}`;
    world.note(text);
    world.count(`answer: ${code}`);
    if (!outcome.error) return outcome;
    const isRefusedChange = message.includes('CONTEXT_MUTATED') && app.oracle.changesInPlace(what);
    const hasThrown = code === 'EVENT_REFUSED' && (app.oracle.thrown.has(what) || isRefusedChange);
    if (definite || hasThrown) write.open--;
    const hasReason =
      TEMPORARY.includes(code) ||
      hasThrown ||
      (code === 'EVENT_REFUSED' && message.includes('its reason was lost')) ||
      code === 'ENTITY_NOT_FOUND' ||
      (code === 'ENTITY_TOO_NEW' && this.#conditional.has(what) && instance.version === 1) ||
      (code === 'KEY_REUSED' && what.startsWith('reuse')) ||
      (['ENTITY_EXISTS', 'ENTITY_DONE'].includes(code) && isTransient(id));
    if (code === 'ENTITY_PARKED' || code === 'ENTITY_UNREADABLE') this.#checkParked(id, message);
    else world.check('an error has a reason', !hasReason && text);
    return outcome;
  }

  #checkParked(id: string, reason: string | undefined): void {
    this.fleet.world.check('no innocent entity is parked', !this.mayBeParked(id) && `${id}: ${reason}`);
  }
}
