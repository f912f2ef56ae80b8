import { createEntityClient, createEntityList } from '../../../src/web/client/index.ts';
import type { EntityClientError, LiveEntities, LiveList } from '../../../src/web/client/types.ts';
import type { Balancer } from './balancer.ts';
import type { EntityRecord, Note, Shown } from './record.ts';
import { type Api, KINDS, type Kind } from './servers.ts';
import type { World } from './world.ts';

export interface Subject {
  readonly kind: Kind;
  readonly id: string;
  readonly record: EntityRecord;
}

interface PageOptions {
  readonly user: string;
  readonly route: string;
  readonly tokenMs: number;
}

/** A page of one user, whose `headers` function renews a token once it has expired. */
export class Page {
  /** The broken promises that the page has seen. */
  readonly faults: string[] = [];
  pending = 0;
  readonly #world: World;
  readonly #name: string;
  readonly #user: string;
  readonly #subjects: readonly Subject[];
  readonly #clients: Record<Kind, LiveEntities<Api['~types']>>;
  readonly #watched = new Map<Subject, () => void>();
  readonly #lists = new Map<Kind, { list: LiveList<Api['~types']>; stop(): void }>();
  #writes = 0;

  constructor(world: World, balancer: Balancer, subjects: readonly Subject[], { user, route, tokenMs }: PageOptions) {
    this.#world = world;
    this.#name = `${user}/${route}/${tokenMs}`;
    this.#user = user;
    this.#subjects = subjects;
    let expiry = 0;
    const options = {
      timeoutMs: 60_000,
      fetch: (url: string, init: RequestInit) => balancer.fetch(this, url, init),
      headers: () => {
        if (Date.now() >= expiry) expiry = Date.now() + tokenMs;
        return { authorization: `${user} ${expiry}` };
      },
    };
    const clientOf = (kind: Kind) => createEntityClient<Api>(`http://localhost/${route}/${kind}`, options);
    this.#clients = { notes: clientOf('notes'), memos: clientOf('memos') };
  }

  toggleEntity(subject = this.#world.pick(this.#subjects)): void {
    const stop = this.#watched.get(subject);
    this.#watched.delete(subject);
    if (stop) return stop();
    let hadView = false;
    const listener = ({ snapshot, error }: Shown & { error: EntityClientError | undefined }) => {
      if (hadView && !snapshot && subject.record.hasLongBeenVisibleTo(this.#user))
        this.#report(subject, `has lost its view, with the error ${error?.code}`);
      hadView = snapshot !== undefined;
    };
    this.#watched.set(subject, this.#handleOf(subject).subscribe(listener));
  }

  toggleList(kind = this.#world.pick(KINDS)): void {
    const open = this.#lists.get(kind);
    this.#lists.delete(kind);
    if (open) return open.stop();
    const list = createEntityList(this.#clients[kind], 'mine');
    let hadItems = false;
    const stop = list.subscribe(({ items, error }) => {
      if (hadItems && !items) this.faults.push(`${this.#name} has lost its list of ${kind}: ${error?.code}`);
      hadItems = items !== undefined;
    });
    this.#lists.set(kind, { list, stop });
  }

  async write(): Promise<void> {
    const subject = this.#world.pick(this.#watched.size > 0 ? [...this.#watched.keys()] : this.#subjects);
    const entity = this.#handleOf(subject);
    const mark = `${this.#name}#${++this.#writes}`;
    const seen = this.#world.random() < 0.3 ? entity.getState() : undefined;
    this.pending++;
    try {
      await entity.send({ type: 'ADD', mark }, seen?.snapshot && { ifRevision: seen.revision });
      subject.record.acknowledge(mark, seen?.snapshot?.marks.length);
      this.#world.cover(seen?.snapshot ? 'write with ifRevision' : 'write');
    } catch (error) {
      const { definite, code } = error as EntityClientError;
      if (definite) subject.record.refuse(mark);
      this.#world.cover(code === 'ENTITY_CHANGED' ? 'outdated ifRevision' : `${definite ? '' : 'in'}definite failure`);
    }
    this.pending--;
  }

  /** Compares all that the page shows with the records. */
  check(): void {
    for (const [subject, shown] of this.#shown()) {
      const fault = subject.record.faultOf(shown, this.#user);
      if (fault) this.#report(subject, fault);
      if (shown.snapshot) this.#world.cover(`${shown.connection} view`);
    }
  }

  /** Names all that is not live, or differs from the stored entities. */
  differencesFrom(stored: ReadonlyMap<Subject, Note>): string[] {
    const differences: string[] = [];
    const compare = (what: string, actual: unknown, expected: unknown) => {
      const is = JSON.stringify(actual);
      const should = JSON.stringify(expected);
      if (is !== should) differences.push(`${this.#name}: ${what} is ${is}, and should be ${should}`);
    };
    for (const [subject, { connection, snapshot }] of this.#shown()) {
      const marks = subject.record.isVisibleTo(this.#user) ? stored.get(subject)?.marks : undefined;
      compare(subject.record.name, [connection, snapshot?.marks], ['live', marks]);
    }
    for (const [kind, { list }] of this.#lists) {
      const { connection, items } = list.getState();
      const own = this.#subjects.filter((each) => each.kind === kind && each.record.owner === this.#user);
      compare(`the list of ${kind}`, [connection, items?.map(({ id }) => id)], ['live', own.map(({ id }) => id)]);
      if (own.length > 0) this.#world.cover('list with members');
    }
    return differences;
  }

  close(): void {
    for (const subject of [...this.#watched.keys()]) this.toggleEntity(subject);
    for (const kind of [...this.#lists.keys()]) this.toggleList(kind);
  }

  *#shown(): Generator<[Subject, Shown]> {
    for (const subject of this.#subjects) {
      if (this.#watched.has(subject)) yield [subject, this.#handleOf(subject).getState()];
      const { items } = this.#lists.get(subject.kind)?.list.getState() ?? {};
      const item = items?.find(({ id }) => id === subject.id);
      if (item) yield [subject, item];
    }
  }

  #handleOf({ kind, id }: Subject) {
    return this.#clients[kind].get(id);
  }

  #report({ record }: Subject, fault: string): void {
    this.faults.push(`At ${Date.now()}, ${record.name} on ${this.#name} ${fault}`);
  }
}
