import { type EventOutcome, OUTCOME_LABELS } from '../../../src/model/app/outcome.ts';
import { fitName, truncateToFit } from '../../../src/model/chart/text.ts';
import { useFittedText } from '../../ui/fitted-text.ts';

interface NameCellProps {
  readonly column: 'event-name' | 'event-actor';
  readonly name: string;
  /** All names in the column. */
  readonly among: readonly string[];
}

/** A name in a monospace column. A long one keeps the words that distinguish it. */
export function NameCell({ column, name, among }: NameCellProps) {
  const [host, text] = useFittedText(
    (shareOf) => (shareOf(name) <= 1 ? name : fitName(name, Math.floor(name.length / shareOf(name)), among)),
    [name, among],
  );
  return (
    <span class={column} ref={host} title={text === name ? undefined : name}>
      {text}
    </span>
  );
}

/** An event's outcome. A move that does not fit leaves out its source. */
export function OutcomeCell({ outcome: { kind, summary, source = '' } }: { outcome: EventOutcome }) {
  const label = `${OUTCOME_LABELS[kind]}:`;
  const [host, text] = useFittedText(
    (shareOf) => {
      const fits = (part: string) => shareOf(`${label} ${part}`) <= 1;
      if (fits(summary) || !source) return truncateToFit(summary, fits);
      return `→ ${truncateToFit(summary.slice(`${source} → `.length), (part) => fits(`→ ${part}`), [source])}`;
    },
    [label, summary],
  );
  return (
    <span class="event-text" ref={host}>
      <span class="outcome-label">{label}</span> {text}
    </span>
  );
}
