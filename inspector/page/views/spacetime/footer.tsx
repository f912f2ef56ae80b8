import { messageLegendOf } from '../../../src/model/spacetime/legend.ts';
import { cssColourOf } from '../../../src/model/spacetime/pen.ts';
import {
  causalityNotes,
  type FooterNote,
  lineStyleNotes,
  omissionNotes,
} from '../../../widgets/spacetime/footer-notes.ts';
import { showsApp } from '../../state/app-runs.ts';
import { recording } from '../../state/store.ts';
import type { DiagramBinding } from './binding.ts';

/**
 * The diagram's footer: legend, omissions and causal counts.
 * A live run has no legend of line styles, which would flicker.
 */
export function SpaceTimeFooter({ binding }: { binding: DiagramBinding }) {
  void binding.version.value;
  const { spaceTime } = binding.diagram;
  // The causal counts are of records, and an app's event has several.
  const relations = showsApp.value ? [] : causalityNotes(spaceTime);
  return (
    <div class="spacetime-foot">
      <ul class="message-hues" aria-label="Message colours">
        {messageLegendOf(spaceTime).map(({ hue, words }) => (
          <li key={words} style={hue && { '--hue': cssColourOf(hue) }}>
            {words}
          </li>
        ))}
      </ul>
      {recording.value && lineStyleNotes(spaceTime, binding.drawn.value).map(renderNote)}
      {relations.length > 0 && <span class="relations">{relations.map(renderNote)}</span>}
      {omissionNotes(spaceTime, binding.drawn.value).map(renderNote)}
    </div>
  );
}

const renderNote = ({ name, words }: FooterNote) => (
  <span key={name} class={name}>
    {words}
  </span>
);
