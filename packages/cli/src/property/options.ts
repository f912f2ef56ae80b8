/** The options of `synod property`. */
export interface PropertyCommandOptions {
  readonly properties?: string;
  readonly adapter?: string;
  readonly clients?: number;
  readonly deadline?: number;
  readonly cases?: string;
  readonly from?: string;
  readonly setup?: string;
  readonly role?: string;
  readonly runs?: number;
  readonly length: number;
  readonly seed?: number;
  readonly path?: number;
  readonly real?: boolean;
  readonly strict?: boolean;
  readonly roundTrip: boolean;
  readonly errors: boolean;
  /** Path of the replay file. False: write none. */
  readonly save?: string | boolean;
  readonly json?: boolean;
}
