// Released names of `synod/nats/queue` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type QueueJob,
  /** @deprecated Internal. */
  type QueueJob as Job,
  /** @deprecated Internal. */
  runJob,
} from './job.ts';
export {
  /** @deprecated Internal. */
  type QueueWorker,
  /** @deprecated Internal. */
  type QueueWorker as Worker,
  /** @deprecated Internal. */
  serveJobs,
} from './worker.ts';
