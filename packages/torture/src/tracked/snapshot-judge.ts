import { type ChangeIndex, describeChange, type TrackedChange } from './change-index.ts';
import { formatSeconds, type TrackedSnapshot } from './records.ts';

/** A time span in which a key certainly existed. */
interface Presence {
  readonly key: string;
  readonly from: number;
  readonly to: number;
}

type Shown = ReadonlyMap<string, TrackedChange>;

const covers = ({ prefix, after = '', next }: TrackedSnapshot, key: string): boolean =>
  key.startsWith(prefix) && key > after && (next === undefined || key <= next);

/** Checks that a page or backup shows a state that can have existed between its request and its response. */
export class SnapshotJudge {
  readonly #index: ChangeIndex;
  /** Sorted by `from`. */
  readonly #presences: Presence[] = [];
  /** Maps each put to the later change of its key that is known to have taken effect soonest. */
  readonly #successors = new Map<TrackedChange, TrackedChange>();

  constructor(index: ChangeIndex) {
    this.#index = index;
    for (const [key, changes] of index.byKey) {
      const puts = [...changes.values()].filter(({ value }) => value !== null);
      const from = puts.reduce((first, { latest }) => Math.min(first, latest), Infinity);
      if (from < index.deletableFrom(key)) this.#presences.push({ key, from, to: index.deletableFrom(key) });
      const ordered = puts.filter(({ revision }) => revision !== undefined);
      let successor = changes.get(null);
      for (const put of ordered.sort((a, b) => Number(b.revision) - Number(a.revision))) {
        if (successor) this.#successors.set(put, successor);
        if (!successor || put.latest < successor.latest) successor = put;
      }
    }
    this.#presences.sort((a, b) => a.from - b.from);
  }

  /** Call this only after the change index has accepted all entries of the snapshot. */
  problem(snapshot: TrackedSnapshot): string | undefined {
    const shown = new Map<string, TrackedChange>();
    let previous = '';
    for (const [key, value] of snapshot.entries) {
      if (!covers(snapshot, key)) return `has ${key}, which is outside its range`;
      if (snapshot.by === 'list' && key <= previous) return `has ${key} after ${previous}`;
      shown.set(key, this.#index.find(key, value) as TrackedChange);
      previous = key;
    }
    return this.#transactionProblem(snapshot, shown) ?? this.#momentProblem(snapshot, shown);
  }

  #transactionProblem(snapshot: TrackedSnapshot, shown: Shown): string | undefined {
    const isLacking = ({ key, revision, earliest }: TrackedChange) => {
      const found = shown.get(key);
      if (!found) return covers(snapshot, key) && this.#index.deletableFrom(key) > snapshot.returnedAt;
      return revision === undefined ? found.latest < earliest : Number(found.revision) < revision;
    };
    for (const put of shown.values()) {
      const lacking = put.siblings.find(isLacking);
      if (lacking) return `shows part of a transaction: ${describeChange(put)} without ${describeChange(lacking)}`;
    }
    return undefined;
  }

  /** Finds the first moment that the present and absent keys allow, and checks that no entry was outdated by then. */
  #momentProblem(snapshot: TrackedSnapshot, shown: Shown): string | undefined {
    let moment = snapshot.invokedAt;
    let reason = 'it was requested later';
    for (const put of shown.values())
      if (put.earliest > moment)
        [moment, reason] = [put.earliest, `it has ${describeChange(put)}, requested at ${formatSeconds(put.earliest)}`];
    for (const { key, from, to } of this.#presences) {
      if (from >= moment) break;
      if (to <= moment || shown.has(key) || !covers(snapshot, key)) continue;
      if (to > snapshot.returnedAt) {
        const rule = this.#index.find(key, null)?.forbiddenBecause ?? 'no client had deleted it';
        return `lacks ${key}, which existed by ${formatSeconds(from)}, although ${reason}, and ${rule}`;
      }
      [moment, reason] = [to, `it lacks ${key}, which existed from ${formatSeconds(from)} to ${formatSeconds(to)}`];
    }
    for (const put of shown.values()) {
      const successor = this.#successors.get(put);
      if (successor && successor.latest < moment)
        return `lacks ${describeChange(successor)}, done by ${formatSeconds(successor.latest)}, although ${reason}`;
    }
    return undefined;
  }
}
