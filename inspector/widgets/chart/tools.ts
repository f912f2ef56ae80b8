import { createElement } from '../dom.ts';

export function button(text: string, label: string, onClick: () => void): HTMLElement {
  const element = createElement('button', { type: 'button', title: label, 'aria-label': label }, text);
  element.addEventListener('click', onClick);
  return element;
}

/** Creates the switch between the outline and the details. */
export function createViewSwitch(onChoose: (isOverview: boolean) => void) {
  const outline = button('Outline', 'Outline', () => onChoose(true));
  const details = button('Details', 'Details', () => onChoose(false));
  return {
    element: createElement('div', { class: 'map-views', role: 'group', 'aria-label': 'View' }, outline, details),
    show(isOverview = false): void {
      outline.ariaPressed = String(isOverview);
      details.ariaPressed = String(!isOverview);
    },
  };
}
