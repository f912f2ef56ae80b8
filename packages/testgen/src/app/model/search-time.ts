/** How time passes in the runs of a check. The stages of a default check adapt it to code that reads the clock. */
export class SearchTime {
  readonly #given: readonly number[] | undefined;
  #waits: readonly number[] | undefined;
  #pinsReadings = false;

  constructor(given: readonly number[] | undefined) {
    this.#given = this.#waits = given;
  }

  /** The pauses to try: those of the options, or those that the check has found. */
  get waits(): readonly number[] | undefined {
    return this.#waits;
  }

  /** Whether a step that reads the clock happens at exactly the time that it has read, and not at any later one. */
  get pinsReadings(): boolean {
    return this.#pinsReadings;
  }

  addWaits(waits: readonly number[]): void {
    this.#waits = [...new Set([...(this.#waits ?? []), ...waits])].sort((a, b) => a - b);
  }

  resetWaits(): void {
    this.#waits = this.#given;
  }

  pinReadings(): void {
    this.#pinsReadings = true;
  }
}
