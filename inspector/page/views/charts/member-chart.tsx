import { knownMember, memberAsActor, memberChartOf } from '../../state/member-chart.ts';
import { chosenObserver, membershipMatrix, shownMembershipActorName } from '../../state/membership.ts';
import { selectedNode, system } from '../../state/store.ts';
import { InteractiveChart } from './detailed-chart.tsx';

/** The status chart of the selected member, as one node sees it. Empty if its protocol declares no such chart. */
export function MemberChart() {
  const member = selectedNode.value;
  if (member === undefined) return null;
  const { rows } = membershipMatrix.value;
  const row =
    rows.find(({ node }) => node === chosenObserver.value) ??
    rows.find(({ node, up }) => up && node !== member) ??
    rows[0];
  const observer = row && system.value[row.node]?.actors[`${shownMembershipActorName.value}@${row.node}`];
  const chart = observer && memberChartOf(observer);
  if (!chart) return null;
  const seen = knownMember(observer, member);
  return (
    <section class="member-chart" data-status={seen?.status} aria-label={`Status of ${member}`}>
      <header>
        <label>
          <strong>{member}</strong> as seen by{' '}
          <select
            value={row.node}
            onChange={(event) => {
              chosenObserver.value = event.currentTarget.value;
            }}
          >
            {rows.map(({ node }) => (
              <option key={node}>{node}</option>
            ))}
          </select>
        </label>
        <output>
          {!row.up ? `${row.node} is down` : seen ? `${seen.status}, incarnation ${seen.incarnation}` : 'unknown'}
        </output>
      </header>
      <InteractiveChart actor={memberAsActor(observer, chart, seen)} highlighted={row.up} hasSteps={false} />
    </section>
  );
}
