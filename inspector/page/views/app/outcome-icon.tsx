import type { OutcomeKind } from '../../../src/model/app/outcome.ts';

/** SVG paths within a circle of 16 × 16. */
const ICONS: Readonly<Record<OutcomeKind, string>> = {
  moved: 'M4.5 8h7M8.5 5l3 3-3 3',
  changed: 'M8 4v5M5.5 6.5h5M5.5 11.5h5',
  handled: 'M5 8.3l2 2 4-4.5',
  ignored: 'M5 6.5h6M5 9.5h6',
  refused: 'M3.5 12.5l9-9',
  unhandled: 'M5 8h6',
  unknown: 'M6 6.2a2 2 0 1 1 3 1.7Q8 8.4 8 9.2M8 11.8v.1',
  undelivered: 'M6 6h4v4H6zM7 8h2',
  unstarted: 'M6.5 5.5v5M9.5 5.5v5',
  threw: 'M8 4.2v4.6M8 11.6v.1',
};

export const OutcomeIcon = ({ kind }: { kind: OutcomeKind }) => (
  <svg class={`outcome-icon outcome-${kind}`} viewBox="0 0 16 16" aria-hidden="true">
    <circle cx="8" cy="8" r="7" />
    <path d={ICONS[kind]} />
  </svg>
);
