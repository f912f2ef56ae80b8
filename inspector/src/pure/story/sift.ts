import { Indexes } from './indexes.ts';
import type { Story } from './story.ts';
import { Sweep } from './sweep.ts';

/** Whether a record is wanted. */
export type Wanted = (story: Story, index: number) => boolean;

/** The indexes of a story's records that are wanted, found little by little as the story grows. */
export class Sift extends Sweep {
  readonly #wanted: Wanted;
  readonly #indexes = new Indexes();

  constructor(story: Story, wanted: Wanted) {
    super(story);
    this.#wanted = wanted;
  }

  get length(): number {
    return this.#indexes.length;
  }

  /** The index of the record at a place among those that are wanted. */
  at(place: number): number {
    return this.#indexes.at(place);
  }

  /** The first place whose record is at `index` or later; as many as there are when there is none. */
  placeOf(index: number): number {
    return this.#indexes.placeOf(index);
  }

  protected look(index: number): void {
    if (this.#wanted(this.story, index)) this.#indexes.push(index);
  }

  protected override forget(): void {
    this.#indexes.forget(this.story.first);
  }
}
