import { stringLiteral } from '@synod/protocol/internal/values';
import type { App } from '../app/model/app.ts';
import type { AppFinding, AppResult } from '../app/model/result.ts';
import { whyNoGapIsAccepted } from '../app/report/accepted-gaps.ts';
import { findingOf } from '../app/report/findings.ts';

/** Warns of the names in these lists of the cases that match nothing. A search that has ended early cannot tell. */
export function unmatchedNamesOf(
  app: App,
  { verdict, depth, accepted, findingNames, namedGaps = [] }: AppResult,
  lists: readonly ('assume' | 'accept')[],
): readonly AppFinding[] {
  const { maxEvents, seeds, signal } = app.options;
  if (verdict === 'violated' || (depth ?? maxEvents ?? seeds) !== undefined || signal?.aborted) return [];
  return lists.flatMap((list) => {
    const what = list === 'assume' ? 'gap' : 'finding';
    const open = list === 'assume' ? namedGaps.map(({ name }) => name) : findingNames;
    const names = [...new Set(open)].map(stringLiteral).join(', ');
    const advice = (list === 'assume' && whyNoGapIsAccepted(app)) || (names ? `the names are ${names}` : 'remove it');
    return app
      .namesIn(list)
      .filter((name) => !accepted.includes(name) && !name.startsWith('unmatched:'))
      .map((name) => {
        const message = `${stringLiteral(name)} in "${list}" accepts no ${what}; ${advice}.`;
        return findingOf('warning', 'unmatched', `unmatched:${name}`, message);
      });
  });
}
