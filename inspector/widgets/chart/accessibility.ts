import type { Drawing } from '../../src/model/chart/drawing.ts';
import { setAttributes } from '../dom.ts';

/** Makes a chart's interactive parts focusable and labels them for screen readers. */
export function makeChartAccessible(host: Element, drawing: Drawing): void {
  const boxes = new Map(drawing.boxes.map((box) => [box.id, box]));
  // The role `img` would hide the children from screen readers.
  host.querySelector('svg')?.setAttribute('role', 'group');
  for (const row of host.querySelectorAll('.row[data-refs]')) {
    const words = [...row.querySelectorAll('text')].map(({ textContent }) => textContent).join(' ');
    const role = row.querySelector('.jump') ? 'group' : 'img';
    setAttributes(row, { tabindex: 0, role, 'aria-label': `Transition ${words}` });
  }
  for (const part of host.querySelectorAll<SVGElement>('.state, .jump, [data-fold]')) {
    const { state, target, fold } = part.dataset;
    const { key = target, folded } = boxes.get(state ?? target ?? fold ?? '') ?? {};
    const expanded = String(folded === undefined);
    if (state !== undefined) setAttributes(part, { tabindex: -1, role: 'group', 'aria-label': `State ${key}` });
    else if (target !== undefined) setAttributes(part, { tabindex: 0, role: 'link', 'aria-label': `Show ${key}` });
    else
      setAttributes(part, { tabindex: 0, role: 'button', 'aria-expanded': expanded, 'aria-label': `States in ${key}` });
  }
}
