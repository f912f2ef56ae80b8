import type { Chart } from '@synod/protocol';
import { pathToState } from '../../src/model/chart/lookup.ts';
import { statesIn } from '../../src/model/chart/states.ts';
import { createElement, setAttributes } from '../dom.ts';

/** The states whose paths contain `text`. Those with exactly this name come first. */
function matchingStates(chart: Chart, text: string): { id: string; path: string }[] {
  const matches = chart.root.states.flatMap(statesIn).flatMap(({ id }) => {
    const keys = pathToState(chart, id).map(({ key }) => key);
    const path = keys.slice(1).join('.');
    return path.toLowerCase().includes(text) ? { id, path } : [];
  });
  const rank = (path: string): number => Number(`.${path.toLowerCase()}`.endsWith(`.${text}`));
  return matches.sort((a, b) => rank(b.path) - rank(a.path));
}

let fieldCount = 0;

/** Creates the field "Find a state" with its list of matches. */
export function createStateSearch(chartOf: () => Chart | undefined, onFind: (id: string) => void) {
  const list = createElement('div', { id: `found-states-${++fieldCount}`, role: 'listbox', 'aria-label': 'States' });
  const input = createElement('input', { role: 'combobox', placeholder: 'Find a state', spellcheck: 'false' });
  setAttributes(input, { 'aria-label': input.placeholder, 'aria-controls': list.id, 'aria-expanded': 'false' });
  let options: HTMLElement[] = [];
  let selected = 0;
  const open = (index: number): void => {
    const chart = chartOf();
    const matches = chart ? matchingStates(chart, input.value.trim().toLowerCase()) : [];
    selected = (index + matches.length) % matches.length || 0;
    options = matches.map(({ id, path }, at) => {
      const attributes = { id: `${list.id}-${at}`, role: 'option', 'aria-selected': String(at === selected) };
      const option = createElement('div', attributes, path);
      option.addEventListener('click', () => onFind(id));
      return option;
    });
    list.replaceChildren(
      ...(options.length > 0 ? options : [chart ? 'No state matches.' : 'The chart is not drawn yet.']),
    );
    setAttributes(input, { 'aria-expanded': 'true', 'aria-activedescendant': options[selected]?.id ?? '' });
    options[selected]?.scrollIntoView({ block: 'nearest' });
  };
  const close = (): void => {
    input.value = '';
    options = [];
    list.replaceChildren();
    setAttributes(input, { 'aria-expanded': 'false', 'aria-activedescendant': '' });
  };
  for (const type of ['input', 'click']) input.addEventListener(type, () => open(0));
  input.addEventListener('blur', close);
  input.addEventListener('keydown', (event) => {
    if (event.isComposing) return;
    if (event.key === 'ArrowDown') open(options.length > 0 ? selected + 1 : 0);
    else if (event.key === 'ArrowUp') open(selected - 1);
    else if (event.key === 'Enter') options[selected]?.click();
    else if (event.key === 'Escape' && list.hasChildNodes()) close();
    else return;
    event.preventDefault();
  });
  // The field keeps the focus, because the list closes without it.
  list.tabIndex = -1;
  list.addEventListener('mousedown', (event) => event.preventDefault());
  return {
    element: createElement('div', { class: 'map-search' }, input, list),
    /** Searches a new chart, if the list is open. */
    refresh: () => list.hasChildNodes() && open(0),
  };
}
