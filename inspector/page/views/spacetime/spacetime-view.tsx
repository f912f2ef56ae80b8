import { useSignal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { tooltipPosition } from '../../../widgets/spacetime/diagram.ts';
import { diagramLabel } from '../../../widgets/spacetime/footer-notes.ts';
import { recordTooltipLines } from '../../../widgets/spacetime/record-lines.ts';
import type { SavableImage } from '../../pictures/picture.ts';
import { selectedRecord, storedRecordRange } from '../../state/store.ts';
import { DiagramBinding } from './binding.ts';
import { SpaceTimeFooter } from './footer.tsx';
import { SpaceTimeTools } from './tools.tsx';

/** The mounted diagram. There is at most one. */
let shown: DiagramBinding | undefined;

/** An image of the diagram without its toolbar and footer. */
export function spacetimePicture(): SavableImage | undefined {
  const { diagram } = shown ?? {};
  return diagram && { name: 'space-time', svg: () => diagram.svg() };
}

/** The Space–time view: parallel lanes, with time running down and messages as arrows. */
export function SpaceTimeView() {
  const canvas = useRef<HTMLCanvasElement>(null);
  const binding = useSignal<DiagramBinding | undefined>(undefined);
  useLayoutEffect(() => {
    if (!canvas.current) return;
    const made = new DiagramBinding(canvas.current);
    binding.value = made;
    shown = made;
    const end = made.start();
    return () => {
      if (shown === made) shown = undefined;
      end();
    };
  }, []);
  return (
    <section class="spacetime" aria-label="Space–time">
      {binding.value && <SpaceTimeTools binding={binding.value} />}
      <div
        class="spacetime-picture"
        role="application"
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the diagram is an application that handles its own keys.
        tabIndex={0}
        aria-label={binding.value ? labelIn(binding.value) : 'Space–time diagram'}
        aria-keyshortcuts="ArrowUp ArrowDown ArrowLeft ArrowRight Enter + - 0 f n PageUp PageDown"
        onKeyDown={(event) => binding.value?.diagram.press(event)}
      >
        <canvas ref={canvas} />
        {storedRecordRange.value.length === 0 && (
          <p class="empty">
            No records yet. This diagram shows a lane for each node, and an arrow for each message. Time runs downwards.
          </p>
        )}
        {binding.value && <Tooltip binding={binding.value} />}
      </div>
      {binding.value && <SpaceTimeFooter binding={binding.value} />}
      <p class="announcement" role="status" aria-live="polite">
        {binding.value?.announcement}
      </p>
    </section>
  );
}

function labelIn({ diagram: { spaceTime }, version }: DiagramBinding): string {
  void version.value;
  const index = selectedRecord.value;
  const isKept =
    index !== undefined && index >= storedRecordRange.value.first && index < storedRecordRange.value.length;
  return diagramLabel(spaceTime, isKept ? recordTooltipLines(spaceTime, index) : []);
}

function Tooltip({ binding }: { binding: DiagramBinding }) {
  const tip = binding.tip.value;
  if (!tip) return null;
  return (
    <div class="spacetime-tip" style={tooltipPosition(tip, binding.diagram.size)} aria-hidden="true">
      {tip.lines.map((line, at) => (
        <p key={at}>{line}</p>
      ))}
    </div>
  );
}
