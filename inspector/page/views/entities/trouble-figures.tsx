import { asOf, formatCount } from '../../../src/model/dashboard/words.ts';
import { TROUBLES, type TroubleScan } from '../../../src/model/system/entity-scans.ts';
import { formatAge } from '../../../src/model/time-text.ts';
import { changeEntitySelection, entitySelection } from '../../state/entity-selection.ts';
import { scanTime } from './summaries.ts';

/** The number of entities in each trouble, and the age of the oldest. A click lists them. */
export function TroubleFigures({ summary }: { summary: TroubleScan }) {
  const { result, ageMs } = summary;
  if (!result) return null;
  return (
    <nav class="trouble-figures" aria-label={`Entities in trouble${asOf(ageMs)}`}>
      {TROUBLES.map((trouble) => {
        const { count, since } = result[trouble];
        return (
          <button
            key={trouble}
            type="button"
            class="trouble-figure"
            aria-pressed={entitySelection.value.filter.trouble === trouble}
            onClick={() => changeEntitySelection({ filter: { trouble }, id: undefined })}
          >
            <strong class={count > 0 ? 'bad' : undefined}>{formatCount(count)}</strong> {trouble}{' '}
            {since !== undefined && <small>oldest {formatAge(scanTime(summary) - since)}</small>}
          </button>
        );
      })}
    </nav>
  );
}
