import type { Chart } from '@synod/statechart/internal';
import * as v from 'valibot';

/** The code of the notes that carry an `InDoubtReport`. */
export const IN_DOUBT_NOTE = 'TRANSACTIONS_IN_DOUBT';

/** The coordinator or one resource of an unfinished transaction. */
export interface PartInDoubt {
  readonly id: string;
  readonly protocol: string;
  /** Unset for the coordinator. */
  readonly resource?: string | undefined;
  /** An index into the report's `charts`, or -1 if no chart runs. */
  readonly chart: number;
  /** A dotted path, such as `prepared.blocked`. */
  readonly state: string;
  readonly decision?: string | undefined;
  readonly blocked: boolean;
  /** Whether the resource's last call failed. */
  readonly failing: boolean;
  readonly waitingFor: readonly string[];
  /** In milliseconds since 1970. */
  readonly since: number;
}

/** A node's transactions in doubt. Each report replaces the previous one, so a reader may miss some. */
export interface InDoubtReport {
  /** The node's time of day, in milliseconds since 1970. */
  readonly now: number;
  readonly parts: readonly PartInDoubt[];
  /** The number of further, younger parts. */
  readonly omitted: number;
  readonly charts: readonly Chart[];
}

const text = v.string();

/** Checks a report, except for the structure of its charts. */
export const inDoubtReportSchema: v.GenericSchema = v.object({
  now: v.number(),
  parts: v.array(
    v.object({
      id: text,
      protocol: text,
      resource: v.optional(text),
      chart: v.number(),
      state: text,
      decision: v.optional(text),
      blocked: v.boolean(),
      failing: v.boolean(),
      waitingFor: v.array(text),
      since: v.number(),
    }),
  ),
  omitted: v.number(),
  charts: v.array(v.unknown()),
});
