import { membershipActorNames, membershipMatrix, selectMatrix, shownMembershipActorName } from '../state/membership.ts';
import { MemberChart } from '../views/charts/member-chart.tsx';
import { MembershipLegend } from './legend.tsx';
import { MatrixTable } from './matrix-table.tsx';
import { HoveredCellText, MembershipSummary } from './summary.tsx';

/** The Members view: how each node sees every member. */
export function MembersView() {
  return (
    <section class="members" aria-label="Membership">
      <div class="members-head">
        {membershipActorNames.value.length > 1 && (
          <select
            aria-label="Membership reported by"
            value={shownMembershipActorName.value}
            onChange={(event) => selectMatrix(event.currentTarget.value)}
          >
            {membershipActorNames.value.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        )}
        <MembershipSummary />
        <MembershipLegend />
      </div>
      <HoveredCellText />
      <div class="members-body">
        <MatrixTable matrix={membershipMatrix.value} />
        <MemberChart />
      </div>
    </section>
  );
}
