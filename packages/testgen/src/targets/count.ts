import type { CoverageKind } from './target.ts';

/** The total and covered number of targets for one kind of coverage. */
export interface CoverageCount {
  readonly kind: CoverageKind;
  readonly covered: number;
  readonly total: number;
}
