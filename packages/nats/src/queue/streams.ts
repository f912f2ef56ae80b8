import { setTimeout as pause } from 'node:timers/promises';
import {
  AckPolicy,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamManager,
  jetstreamManager,
  RetentionPolicy,
  StorageType,
} from '@nats-io/jetstream';
import {
  type NatsConnection,
  nanos,
  PermissionViolationError,
  RequestError,
  TimeoutError,
} from '@nats-io/transport-node';
import { SynodError } from '@synod/protocol';
import { printable } from '@synod/runtime/internal/wire';
import { describeError } from '@synod/statechart/internal';
import { natsError } from '../connect.ts';
import { jobSubject } from './messages.ts';

const PREFIX = 'SYNOD_JOB_';

export const jobStreamName = (job: string): string => PREFIX + job;

/** The consumer from which all workers of a job pull. */
export const CONSUMER_NAME = 'workers';

/** Replicas of a job's stream in a NATS cluster. Three survive the loss of one server. */
const REPLICAS = 3;

/**
 * A cluster that has lost a server needs some seconds for its elections.
 * Meanwhile requests fail, or time out after five seconds.
 */
const ELECTION = { patienceMs: 30_000, retryMs: 500 };

/** JetStream's error code for "system temporarily unavailable". */
const UNAVAILABLE = 10_008;

export const isClustered = (connection: NatsConnection): boolean => Boolean(connection.info?.cluster);

/** Whether the error may be caused by a leader election in a NATS cluster. */
export const isElectionError = (connection: NatsConnection, error: unknown): boolean =>
  isClustered(connection) &&
  (error instanceof TimeoutError || (error instanceof JetStreamApiError && error.code === UNAVAILABLE));

/** Waits for an election in progress. @throws SynodError `NATS_JETSTREAM` or `NATS_PERMISSION`. */
export async function openJetStream(connection: NatsConnection, signal: AbortSignal): Promise<JetStreamManager> {
  for (
    const deadline = performance.now() + ELECTION.patienceMs;
    ;
    await pause(ELECTION.retryMs, undefined, { signal })
  ) {
    try {
      return await jetstreamManager(connection);
    } catch (error) {
      if (!isElectionError(connection, error) || performance.now() > deadline) throw jetStreamFailure(error);
    }
  }
}

export function jetStreamFailure(error: unknown): SynodError {
  const denied = [error, (error as Error).cause].find((each) => each instanceof PermissionViolationError);
  if (denied) return natsError(denied, '');
  const text = `JetStream failed (${printable(describeError(error))}); run nats-server with --jetstream, and let the account keep streams in memory.`;
  return new SynodError('NATS_JETSTREAM', text);
}

/** Makes the stream of a job unless it exists. Returns the number of tasks in it. */
export async function ensureStream(
  manager: JetStreamManager,
  job: string,
  leaseMs: number,
  replicate = false,
): Promise<number> {
  const name = jobStreamName(job);
  try {
    const { num_pending: waiting, num_ack_pending: running } = await manager.consumers.info(name, CONSUMER_NAME);
    return waiting + running;
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
  // Memory storage is enough: the owner knows all pending tasks, and fills a new stream if the server loses this one.
  const subjects = [jobSubject(job, 'tasks')];
  const config = { name, subjects, retention: RetentionPolicy.Workqueue, storage: StorageType.Memory };
  try {
    await manager.streams.add({ ...config, num_replicas: replicate ? REPLICAS : 1 });
  } catch (error) {
    if (!replicate || !(error instanceof JetStreamApiError) || error.code === UNAVAILABLE) throw error;
    // Fewer than three servers are up, or the account may not have replicas.
    await manager.streams.add({ ...config, num_replicas: 1 });
  }
  await manager.consumers.add(name, {
    durable_name: CONSUMER_NAME,
    ack_policy: AckPolicy.Explicit,
    ack_wait: nanos(leaseMs),
    max_ack_pending: -1,
    max_waiting: 65_536,
  });
  return 0;
}

export async function removeStream(manager: JetStreamManager, job: string): Promise<void> {
  // If this fails, `removeOrphanedStreams` deletes the stream later.
  await manager.streams.delete(jobStreamName(job)).catch(() => {});
}

/** Removes the streams of jobs whose owners were killed. An owner that was only cut off makes its stream again. */
export async function removeOrphanedStreams(connection: NatsConnection, manager: JetStreamManager): Promise<void> {
  const check = async (job: string) => {
    const error: unknown = await connection.request(jobSubject(job, 'alive')).catch((thrown: unknown) => thrown);
    if (error instanceof RequestError && error.isNoResponders()) await removeStream(manager, job);
  };
  const names = await manager.streams
    .names(jobSubject('*', 'tasks'))
    .next()
    .catch(() => []);
  await Promise.all(names.filter((name) => name.startsWith(PREFIX)).map((name) => check(name.slice(PREFIX.length))));
}

const MISSING: readonly number[] = [JetStreamApiCodes.StreamNotFound, JetStreamApiCodes.ConsumerNotFound];

const isMissing = (error: unknown): boolean => error instanceof JetStreamApiError && MISSING.includes(error.code);
