// Released names of `synod/kv` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Use `LeaderState` of `synod/replicated`. */
  LeaderState as KvLeader,
  /** @deprecated Use `MemberChange` of `synod/replicated`. */
  MemberChange as KvMemberChange,
  /** @deprecated Use `Members` of `synod/replicated`. */
  Members as KvMembers,
} from '@synod/replicated/internal/replica';
export type {
  /** @deprecated Use `KvLease` of `synod/kv/client`. */
  KvLease,
  /** @deprecated Internal. */
  KvLeaseQuery,
  /** @deprecated Use `KvLeaseState` of `synod/kv/client`. */
  KvLeaseState,
  /** @deprecated Use `KvLifetime` of `synod/kv/client`. */
  KvLifetime,
  /** @deprecated Use `KvListQuery` of `synod/kv/client`. */
  KvListQuery,
  /** @deprecated Use `KvPage` of `synod/kv/client`. */
  KvPage,
  /** @deprecated Internal. */
  KvPutOptions,
  /** @deprecated Internal. */
  KvReadOptions,
  /** @deprecated Use `KvTransaction` of `synod/kv/client`. */
  KvTransaction,
  /** @deprecated Use `KvTransactionResult` of `synod/kv/client`. */
  KvTransactionResult,
} from './api.ts';
export type {
  /** @deprecated Internal. */
  KvBackup,
} from './backup/format.ts';
export type {
  /** @deprecated Use `KvChange` of `synod/kv/client`. */
  KvChange,
  /** @deprecated Use `KvFilter` of `synod/kv/client`. */
  KvFilter,
} from './changes.ts';
export {
  /** @deprecated Internal. */
  createKvAdmin,
  /** @deprecated Internal. */
  type KvAdmin,
} from './client/admin.ts';
export type {
  /** @deprecated Use `KvClient` of `synod/kv/client`. */
  KvClient,
  /** @deprecated Use `KvClientOptions` of `synod/kv/client`. */
  KvClientOptions,
  /** @deprecated Use `KvClientWrite` of `synod/kv/client`. */
  KvClientWrite,
} from './client/client.ts';
export type {
  /** @deprecated Use `KvCompare` of `synod/kv/client`. */
  KvCompare,
  /** @deprecated Use `KvListed` of `synod/kv/client`. */
  KvListed,
  /** @deprecated Use `KvOperation` of `synod/kv/client`. */
  KvOperation,
  /** @deprecated Use `KvResult` of `synod/kv/client`. */
  KvResult,
} from './commands.ts';
export {
  /** @deprecated Internal. */
  describeComparison,
  /** @deprecated Internal. */
  type KvComparison,
  /** @deprecated Internal. */
  laterComparison,
  /** @deprecated Internal. */
  verdictOfComparison,
} from './compare/comparison.ts';
export type {
  /** @deprecated Internal. */
  KvCertificates,
} from './http/tls.ts';
export {
  /** @deprecated Internal. */
  checkKvUsers,
  /** @deprecated Internal. */
  type KvUser,
} from './http/users.ts';
export {
  /** @deprecated Internal. */
  MAX_KEY_BYTES,
  /** @deprecated Internal. */
  MAX_VALUE_BYTES,
} from './limits.ts';
export type {
  /** @deprecated Internal. */
  KvCluster,
  /** @deprecated Internal. */
  KvMember,
  /** @deprecated Internal. */
  KvPeer,
} from './members.ts';
export type {
  /** @deprecated Internal. */
  KvWriteOptions,
} from './node.ts';
export type {
  /** @deprecated Internal. */
  KvDiagnostics,
} from './observe/diagnostics.ts';
export type {
  /** @deprecated Internal. */
  KvHealth,
} from './observe/health.ts';
export {
  /** @deprecated Internal. */
  KV_LOG_FORMATS,
  /** @deprecated Internal. */
  KV_LOG_LEVELS,
  /** @deprecated Internal. */
  type KvLog,
  /** @deprecated Internal. */
  type KvLogEntry,
  /** @deprecated Internal. */
  type KvLogOptions,
} from './observe/log.ts';
export type {
  /** @deprecated Internal. */
  KvObserveOptions,
} from './observe/options.ts';
export {
  /** @deprecated Internal. */
  shardsOf,
} from './observe/shards.ts';
export type {
  /** @deprecated Use `KvPosition` of `synod/kv/client`. */
  KvPosition,
} from './position.ts';
export type {
  /** @deprecated Internal. */
  KvQuota,
} from './quota.ts';
export {
  /** @deprecated Internal. */
  MAX_SHARDS,
} from './shards/placement.ts';
export type {
  /** @deprecated Internal. */
  Routes,
  /** @deprecated Internal. */
  ShardRoute,
  /** @deprecated Internal. */
  ShardStatus,
} from './shards/status.ts';
export type {
  /** @deprecated Internal. */
  ShardMove,
} from './shards/types.ts';
export {
  /** @deprecated Internal. */
  type KvCommand,
  /** @deprecated Use `KvEntry` of `synod/kv/client`. */
  type KvEntry,
  /** @deprecated Internal. */
  type KvResponse,
  /** @deprecated Internal. */
  type KvState,
  /** @deprecated Internal. */
  kvCommand,
  /** @deprecated Internal. */
  kvStore,
} from './store.ts';
