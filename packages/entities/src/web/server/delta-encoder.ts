import * as v from 'valibot';
import { positionsSchema } from '../../progress/cursor.ts';
import {
  changesNothing,
  changesSince,
  type ProgressLog,
  type ProgressPosition,
  positionOf,
} from '../../progress/logs.ts';
import { fingerprint } from '../../values/ids.ts';
import type { DeltaMessage } from '../deltas.ts';
import { MAX_STREAM_IDS } from '../wire.ts';
import { createJsonPatch } from './json-patch.ts';
import { invalidField } from './problems.ts';

/** An entity without progress gets whole views until one has this many characters. */
const LARGE_VIEW = 512;

/** The most characters of the views that one stream remembers. */
const MAX_REMEMBERED = 1_000_000;

/** The data of one entity that the reader has received. */
interface Slot {
  readonly print: string;
  /** Empty if the stream has had no room for it. */
  readonly json: string;
  readonly positions: readonly ProgressPosition[];
  readonly texts: readonly string[];
}

/** Checks the field `deltas` of the request for a stream. */
export function readDeltas(deltas: unknown): readonly ProgressPosition[] | undefined {
  if (deltas === undefined || (v.is(positionsSchema, deltas) && deltas.length <= MAX_STREAM_IDS)) return deltas;
  throw invalidField('deltas', `List at most ${MAX_STREAM_IDS} positions of progress.`);
}

/** A reader that comes from another instance may be ahead of this one. */
function positionAfter(known: readonly ProgressPosition[], log: ProgressLog): ProgressPosition {
  const old = known.find(([attempt]) => attempt === log.attempt);
  const next = positionOf(log);
  if (!old) return next;
  return [log.attempt, Math.max(old[1], next[1]), Math.max(old[2], next[2]), Math.max(old[3], next[3]), next[4]];
}

/** Leaves out of a stream's messages what its reader already has. */
export class DeltaEncoder {
  /** The progress that the reader has from an earlier stream. */
  readonly #resumed: readonly ProgressPosition[];
  readonly #slots = new Map<string, Slot>();
  readonly #numbers = new Map<string, number>();
  #remembered = 0;

  constructor(resumed: readonly ProgressPosition[]) {
    this.#resumed = resumed;
  }

  /** Whether an entity gets deltas instead of whole views. `json` has its `ViewedEntity`. */
  takes(id: string, json: string, logs: readonly ProgressLog[]): boolean {
    return logs.length > 0 || json.length >= LARGE_VIEW || this.#slots.has(id);
  }

  /** Returns undefined if the reader has everything. */
  encode(id: string, json: string, logs: readonly ProgressLog[]): DeltaMessage | undefined {
    const old = this.#slots.get(id);
    const known = old?.positions ?? this.#resumed;
    const print = json === old?.json ? old.print : fingerprint(json);
    const number = this.#numbers.get(id) ?? this.#numbers.size;
    const positions = logs.map((log) => positionAfter(known, log));
    this.#numbers.set(id, number);
    this.#remember(id, { print, json, positions, texts: logs.map(({ text }) => text) });

    const progress = changesSince(known, logs);
    if (!old) return { slot: number, id, patch: { is: JSON.parse(json) }, progress };
    const hasView = print !== old.print;
    const hasProgress = !changesNothing(known, progress);
    if (!hasView && !hasProgress) return undefined;
    const patch = hasView && createJsonPatch(JSON.parse(old.json || 'null'), JSON.parse(json), old.texts);
    return { slot: number, ...(patch && { patch }), ...(hasProgress && { progress }) };
  }

  /** Makes the entity's next message complete. */
  forget(id: string): void {
    this.#remembered -= this.#slots.get(id)?.json.length ?? 0;
    this.#slots.delete(id);
  }

  #remember(id: string, slot: Slot): void {
    this.forget(id);
    const json = this.#remembered + slot.json.length <= MAX_REMEMBERED ? slot.json : '';
    this.#remembered += json.length;
    this.#slots.set(id, { ...slot, json });
  }
}
