import { withTlsOptions } from '@synod/cluster/client/access';
import type { ClusterLocation } from '@synod/cluster/client/connect';
import { DEFAULT_DATA } from '@synod/cluster/launcher/defaults';
import { collectRepeated, parseDirectory, wholeNumber } from '@synod/terminal/options';
import { type Command, InvalidArgumentError } from 'commander';

export interface KeyOptions extends ClusterLocation {
  readonly timeout: number;
  readonly ifRevision?: number;
  readonly maxStale?: number;
}

export const withStoreOptions = (command: Command): Command =>
  withTlsOptions(command.option('--json', 'print JSON').optionsGroup('Connection:'))
    .option('--data <directory>', 'data directory of the running cluster', parseDirectory, DEFAULT_DATA.kv)
    .option('--endpoint <url>', "URL of a node's API, instead of a data directory; repeatable", collectRepeated)
    .option('--timeout <milliseconds>', 'how long to retry, or to wait for data', wholeNumber(1, 3_600_000), 10_000)
    .optionsGroup('Options:');

export const parseLeaseId = wholeNumber(1, Number.MAX_SAFE_INTEGER);

const UNITS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/**
 * Parses a length of time as milliseconds, for commander.
 * It needs a unit: etcd counts in seconds, and the API in milliseconds.
 */
export function parseDuration(text: string): number {
  const [, number, unit] = /^(\d{1,9}(?:\.\d+)?)(ms|[smhd])$/.exec(text) ?? [];
  if (unit) return Math.round(Number(number) * UNITS[unit as keyof typeof UNITS]);
  throw new InvalidArgumentError('Expected a time with its unit, such as 500ms, 30s, 5m, 2h or 7d.');
}

export const withStaleness = (command: Command): Command =>
  command.option(
    '--max-stale <time>',
    'allow an answer that lacks the writes of this last time, such as 1s',
    parseDuration,
  );

export const stalenessOf = ({ maxStale }: KeyOptions) => (maxStale === undefined ? {} : { maxStaleMs: maxStale });
