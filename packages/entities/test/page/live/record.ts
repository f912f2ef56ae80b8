import { expect } from 'vitest';

// The oracle. It imports nothing of the product.

/** reference/entities-http.md promises this for a live view of an active entity. */
export const CURRENT_MS = 40_000;

/** A missing or finished entity has no owner that reports its changes, so its view may be older. */
const DORMANT_MS = 60_000;

/** The owner of an entity that all users may see. */
export const EVERYONE = 'everyone';

/** Each write appends its own mark. A re-created entity inherits the marks, so they only grow. */
export interface Note {
  readonly owner: string;
  readonly marks: readonly string[];
  readonly isDone?: boolean;
}

export interface Shown {
  readonly snapshot: Note | undefined;
  readonly connection: string;
}

/** The expected state of one entity, derived from the answers to its writes. */
export class EntityRecord {
  readonly name: string;
  /** Undefined while the entity is deleted. */
  owner: string | undefined;
  readonly #acknowledged = new Map<string, number>();
  readonly #refused = new Set<string>();
  /** For each acknowledged write with `ifRevision`, the number of marks that its page had seen. */
  readonly #positions = new Map<string, number>();
  readonly #deletions: { readonly marks: number; readonly at: number }[] = [];
  /** For each user, since when the entity has certainly been visible. */
  readonly #visibleSince = new Map<string, number>();
  readonly #users: readonly string[];

  constructor(name: string, users: readonly string[]) {
    this.name = name;
    this.#users = users;
  }

  acknowledge(mark: string, position?: number): void {
    this.#acknowledged.set(mark, Date.now());
    if (position !== undefined) this.#positions.set(mark, position);
  }

  refuse(mark: string): void {
    this.#refused.add(mark);
  }

  /** Call it before a request that may give the entity to `owner`, or delete it. */
  beginChange(owner: string | undefined): void {
    for (const user of this.#users) if (owner !== EVERYONE && owner !== user) this.#visibleSince.delete(user);
  }

  endChange(owner: string): void {
    this.owner = owner;
    for (const user of this.#users)
      if (this.isVisibleTo(user) && !this.#visibleSince.has(user)) this.#visibleSince.set(user, Date.now());
  }

  endDeletion(marks: number): void {
    this.owner = undefined;
    this.#deletions.push({ marks, at: Date.now() });
  }

  isVisibleTo(user: string): boolean {
    return this.owner === EVERYONE || this.owner === user;
  }

  /** Whether no refusal that is on its way to the user can be true. */
  hasLongBeenVisibleTo(user: string): boolean {
    return (this.#visibleSince.get(user) ?? Number.POSITIVE_INFINITY) < Date.now() - DORMANT_MS;
  }

  /** Says what is wrong with the state that a page shows now. */
  faultOf({ snapshot, connection }: Shown, user: string): string | undefined {
    if (snapshot && snapshot.owner !== user && snapshot.owner !== EVERYONE) return 'is shown to the wrong user';
    if (connection !== 'live') return undefined;
    if (!snapshot) return this.hasLongBeenVisibleTo(user) ? 'is live without its view' : undefined;
    const due = Date.now() - (snapshot.isDone ? DORMANT_MS : CURRENT_MS);
    const marks = new Set(snapshot.marks);
    for (const [mark, at] of this.#acknowledged)
      if (at < due && !marks.has(mark)) return `is live without the write ${mark}, acknowledged at ${at}`;
    const deletion = this.#deletions.find((each) => each.at < due && each.marks >= marks.size);
    return deletion && `is live after its deletion at ${deletion.at}`;
  }

  checkStored({ owner, marks }: Note): void {
    const found = {
      owner,
      repeated: marks.filter((mark, at) => marks.indexOf(mark) !== at),
      lost: [...this.#acknowledged.keys()].filter((mark) => !marks.includes(mark)),
      refusedButApplied: marks.filter((mark) => this.#refused.has(mark)),
      appliedAfterChange: [...this.#positions].filter(([mark, at]) => marks[at] !== mark),
    };
    const none = { repeated: [], lost: [], refusedButApplied: [], appliedAfterChange: [] };
    expect(found, this.name).toEqual({ owner: this.owner, ...none });
  }
}
