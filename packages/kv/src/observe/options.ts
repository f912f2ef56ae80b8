import type { Clock, System, Transport } from '@synod/runtime';
import type { TransportStats } from '@synod/runtime/internal';
import type { KvLog } from './log.ts';

/** Optional data sources for observing a node, in addition to its status. */
export interface KvObserveOptions {
  /** The node's system, for disk latencies and for spans that cross nodes. */
  readonly system?: Pick<System, 'instruments'>;
  /** The system's transport, for the metrics of peers. */
  readonly transport?: Transport & { stats?(): TransportStats };
  /** The system's clock, if it was given one. */
  readonly clock?: Clock;
  /** The data directory, for its free space. */
  readonly directory?: string;
  /** Logs changes of leaders, members, disk and quota. */
  readonly log?: KvLog;
  /** The program's version. `synod kv doctor` compares those of all nodes. */
  readonly version?: string;
  /** The contents of the PEM files in use, for the times at which they expire. */
  readonly certificates?: () => readonly (string | Buffer | undefined)[];
}
