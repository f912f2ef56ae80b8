import {
  abbreviateNodes,
  findSeenMember,
  isDisputed,
  type MemberSummary,
  type ObservedStatus,
  observedStatus,
} from '../state/matrix.ts';
import { hoveredCell, memberSummaries, membershipMatrix } from '../state/membership.ts';
import { selectedNode, selectNode } from '../state/store.ts';

const ORDER: readonly ObservedStatus[] = ['alive', 'suspect', 'dead', 'left', 'unknown'];

/** Shows the number of members in each status, and whether the observers agree. */
export function MembershipSummary() {
  const disputed = memberSummaries.value.filter(isDisputed);
  const news = memberSummaries.value.filter(({ agreed, isNews }) => isNews && agreed !== undefined).length;
  const counts = ORDER.map((status) => [status, count(memberSummaries.value, status)] as const).filter(
    ([, n]) => n > 0,
  );
  return (
    <p class="summary" role="status">
      {counts.map(([status, n]) => (
        <span key={status} class={`standing ${status}`}>
          <strong>{n}</strong> {status}
        </span>
      ))}
      {news > 0 && <span class="news">{news} not yet known to all</span>}
      {disputed.length === 0 && news === 0 && <span class="agree">all agree</span>}
      {disputed.length > 0 && (
        <span class="disagree">
          <strong>{disputed.length}</strong> disputed: <Disputed verdicts={disputed} />
        </span>
      )}
    </p>
  );
}

const count = (verdicts: readonly MemberSummary[], status: ObservedStatus): number =>
  verdicts.filter(({ agreed }) => agreed === status).length;

/** Maximum number of disputed members listed. The matrix marks all of them. */
const NAMED = 5;

function Disputed({ verdicts }: { verdicts: readonly MemberSummary[] }) {
  return (
    <>
      {verdicts.slice(0, NAMED).map(({ node }) => (
        <button type="button" key={node} onClick={() => selectNode(node)}>
          {node}
        </button>
      ))}
      {verdicts.length > NAMED && ` and ${verdicts.length - NAMED} more`}
    </>
  );
}

/** Describes the hovered or focused cell. */
export function HoveredCellText() {
  const at = hoveredCell.value;
  return <p class="pointed">{words(at?.observer, at ? at.member : selectedNode.value)}</p>;
}

function words(observer: string | undefined, member: string | undefined): string {
  if (observer !== undefined && member !== undefined) return cellText(observer, member);
  if (observer !== undefined) return ofObserver(observer);
  if (member !== undefined) return ofMember(member);
  return 'Each row shows how one node sees the members. Point at a cell, or use the arrow keys.';
}

const seenBy = (node: string) => membershipMatrix.value.rows.find((row) => row.node === node);

function cellText(observer: string, member: string): string {
  const row = seenBy(observer);
  if (!row?.up) return `${observer} is down and sees no members.`;
  const seen = findSeenMember(row.seen, member);
  if (seen) return `${observer} sees ${member}: ${seen.status}, incarnation ${seen.incarnation}`;
  return observer === member ? `${observer}: the node itself` : `${observer} has not reported ${member}`;
}

function ofObserver(observer: string): string {
  const row = seenBy(observer);
  if (!row?.up) return `${observer} is down and sees no members.`;
  const others = membershipMatrix.value.columns.filter((node) => node !== observer);
  const groups = ORDER.map((status) => [status, others.filter((node) => observedStatus(row.seen, node) === status)]);
  const parts = groups.flatMap(([status, nodes]) =>
    nodes && nodes.length > 0 ? `${nodes.length} ${String(status)}` : [],
  );
  return `${observer} sees ${parts.join(', ') || 'no members'}`;
}

function ofMember(member: string): string {
  const verdict = memberSummaries.value.find(({ node }) => node === member);
  if (!verdict || verdict.says.length === 0) return `${member}: no node reports it`;
  const parts = verdict.says.map(([status, observers], at) =>
    at === 0 ? `seen as ${status} by ${observers.length}` : `as ${status} by ${abbreviateNodes(observers)}`,
  );
  return `${member}: ${parts.join(', ')}`;
}
