import { SynodError } from '@synod/protocol';
import type { VectorTimestamp } from '@synod/protocol/internal/define';
import { partitionPoint } from '../model/partition-point.ts';
import { assertReiterable, type Records } from './records.ts';
import { recordSentence } from './text.ts';

/** The regular expression that ShiViz parses events with. It is the log's first line. */
export const SHIVIZ_PATTERN = '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)';

/**
 * Exports a trace as a log for ShiViz (https://bestchai.bitbucket.io/shiviz). The first line is the parsing pattern and
 * the second the empty execution delimiter. Each event then has two lines: `host {clock}` and its text.
 *
 * An event covers one tick of a node's vector clock: a step with its effects, or a send. ShiViz requires gapless times
 * from 1 and no hosts without events.
 * Partial traces and restarts leave gaps, so times are renumbered, preserving causal order.
 * @throws SynodError `EXPORT_CLOCKS` if a node's clock goes backwards.
 */
export function* shiviz(records: Records): Generator<string> {
  assertReiterable(records);
  const times = new Map<string, Times>();
  for (const { node, clock } of records) {
    const own = times.get(node) ?? new Times(node);
    times.set(node, own);
    own.add(clock[node] ?? 0);
  }
  yield `${SHIVIZ_PATTERN}\n\n`;
  const open = new Map<string, Event>();
  for (const record of records) {
    const before = open.get(record.node);
    if (before && before.clock[record.node] === record.clock[record.node]) {
      before.texts.push(recordSentence(record));
      continue;
    }
    if (before) yield lines(record.node, before, times);
    open.set(record.node, { clock: record.clock, texts: [recordSentence(record)] });
  }
  for (const [node, event] of open) yield lines(node, event, times);
}

interface Event {
  readonly clock: VectorTimestamp;
  readonly texts: string[];
}

function lines(node: string, { clock, texts }: Event, times: ReadonlyMap<string, Times>): string {
  const counted = Object.entries(clock).flatMap(([other, time]): [string, number][] => {
    const rank = times.get(other)?.rank(time) ?? 0;
    return rank > 0 ? [[hostName(other), rank]] : [];
  });
  const own: [string, number] = [hostName(node), times.get(node)?.rank(clock[node] ?? 0) ?? 0];
  const text = texts.join(' · ').replace(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ');
  return `${hostName(node)} ${JSON.stringify(Object.fromEntries([...counted, own]))}\n${text}\n`;
}

/** ShiViz host names cannot contain whitespace. */
const hostName = (node: string): string => node.replace(/[\s%]/gu, encodeURIComponent) || '%00';

/** A node's own clock values, stored compactly as consecutive ranges. */
class Times {
  readonly #node: string;
  readonly #runs: { readonly first: number; last: number; readonly rank: number }[] = [];

  constructor(node: string) {
    this.#node = node;
  }

  add(time: number): void {
    const run = this.#runs.at(-1);
    if (run && time === run.last) return;
    if (run && time < run.last)
      throw new SynodError(
        'EXPORT_CLOCKS',
        `The clock of ${this.#node} goes back from ${run.last} to ${time}: the trace contains several runs. Export each run separately, by range.`,
      );
    if (run && time === run.last + 1) run.last = time;
    else this.#runs.push({ first: time, last: time, rank: (run ? run.rank + run.last - run.first : 0) + 1 });
  }

  /** The number of the node's events at or before `time`. */
  rank(time: number): number {
    const next = partitionPoint(0, this.#runs.length, (at) => (this.#runs[at]?.first ?? 0) <= time);
    const run = this.#runs[next - 1];
    return run ? run.rank + Math.min(time, run.last) - run.first : 0;
  }
}
