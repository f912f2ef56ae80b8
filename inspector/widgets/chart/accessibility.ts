import type { Drawing } from '../../src/model/chart/drawing.ts';

/** The id of the state whose fold control is `target`, if any. */
export const foldTargetOf = (target: EventTarget | null): string | undefined =>
  (target instanceof Element ? target.getAttribute('data-fold') : null) ?? undefined;

/** Makes a chart's interactive parts focusable and labels them for screen readers. */
export function makeChartAccessible(host: Element, { boxes }: Drawing, folded: readonly string[]): void {
  const keys = new Map(boxes.map(({ id, key }) => [id, key]));
  // The role `img` would hide the children from screen readers.
  host.querySelector('svg')?.setAttribute('role', 'group');
  for (const row of host.querySelectorAll('.row[data-refs]')) {
    const words = [...row.querySelectorAll('text')].map(({ textContent }) => textContent).join(' ');
    set(row, { tabindex: '0', role: 'img', 'aria-label': `Transition ${words}` });
  }
  for (const header of host.querySelectorAll('[data-fold]')) {
    const state = header.getAttribute('data-fold') ?? '';
    const expanded = String(!folded.includes(state));
    set(header, {
      tabindex: '0',
      role: 'button',
      'aria-expanded': expanded,
      'aria-label': `States in ${keys.get(state)}`,
    });
  }
}

function set(element: Element, attributes: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
}
