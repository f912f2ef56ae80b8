// Models declare their reductions. General partial-order reduction would prune little, because deliveries to one actor
// depend on each other.

import type { CheckOptions } from '../options.ts';
import type { ModelProperty, StateSpace } from '../space/state-space.ts';

/** The reductions that a search uses. */
export interface StateSpaceReductions {
  readonly symmetry: boolean;
  readonly stale: boolean;
  readonly lazyLoss: boolean;
}

export const isLiveness = ({ kind }: ModelProperty): boolean => kind === 'eventually' || kind === 'leadsTo';

/**
 * The declared reductions that cannot change a verdict. What properties read and what clients report shows only during
 * the search, so the result may shrink.
 */
export function soundReductions(space: StateSpace, options: CheckOptions): StateSpaceReductions {
  const { symmetry = true, reduction = true, maxDepth, order } = options;
  if (order === 'walk') return { symmetry: false, stale: false, lazyLoss: false };
  const { configuration, properties, histories } = space;
  const { network, faults, maxInFlight, crashStop } = configuration;
  const hasLiveness = properties.some(isLiveness);
  // The report of a crash waits for the messages in flight.
  const mayHideMessages =
    reduction && !crashStop && !space.isNetworkJudged && properties.every(({ kind }) => kind !== 'deadlock');
  const needsEveryLoss =
    hasLiveness ||
    space.wasInFlightRead ||
    Boolean(faults?.duplicates) ||
    maxInFlight !== undefined ||
    maxDepth !== undefined;
  return {
    // A cycle that permutes nodes need not be a fair cycle of the real states, and histories are not renamed.
    symmetry: symmetry && configuration.symmetry !== undefined && !hasLiveness && !histories?.mentionsNames,
    stale: mayHideMessages && configuration.stale !== undefined,
    lazyLoss: mayHideMessages && network?.lazyLoss === true && !needsEveryLoss,
  };
}
