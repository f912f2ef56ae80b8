import type { ProgressChange } from '../progress/logs.ts';

// The messages that build on earlier ones of the same stream. A reader asks for them with `deltas` in its request.

/** Gives a JSON value from an earlier one. 0 keeps the earlier one. */
export type JsonPatch =
  | 0
  | { readonly is: unknown }
  /** Continues the first `keep` characters of the earlier text, or of the progress with the index `from`. */
  | { readonly keep: number; readonly from?: number; readonly append: string }
  /** A number stands for so many unchanged items. */
  | { readonly items: readonly (JsonPatch | number)[] }
  | { readonly fields: Readonly<Record<string, JsonPatch>> };

export interface DeltaMessage {
  /** Stands for an id among the messages of one kind. */
  readonly slot: number;
  /** Begins the slot anew. The progress of this message builds on the request's `deltas`. */
  readonly id?: string;
  /** Gives the `ViewedEntity`. It refers to the progress before this message. */
  readonly patch?: JsonPatch;
  readonly progress?: readonly ProgressChange[];
}
