// The conditional requests of RFC 9110, section 13. An entity's tag is its revision.

import { SynodError } from '@synod/protocol';
import { HttpRefusal } from './problems.ts';

const TAGS = /^(?:\*|(?:[\s,]*(?:W\/)?"[^"\s]*")+[\s,]*)$/;

export const entityTagOf = (revision: number): string => `"${revision}"`;

const CHANGED = new SynodError('ENTITY_CHANGED', 'A precondition has failed.');

function tagsIn(headers: Headers, name: string): readonly string[] | undefined {
  const value = headers.get(name);
  if (value === null) return undefined;
  if (TAGS.test(value)) return value.match(/(?:W\/)?"[^"]*"/g) ?? ['*'];
  throw new HttpRefusal(400, 'ENTITY_INVALID', `The header ${name} must be * or a quoted revision, such as "17".`);
}

/** The preconditions of one request. The revision of a missing entity is undefined. */
export class Preconditions {
  readonly #required: readonly string[] | undefined;
  readonly #excluded: readonly string[] | undefined;

  constructor({ headers, method }: Request) {
    this.#required = tagsIn(headers, 'If-Match');
    // This header compares weakly.
    this.#excluded = tagsIn(headers, 'If-None-Match')?.map((tag) => tag.replace(/^W\//, ''));
    if (method !== 'GET' && method !== 'HEAD' && !this.#required && headers.has('if-unmodified-since'))
      throw new HttpRefusal(400, 'ENTITY_INVALID', 'Entities have no date of modification; use If-Match.');
  }

  get isPresent(): boolean {
    return (this.#required ?? this.#excluded) !== undefined;
  }

  /** Whether another revision could give another result. */
  get namesRevisions(): boolean {
    return [this.#required, this.#excluded].some((tags) => tags && tags[0] !== '*');
  }

  /** Whether `If-None-Match` fails. A read then gets 304. @throws SynodError if `If-Match` fails. */
  excludes(revision: number | undefined): boolean {
    const matches = (tag: string) => revision !== undefined && (tag === '*' || tag === entityTagOf(revision));
    if (this.#required && !this.#required.some(matches)) throw CHANGED;
    return this.#excluded?.some(matches) ?? false;
  }

  /** @throws SynodError if a write must not happen at this revision. */
  check(revision: number | undefined): void {
    if (this.excludes(revision)) throw CHANGED;
  }
}
