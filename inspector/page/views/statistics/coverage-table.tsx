import { shortEventName } from '../../../src/model/store/record-text.ts';
import { delayLabel } from '../../../src/model/time-text.ts';
import { quoteQueryValue } from '../../query/complete.ts';
import { Wrapped } from '../../ui/name.tsx';
import type { MachineCoverage } from './coverage.ts';
import { QueryLink } from './query-link.tsx';

/** A table of how often each transition of a machine was taken. Unused ones are marked "never". */
export function CoverageTable({ coverage: { machine, transitions, taken } }: { coverage: MachineCoverage }) {
  const most = Math.max(1, ...transitions.map(({ count }) => count));
  return (
    <table class="coverage">
      <caption>
        {machine}: {taken} of {transitions.length} transitions taken
      </caption>
      <tbody>
        {transitions.map(({ transition: { ref, event, guard, targets, kind }, count }) => (
          <tr key={ref} class={count === 0 ? 'never' : ''}>
            <th scope="row" title={ref}>
              {count === 0 ? (
                <Wrapped text={sourceOf(ref)} />
              ) : (
                <QueryLink query={`transition:${quoteQueryValue(ref)}`}>{sourceOf(ref)}</QueryLink>
              )}
            </th>
            <td class="what">
              <Wrapped
                text={kind === 'always' ? 'always' : kind === 'after' ? delayLabel(event) : shortEventName(event)}
              />
              {guard !== undefined && (
                <span class="guard-name">
                  {' '}
                  [<Wrapped text={guard} />]
                </span>
              )}
              {targets.length > 0 && (
                <span class="hint">
                  {' '}
                  → <Wrapped text={targets.join(', ')} />
                </span>
              )}
            </td>
            <td>{count === 0 ? 'never' : count.toLocaleString('en')}</td>
            <td class="share">
              <progress max={most} value={count} aria-hidden="true" />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A transition's source state. */
const sourceOf = (ref: string): string => ref.split('#')[0] as string;
