import type { Chart } from '@synod/protocol';
import type { Drawing, Point, Rect } from '../../src/model/chart/drawing.ts';
import { transitionsByRef } from '../../src/model/chart/lookup.ts';

// Finds the parts of a rendered chart.

/** Returns a selector for the same part in another drawing. */
export function selectorOf(part: Element | null): string | undefined {
  const name = ['data-fold', 'data-state', 'data-refs'].find((each) => part?.hasAttribute(each));
  return name && `[tabindex][${name}="${CSS.escape(part?.getAttribute(name) ?? '')}"]`;
}

/** Measures the parts that match `selector`, in the coordinates of a drawing with these `bounds`. */
export function rectsOf(svg: Element | undefined, bounds: Rect, selector: string): Rect[] {
  const whole = svg?.getBoundingClientRect();
  if (!svg || !whole?.width) return [];
  const unit = bounds.width / whole.width;
  return [...svg.querySelectorAll(selector)].map((part) => {
    const { x, y, width, height } = part.getBoundingClientRect();
    return new DOMRect(bounds.x + (x - whole.x) * unit, bounds.y + (y - whole.y) * unit, width * unit, height * unit);
  });
}

/** Returns a selector for the state nearest to a point, among those that `next` has too. */
export function landmarkOf({ boxes }: Drawing, { x, y }: Point, next: Drawing): string | undefined {
  const distance = (box: Rect): number => Math.hypot(box.x - x, box.y - y);
  const kept = boxes.filter(({ id }) => next.boxes.some((box) => box.id === id));
  const [nearest] = kept.sort((a, b) => distance(a) - distance(b));
  return nearest && `[data-state="${CSS.escape(nearest.id)}"]`;
}

/** A state to show, and a selector for the part that then gets the focus. */
export interface Destination {
  readonly id: string;
  readonly focus?: string;
}

/** Where a part of the outline leads in the details: to its state, or to the usual or first transition of its arrow. */
export function destinationOf(part: Element, chart: Chart): Destination | undefined {
  const { state, refs = '' } = part.closest<SVGElement>('.state:not(.outermost), .edge, .label')?.dataset ?? {};
  if (state !== undefined) return { id: state };
  const all = refs.split('\n').flatMap((ref) => transitionsByRef(chart).get(ref) ?? []);
  const first = all.find(({ transition }) => transition.usual) ?? all[0];
  return first && { id: first.state.id, focus: `.row[data-refs="${CSS.escape(first.transition.ref)}"]` };
}

/** Whether a part is in a row that the chart's owner has made a button for a single transition. */
export const isInButton = (part: Element): boolean =>
  part.closest('.row[role="button"]')?.getAttribute('data-refs')?.includes('\n') === false;
