// For Synod's other packages. This entry is not published.

export type { MemberChange as KvMemberChange, Members as KvMembers } from '@synod/replicated/internal/replica';
export type { KvBackup } from './backup/format.ts';
export type { KvChange } from './changes.ts';
export { createKvAdmin, type KvAdmin } from './client/admin.ts';
export type { KvClient, KvClientOptions } from './client/client.ts';
export { describeComparison, type KvComparison, laterComparison, verdictOfComparison } from './compare/comparison.ts';
export type { KvCertificates } from './http/tls.ts';
export { checkKvUsers } from './http/users.ts';
export type { KvCluster, KvMember, KvPeer } from './members.ts';
export type { KvDiagnostics } from './observe/diagnostics.ts';
export type { KvLog, KvLogEntry, KvLogOptions } from './observe/log.ts';
export { shardsOf } from './observe/shards.ts';
export type { KvQuota } from './quota.ts';
export { MAX_SHARDS } from './shards/placement.ts';
export { type KvEntry, kvStore } from './store.ts';
