import { shardsOf } from '@synod/kv/internal';
import { countWithNoun, formatCount } from '@synod/terminal/output';
import {
  type AnsweringNode,
  type ClusterExamination,
  type DoctorFinding,
  errorFinding,
  warningFinding,
} from './finding.ts';

const SLOW_DISK_MS = 100;
const LITTLE_SPACE = { bytes: 1e9, share: 0.05 };
const LOW_QUOTA = 0.8;
const SKEW_MS = 1_000;
const DAY_MS = 86_400_000;
const EXPIRY_DAYS = 30;

/** Checks reachability, disks, certificates, quota, clocks and versions. */
export function nodeFindings({ answering, silent, isLaunched }: ClusterExamination): DoctorFinding[] {
  const revive = (node: string) =>
    isLaunched
      ? `Start it with "synod restart ${node}", or let it go on with "synod resume ${node}".`
      : 'Check its server, its process and the way to its API. If it is lost for good, replace it (operate-kv.md).';
  return [
    ...silent.map(({ node, why }) =>
      errorFinding('NODE_UNREACHABLE', [node], `${node} does not answer: ${why}.`, revive(node)),
    ),
    ...answering.flatMap((each) => [...diskFindings(each), ...certificateFindings(each)]),
    ...quotaFindings(answering),
    ...clockFindings(answering),
    ...versionFindings(answering),
  ];
}

function* diskFindings({ node, status: { disk }, diagnostics }: AnsweringNode): Iterable<DoctorFinding> {
  if (disk.state === 'failed') {
    const problem = `The disk of ${node} fails (${disk.reason}).`;
    return yield errorFinding(
      'DISK_FAILED',
      [node],
      problem,
      `Check ${disk.where}. If the disk is broken, replace the node.`,
    );
  }
  if (disk.state === 'full')
    return yield errorFinding(
      'DISK_FULL',
      [node],
      `The disk of ${node} is full.`,
      `Free some space for ${disk.where}.`,
    );
  const { diskWriteMs = 0, diskSpace } = diagnostics;
  if (diskSpace && diskSpace.freeBytes < Math.max(LITTLE_SPACE.bytes, LITTLE_SPACE.share * diskSpace.sizeBytes)) {
    const problem = `The disk of ${node} has only ${formatCount(diskSpace.freeBytes / 1e6)} MB free.`;
    yield warningFinding('DISK_NEARLY_FULL', [node], problem, 'Free some space, or enlarge the disk.');
  }
  if (diskWriteMs > SLOW_DISK_MS) {
    const advice = 'Give the node a faster disk, or one that no other busy program uses. Check that it has CPU time.';
    yield warningFinding(
      'DISK_SLOW',
      [node],
      `A write to the disk of ${node} takes ${formatCount(diskWriteMs)} ms.`,
      advice,
    );
  }
}

function* certificateFindings({ node, diagnostics, between: [now] }: AnsweringNode): Iterable<DoctorFinding> {
  for (const { subject, expires } of diagnostics.certificates) {
    const days = Math.ceil((expires - now) / DAY_MS);
    const which = `The certificate "${subject}" on ${node}`;
    const advice = 'Replace its file; the node reads it without a restart.';
    if (days <= 0) yield errorFinding('CERTIFICATE_EXPIRED', [node], `${which} has expired.`, advice);
    else if (days <= EXPIRY_DAYS)
      yield warningFinding(
        'CERTIFICATE_EXPIRES',
        [node],
        `${which} expires within ${countWithNoun(days, 'day')}.`,
        advice,
      );
  }
}

function* quotaFindings(answering: readonly AnsweringNode[]): Iterable<DoctorFinding> {
  // The quota is split equally among the shards, so report the fullest shard.
  const shares = answering.flatMap(({ status }) =>
    shardsOf(status).map(({ storedBytes }, _, all) => (storedBytes * all.length) / (status.quotaBytes ?? Infinity)),
  );
  const share = Math.max(0, ...shares);
  const advice = 'Delete keys, or restart the nodes with a larger --quota.';
  if (share >= 1)
    yield errorFinding('QUOTA_REACHED', [], 'The store has reached its quota and takes only deletes.', advice);
  else if (share >= LOW_QUOTA)
    yield warningFinding('QUOTA_LOW', [], `The store has used ${Math.floor(100 * share)} % of its quota.`, advice);
}

/** Detects clock skew. Each offset is a range from request to response, so a slow response is not taken for skew. */
function* clockFindings(answering: readonly AnsweringNode[]): Iterable<DoctorFinding> {
  const offsets = answering.map(({ node, diagnostics, between: [asked, answered] }) => ({
    node,
    least: diagnostics.time - answered,
    most: diagnostics.time - asked,
  }));
  const [ahead] = offsets.toSorted((a, b) => b.least - a.least);
  const [behind] = offsets.toSorted((a, b) => a.most - b.most);
  if (!ahead || !behind || ahead.least - behind.most <= SKEW_MS) return;
  yield warningFinding(
    'CLOCK_SKEW',
    [ahead.node, behind.node],
    `The clock of ${ahead.node} is ${((ahead.least - behind.most) / 1_000).toFixed(1)} s ahead of that of ${behind.node}.`,
    'Run NTP on all machines. Reads and writes stay correct, but certificates, logs and traces go by the clocks.',
  );
}

function* versionFindings(answering: readonly AnsweringNode[]): Iterable<DoctorFinding> {
  const versionOf = ({ diagnostics }: AnsweringNode) => diagnostics.version ?? 'an unnamed version';
  const versions = [...new Set(answering.map(versionOf))];
  if (versions.length < 2) return;
  const nodesOf = (version: string) => answering.filter((each) => versionOf(each) === version).map(({ node }) => node);
  yield warningFinding(
    'VERSIONS_MIXED',
    versions.flatMap(nodesOf),
    `The nodes run different versions: ${versions.map((each) => `${each} on ${nodesOf(each).join(', ')}`).join('; ')}.`,
    'Finish the upgrade, one node after the other, before you use new features.',
  );
}
