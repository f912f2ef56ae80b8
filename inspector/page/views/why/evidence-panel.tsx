import type { ViolationReport } from '../../../src/model/narrator/report-types.ts';
import { goToStoryLine, shownExplanation } from '../../state/narration.ts';
import { Wrapped } from '../../ui/name.tsx';

/** Shows the values that violate a property, and who waits for whom. */
export function EvidencePanel() {
  if (!shownExplanation.value) return null;
  const { facts, waits, notes, scenario, actors } = shownExplanation.value;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the panel scrolls, and may contain no button
    <section class="nodes why evidence" aria-label="What is wrong" tabIndex={0}>
      <h2>What is wrong</h2>
      <Facts facts={facts} />
      {waits.length > 0 && <h3>Who waits for whom</h3>}
      <ul>
        {waits.map(({ who, on, reason }, at) => (
          <li key={at} class="why-wait">
            <strong>{who}</strong> waits for <strong>{on}</strong>: {reason}.
          </li>
        ))}
      </ul>
      {notes.length > 0 && <h3>In this run</h3>}
      <ul>
        {notes.map((note) => (
          <li key={note.text}>
            <button type="button" onClick={() => goToStoryLine(note)}>
              {note.text}
            </button>
          </li>
        ))}
      </ul>
      {actors.length > 0 && <h3>Each actor at the end</h3>}
      <ul>
        {actors.map(({ who, text }) => (
          <li key={who} class="why-wait">
            <strong>{who}</strong>: {text}
          </li>
        ))}
      </ul>
      {scenario && <h3>What was checked</h3>}
      {scenario && <p class="why-scenario">{scenario}</p>}
    </section>
  );
}

/** The values that a property read, each with the step that set it. */
export function Facts({ facts }: Pick<ViolationReport, 'facts'>) {
  return (
    <ul>
      {facts.map(({ who, label, value, isWrong, when, record = 0 }, at) => (
        <li key={at} class={isWrong ? 'why-fact culprit' : 'why-fact'}>
          <span>
            <strong>{who}</strong> <Wrapped text={label} />{' '}
            {when && (
              <button
                type="button"
                class="why-when"
                title="Go to the step that set it"
                onClick={() => goToStoryLine({ index: record })}
              >
                since {when}
              </button>
            )}
          </span>
          <span class="why-value">
            <Wrapped text={value} />
          </span>
        </li>
      ))}
    </ul>
  );
}
