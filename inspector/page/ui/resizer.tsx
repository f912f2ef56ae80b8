import { useRef } from 'preact/hooks';
import type { AdjustableSize } from '../state/sizes.ts';
import { useElementSize } from './element-size.ts';

/** The pixels by which an arrow key moves the edge. */
const STEP = 16;

interface Props {
  readonly label: string;
  readonly size: AdjustableSize;
  /** The area of the page's grid that has this size. Default: the parent element. */
  readonly area?: string;
}

/** A handle on the edge of a pane or column. Its frame covers that part, and so measures it. */
export function Resizer({ label, size: { min, max, edge, set }, area }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const grip = useRef({ at: 0, pixels: 0 });
  const isHeight = edge === 'bottom';
  const [dimension, axis] = isHeight ? (['height', 'clientY'] as const) : (['width', 'clientX'] as const);
  const percentOf = (pixels: number) => (100 * pixels) / (isHeight ? innerHeight : innerWidth);
  const measure = () => frame.current?.getBoundingClientRect()[dimension] ?? 0;
  const move = (from: number, by: number) => set(percentOf(edge === 'left' ? from - by : from + by));
  const keys: Readonly<Record<string, () => void>> = {
    [isHeight ? 'ArrowUp' : 'ArrowLeft']: () => move(measure(), -STEP),
    [isHeight ? 'ArrowDown' : 'ArrowRight']: () => move(measure(), STEP),
    Home: () => set(min),
    End: () => set(max),
    Enter: () => set(undefined),
  };
  const measured = useElementSize(frame)?.[dimension] ?? 0;
  return (
    <div class={`resizer resizer-${edge}`} style={{ gridArea: area }} ref={frame} data-unpictured>
      <hr
        tabIndex={0}
        aria-label={label}
        aria-orientation={isHeight ? 'horizontal' : 'vertical'}
        aria-valuemin={min}
        aria-valuemax={max}
        aria-valuenow={Math.round(percentOf(measured))}
        title="Drag to resize. Double-click to reset."
        onPointerDown={(event) => {
          if (event.button !== 0) return;
          event.currentTarget.setPointerCapture(event.pointerId);
          grip.current = { at: event[axis], pixels: measure() };
        }}
        onPointerMove={(event) => {
          if (event.currentTarget.hasPointerCapture(event.pointerId))
            move(grip.current.pixels, event[axis] - grip.current.at);
        }}
        onDblClick={() => set(undefined)}
        onKeyDown={(event) => {
          const act = keys[event.key];
          if (!act || event.altKey || event.ctrlKey || event.metaKey) return;
          event.preventDefault();
          act();
        }}
      />
    </div>
  );
}
