// Released names of `synod/replicated/replica` that are not public. They keep working for existing programs.

export {
  /** @deprecated Use `CommandOptions` of `synod/replicated`. */
  type CommandOptions,
  /** @deprecated Internal. */
  RaftGroupClient,
  /** @deprecated Internal. */
  RaftGroupClient as Client,
  /** @deprecated Use `RequestOptions` of `synod/replicated`. */
  type RequestOptions,
} from './client.ts';
export {
  /** @deprecated Internal. */
  createErrors,
  /** @deprecated Internal. */
  type RequestErrors,
} from './errors.ts';
export type {
  /** @deprecated Use `MemberChange` of `synod/replicated`. */
  MemberChange,
  /** @deprecated Use `Members` of `synod/replicated`. */
  Members,
} from './members.ts';
export {
  /** @deprecated Use `LeaderState` of `synod/replicated`. */
  type LeaderState,
  /** @deprecated Internal. */
  Replica,
  /** @deprecated Internal. */
  type ReplicaOptions,
  /** @deprecated Internal. */
  startReplica,
} from './replica.ts';
export {
  /** @deprecated Internal. */
  askRequestHandler,
  /** @deprecated Internal. */
  askRequestHandler as askDesk,
  /** @deprecated Internal. */
  requestHandlerProtocol,
  /** @deprecated Internal. */
  startRequestHandler,
  /** @deprecated Internal. */
  startRequestHandler as openDesk,
} from './request-handler.ts';
export type {
  /** @deprecated Use `KvSession` of `synod/kv`. */
  Session,
} from './requests.ts';
export {
  /** @deprecated Internal. */
  type BatchSchedulers,
  /** @deprecated Internal. */
  type BatchSchedulers as Pace,
  /** @deprecated Internal. */
  createBatchSchedulers,
  /** @deprecated Internal. */
  createBatchSchedulers as createPace,
} from './rounds.ts';
export type {
  /** @deprecated Use `ReplicaStatus` of `synod/replicated`. */
  ReplicaStatus,
} from './status.ts';
