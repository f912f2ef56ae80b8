import type { Subject } from './page.ts';
import type { Note } from './record.ts';
import type { Notes, Servers } from './servers.ts';
import type { World } from './world.ts';

/** Changes entities on the servers, past the pages. It repeats each request until that succeeds. */
export class Operator {
  /** The entities with an unfinished change. */
  readonly busy = new Set<Subject>();
  readonly #world: World;
  readonly #servers: Servers;
  #count = 0;

  constructor(world: World, servers: Servers) {
    this.#world = world;
    this.#servers = servers;
  }

  async create(subject: Subject, owner: string, earlier: readonly string[] = []): Promise<void> {
    const mark = `creation#${++this.#count}`;
    await this.#request(subject, (note, key) => note.create({ owner, marks: [...earlier, mark] }, { key }));
    subject.record.acknowledge(mark);
    subject.record.endChange(owner);
  }

  /** Adds a mark, and may give the entity to another owner. */
  async write(subject: Subject, owner = subject.record.owner as string): Promise<void> {
    if (this.busy.has(subject)) return;
    this.busy.add(subject);
    const { record } = subject;
    const mark = `operator#${++this.#count}`;
    record.beginChange(owner);
    await this.#request(subject, (note, key) => note.send({ type: 'ADD', mark, owner }, { key }));
    if (owner !== record.owner) this.#world.cover('change of owner');
    record.acknowledge(mark);
    record.endChange(owner);
    this.busy.delete(subject);
  }

  async recreate(subject: Subject, owner: string): Promise<void> {
    if (this.busy.has(subject)) return;
    this.busy.add(subject);
    const type = this.#world.pick(['SEAL', 'FINISH']);
    const { marks } = (await this.#request(subject, (note, key) => note.send({ type }, { key }))).context;
    await this.#world.sleep(this.#world.pick([0, 3_000]));
    subject.record.beginChange(undefined);
    await this.#request(subject, (note, key) => note.delete({ key }));
    subject.record.endDeletion(marks.length);
    await this.#world.sleep(this.#world.pick([0, 3_000, 65_000]));
    await this.create(subject, owner, marks);
    this.#world.cover('deletion and re-creation');
    this.busy.delete(subject);
  }

  async read(subject: Subject): Promise<Note> {
    return (await this.#request(subject, (note) => note.getSnapshot()))?.context as Note;
  }

  async #request<T>(
    { kind, id }: Subject,
    call: (note: ReturnType<Notes['get']>, key: string) => Promise<T>,
  ): Promise<T> {
    const key = `key#${++this.#count}`;
    while (true) {
      try {
        return await call(this.#world.pick([...this.#servers.running.values()]).kinds[kind].get(id), key);
      } catch {
        await this.#world.sleep(1_000);
      }
    }
  }
}
