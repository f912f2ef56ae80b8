import { SynodError } from '@synod/protocol';
import type { GroupFinding } from './findings.ts';

/** Ends each message that lost or restored disks can cause. */
export const RECOVERY_HINT =
  'If most disks are lost or come from backups, run "synod recover" on one node; see packages/docs/book/restore.md.';

const FORMER_CODE_HINT =
  'Start the former code, wait until status() has a leader, and call system.shutdown() before you deploy again.';

const OTHER_NODES_HINT =
  'Start the other nodes: once a majority serves, it takes their state. If they refuse too, start one with the former code, and deploy it again once the others have caught up.';

/** Why a recovered node does not serve. `what` names the data. */
export const describeRivals = (what: string, self: string, nodes: readonly string[]): string =>
  `${self} belongs to a recovered group of ${what}, and serves no requests because it has met another group that may have a leader, on ${nodes.join(', ')}. A node that was started empty before the recovery may have joined the former group. Keep one group, and let the other nodes join it empty: stop all nodes of the other groups, move their data aside, and start them as joining nodes. If you keep the group of ${self}, it goes on once each node named here has come back empty. Writes that only another group has are lost, so prefer the one that clients have used.`;

/** The errors and warnings of a replica that needs an operator. Their codes begin with `prefix`. */
export const replicaErrors = (prefix: string) => ({
  groupMismatch: (name: string, self: string, finding: GroupFinding) =>
    new SynodError(`${prefix}_GROUP_MISMATCH`, describeFinding(name, self, finding), {
      details: { name, ...finding },
    }),

  waitsForFounders: (name: string, nodes: readonly string[]) =>
    new SynodError(
      `${prefix}_NO_LEADER`,
      `"${name}" is empty here, and waits for founders that have not answered. Start ${nodes.join(', ')}, and open it there, or correct the option peers.`,
      { details: { name, nodes } },
    ),

  waitsForPeers: (name: string, nodes: readonly string[]) =>
    new SynodError(
      `${prefix}_NO_LEADER`,
      `"${name}" was recovered, and serves no requests until a majority of its members has joined. Start ${nodes.join(', ')} with join: true and empty disks. To serve alone, recover it without peers.`,
    ),

  peersMissing: (name: string, nodes: readonly string[]) =>
    new SynodError(
      `${prefix}_PEERS_MISSING`,
      `"${name}" was recovered, but still waits for ${nodes.join(', ')} to join, so it has fewer copies than intended. Start each with join: true and an empty disk, or remove it with changeMembers.`,
    ),

  peersIgnored: (name: string, voters: readonly string[]) =>
    new SynodError(
      `${prefix}_NO_LEADER`,
      `"${name}" has no leader. Its members are ${voters.join(', ')}, whatever the option peers says; start a majority of them, and remove nodes with changeMembers.`,
    ),

  versionOutdated: (name: string, node: string, version: number, required: number) =>
    new SynodError(
      'REPLICATED_CODE_OUTDATED',
      `"${name}" needs version ${required} of its state machine, but ${node} runs version ${version}. The replica keeps its data and serves no requests; start it with the newer code.`,
      { details: { name, node, version, required } },
    ),

  notAdded: (name: string, node: string) =>
    new SynodError(
      `${prefix}_NO_LEADER`,
      `${node} waits to join "${name}", but no leader has contacted it. If a member has a problem in its status, solve that. Otherwise add ${node} with changeMembers on a member. If no group exists yet, start its first nodes without join.`,
    ),

  stateDiffers: (name: string, node: string, index: number) =>
    new SynodError(
      'REPLICAS_DIFFER',
      `The commands up to index ${index} of "${name}" give ${node} another state than they gave their leader, and no leader offers that state. The replica keeps its data and serves no requests. Start the other nodes; if that does not help, start one with the former code. To accept the new result, or if apply is not deterministic, run "synod recover"; see packages/docs/reference/replication.md.`,
      { details: { name, node, index } },
    ),

  replayDiffers: (name: string, node: string, index: number, isAlone = false) =>
    new SynodError(
      'REPLICATED_REPLAY_DIFFERS',
      `${node} does not serve "${name}", because its stored commands up to index ${index} now give another state: apply or initial has changed, or apply is not deterministic. Its data is kept. ${isAlone ? FORMER_CODE_HINT : OTHER_NODES_HINT} Only if no code gives that state, copy the data and run "synod recover", which accepts the new result; see packages/docs/reference/replication.md.`,
      { details: { name, node, index } },
    ),

  entryUnapplied: (name: string, node: string, { index, error }: { readonly index: number; readonly error: string }) =>
    new SynodError(
      'REPLICATED_CODE_OUTDATED',
      `The command at index ${index} of "${name}" is committed, but the code of ${node} refuses it (${error}). The replica keeps its data and serves no requests; start it with code that treats this command as its leader did. If the leader has the same code, apply is not deterministic: see packages/docs/reference/replication.md. If Synod 0.4.0 or earlier stored the command, start it once with the state machine of that time.`,
      { details: { name, node, index } },
    ),
});

function describeFinding(name: string, self: string, { kind, nodes }: GroupFinding): string {
  const [node] = nodes;
  switch (kind) {
    case 'other group':
    case 'other data':
      return `${self} and ${node} hold different Raft groups named "${name}", and both keep their data. Stop the nodes of the wrong group, start them with join: true and empty disks, and add them to the other one. ${RECOVERY_HINT}`;
    case 'rivals':
      return describeRivals(`"${name}"`, self, nodes);
    case 'other history':
      return `${self} and ${node} hold different histories of "${name}", as after a majority has started from older copies of its disks. Keep a copy of the minority's data, which may have lost commands; then start those nodes with join: true and empty disks. ${RECOVERY_HINT}`;
    case 'lost majority':
      return `"${name}" has no majority without the former disks of ${nodes.join(', ')}; bring those disks back. ${RECOVERY_HINT}`;
    case 'not added':
      return `${node} holds "${name}", but no leader sends it to ${self}. The option peers adds no node to an existing group; add ${self} with changeMembers on a member, or start the other members. ${RECOVERY_HINT}`;
    case 'other founders':
      return `${self} and ${node} would found "${name}" with different members; correct the option peers.`;
  }
}
