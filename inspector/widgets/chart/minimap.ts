import type { Drawing, Point, Rect } from '../../src/model/chart/drawing.ts';
import { setAttributes, svgElement } from '../dom.ts';
import type { Camera } from './camera.ts';

const rectangle = (kind: string, { x, y, width, height }: Rect): SVGElement =>
  svgElement({ tag: 'rect', attributes: { class: kind, x, y, width, height }, children: [] });

/** An overview of a chart that is larger than its pane. A click or a drag chooses a point of the chart. */
export class Minimap {
  readonly element = svgElement({
    tag: 'svg',
    attributes: { class: 'minimap', role: 'img', 'aria-label': 'Whole chart', preserveAspectRatio: 'none' },
    children: [],
  }) as SVGSVGElement;
  readonly #view = rectangle('mini-view', new DOMRect());
  #states = new Map<string, SVGElement>();

  constructor(onChoose: (point: Point) => void) {
    const choose = ({ type, pointerId, buttons, clientX, clientY }: PointerEvent): void => {
      if (type === 'pointerdown' && buttons === 1) this.element.setPointerCapture(pointerId);
      if (!this.element.hasPointerCapture(pointerId)) return;
      onChoose(new DOMPoint(clientX, clientY).matrixTransform(this.element.getScreenCTM()?.inverse()));
    };
    this.element.addEventListener('pointerdown', choose);
    this.element.addEventListener('pointermove', choose);
  }

  draw({ width, height, boxes }: Drawing): void {
    this.#states = new Map(boxes.map((box) => [box.id, rectangle('mini-state', box)]));
    this.element.setAttribute('viewBox', `0 0 ${width} ${height}`);
    this.element.replaceChildren(...this.#states.values(), this.#view);
  }

  activate(ids: readonly string[]): void {
    for (const [id, element] of this.#states) element.classList.toggle('mini-active', ids.includes(id));
  }

  showView({ view, bounds, size }: Camera): void {
    const scale = Math.min(size.width / 6 / bounds.width, size.height / 3.5 / bounds.height);
    this.element.style.width = `${bounds.width * scale}px`;
    this.element.style.height = `${bounds.height * scale}px`;
    setAttributes(this.#view, { ...view });
  }
}
