import { useEffect, useRef, useState } from 'preact/hooks';
import type { Drawing, Point, Rect } from '../../../src/model/chart/drawing.ts';
import { areasOf, freeCorner, isParentBox } from './minimap-corner.ts';

/** The limits of the overview's sides, in pixels. */
const [MAX_WIDTH, MAX_HEIGHT, MIN_SIDE] = [104, 88, 28];
/** The space around the overview, in pixels. */
const MARGIN = 10;

/** The part of a chart that `frame` shows, in the drawing's coordinates; undefined if it shows all. */
function visiblePart(frame: HTMLElement): Rect | undefined {
  const matrix = frame.querySelector('svg')?.getScreenCTM();
  const { clientWidth, clientHeight, scrollWidth, scrollHeight } = frame;
  if (!matrix || (scrollWidth <= clientWidth + 1 && scrollHeight <= clientHeight + 1)) return undefined;
  const { left, top } = frame.getBoundingClientRect();
  const { x, y } = new DOMPoint(left, top).matrixTransform(matrix.inverse());
  return { x, y, width: clientWidth / matrix.a, height: clientHeight / matrix.d };
}

interface MinimapProps {
  readonly drawing: Drawing;
  readonly active: readonly string[];
  /** The transitions of the selected step. The overview covers neither them nor an active state. */
  readonly selected: readonly string[];
  /** The element in which the chart scrolls. */
  readonly frame: HTMLElement;
}

/** An overview of a chart that is larger than its pane. Click or drag in it to scroll. */
export function ChartMinimap({ drawing, active, selected, frame }: MinimapProps) {
  const [visible, setVisible] = useState<Rect>();
  const [host, corner] = [useRef<SVGSVGElement>(null), useRef<Point | undefined>(undefined)];
  useEffect(() => {
    const measure = (): void => setVisible(visiblePart(frame));
    const observer = new ResizeObserver(measure);
    for (const element of [frame, ...frame.querySelectorAll('svg')]) observer.observe(element);
    frame.addEventListener('scroll', measure);
    return () => {
      observer.disconnect();
      frame.removeEventListener('scroll', measure);
    };
  }, [frame, drawing]);
  if (!visible) return null;
  const scale = Math.min(MAX_WIDTH / drawing.width, MAX_HEIGHT / drawing.height);
  const size = { width: Math.max(MIN_SIDE, drawing.width * scale), height: Math.max(MIN_SIDE, drawing.height * scale) };
  const zoom = frame.clientWidth / visible.width;
  const [outerWidth, outerHeight] = [size.width + 2 * MARGIN, size.height + 2 * MARGIN];
  // The overview stays in place under the pointer.
  if (!host.current?.matches(':hover'))
    corner.current = freeCorner(visible, outerWidth / zoom, outerHeight / zoom, areasOf(drawing, active, selected));
  if (!corner.current) return null;
  const left = MARGIN + corner.current.x * (frame.clientWidth - outerWidth);
  const top = MARGIN + corner.current.y * (frame.clientHeight - outerHeight);
  const scroll = ({ buttons, offsetX, offsetY }: PointerEvent): void => {
    if (buttons !== 1) return;
    frame.scrollTo(
      (offsetX / size.width) * frame.scrollWidth - frame.clientWidth / 2,
      (offsetY / size.height) * frame.scrollHeight - frame.clientHeight / 2,
    );
  };
  return (
    <svg
      class="minimap"
      style={{ left: `${left}px`, top: `${top}px` }}
      ref={host}
      role="img"
      aria-label="Whole chart"
      data-unpictured
      viewBox={`0 0 ${drawing.width} ${drawing.height}`}
      preserveAspectRatio="none"
      {...size}
      onPointerDown={scroll}
      onPointerMove={scroll}
    >
      {drawing.boxes.map((box) => {
        const { id, x, y, width, height } = box;
        const kind = isParentBox(box) ? 'mini-parent' : active.includes(id) ? 'mini-active' : 'mini-state';
        return <rect key={id} class={kind} {...{ x, y, width, height }} />;
      })}
      <rect class="mini-view" {...visible} />
    </svg>
  );
}
