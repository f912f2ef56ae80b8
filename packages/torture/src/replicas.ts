import type { KvChange } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { formatCompact } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { lastValueFrom, takeWhile, timeout, toArray } from 'rxjs';
import { longTimeoutClient, type OperationRecorder } from './clients.ts';

/** Timeout for the next change of a watch, in milliseconds. */
const SILENCE_MS = 20_000;

/**
 * Compares the latest writes that the nodes have applied, up to a final marker write.
 * Reads cannot show a difference, because the leader answers them. Returns the first difference.
 */
export async function compareAppliedWrites(
  apis: Readonly<Record<string, string>>,
  recorder: OperationRecorder,
): Promise<string | undefined> {
  const last = { type: 'put', key: 'last', value: 'final.1' } as const;
  const written = await recorder.record('final', 1, longTimeoutClient(Object.values(apis)), last);
  if (written?.type !== 'written') return 'After all faults had ended, a write failed';
  const nodes = await Promise.all(
    Object.entries(apis).map(async ([node, api]) => ({ node, ...(await changesOf(api, written.revision)) })),
  );
  return firstAppliedDifference(nodes);
}

/** The changes that a node has applied. */
interface Applied {
  readonly node: string;
  /** The node retains only the changes after this revision. */
  readonly after: number;
  readonly changes: readonly KvChange[];
  readonly error?: string;
}

/** The first difference between nodes, in the changes that all of them still know. */
export function firstAppliedDifference(nodes: readonly Applied[]): string | undefined {
  const silent = nodes.find(({ error }) => error !== undefined);
  if (silent) return `${silent.node} does not show what it has applied: ${silent.error}`;
  const since = Math.max(...nodes.map(({ after }) => after));
  const applied = nodes.map(({ node, changes }) => {
    const writes = changes.flatMap(({ revision, key, value }) =>
      revision > since
        ? [[revision, value === null ? `deleted ${key}` : `wrote ${key} = ${formatCompact(value)}`] as const]
        : [],
    );
    return { node, writes: new Map(writes) };
  });
  const revisions = new Set(applied.flatMap(({ writes }) => [...writes.keys()]));
  for (const revision of [...revisions].sort((a, b) => a - b)) {
    const [first, ...others] = applied.map(({ node, writes }) => ({
      node,
      write: writes.get(revision) ?? 'did nothing',
    }));
    const other = others.find(({ write }) => write !== first?.write);
    if (other) return `Revision ${revision} ${first?.write} on ${first?.node}, but ${other.write} on ${other.node}`;
  }
  return undefined;
}

async function changesOf(api: string, upTo: number, after = 0): Promise<Omit<Applied, 'node'>> {
  const changes$ = longTimeoutClient([api]).watch({ prefix: '' }, after);
  const wanted$ = changes$.pipe(
    timeout(SILENCE_MS),
    takeWhile(({ revision }) => revision < upTo, true),
    toArray(),
  );
  try {
    return { after, changes: await lastValueFrom(wanted$) };
  } catch (error) {
    const compacted = isSynodError(error, 'KV_COMPACTED') ? Number(error.details.compacted) : 0;
    if (compacted > after) return changesOf(api, upTo, compacted);
    return { after, changes: [], error: describeError(error) };
  }
}
