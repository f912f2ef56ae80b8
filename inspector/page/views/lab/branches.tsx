import { shortenTimerNames } from '../../../src/model/store/record-text.ts';
import type { LabBranch } from '../../../src/model/system/lab.ts';
import { lab, labBranches, pendingLabRequests, sendLabRequest, shownBranchId } from '../../state/lab.ts';
import { goToRecord } from '../../state/store.ts';

/** Lists the lab's branches and where each one forks. */
export function BranchList() {
  const all = labBranches.value;
  if (all.length < 2) return null;
  return (
    <section class="branches" aria-label="Branches">
      <h2>Branches</h2>
      <ul>
        {all.map((branch) => (
          <Branch key={branch.id} branch={branch} />
        ))}
      </ul>
    </section>
  );
}

function Branch({ branch: { id, parent, shared, records, text } }: { branch: LabBranch }) {
  const isOpen = shownBranchId.value === id;
  const from = parent === undefined ? '' : `, from branch ${parent} at record ${shared.toLocaleString('en')}`;
  return (
    <li class={isOpen ? 'branch open' : 'branch'}>
      <button
        type="button"
        aria-pressed={isOpen}
        disabled={pendingLabRequests.value > 0}
        onClick={() => sendLabRequest({ ask: 'open', branch: id })}
      >
        <span class="branch-id">{id}</span>
        <span class="branch-text">{shortenTimerNames(text)}</span>
        <span class="source">
          {records.toLocaleString('en')} records{from}
        </span>
      </button>
      {isOpen && parent !== undefined && (
        <button type="button" class="to-fork" onClick={() => goToRecord(shared, shared)}>
          Go to branch point
        </button>
      )}
      {isOpen && id !== 0 && lab.value?.save && (
        <button type="button" class="save" onClick={() => sendLabRequest({ ask: 'save', branch: id })}>
          Save
        </button>
      )}
      {id !== 0 && (
        <button
          type="button"
          class="forget"
          aria-label={`Delete branch ${id}`}
          title="Delete this branch"
          onClick={() => sendLabRequest({ ask: 'forget', branch: id })}
        >
          ×
        </button>
      )}
    </li>
  );
}
