import { signal } from '@preact/signals';
import { togglePause } from '../play/speed.ts';
import { stepCursor, toggleBookmark, togglePlay } from '../timeline/playback.ts';
import { toolsPart } from './app-layout.ts';
import { changeEntitySelection } from './entity-selection.ts';
import { stepStoryLine } from './narration.ts';
import { chosenViews, isPresenting } from './panes.ts';
import { isPlayed } from './play.ts';
import { cursor, follow, following, recording, seek, selectedRecord, selectNode, storedRecordRange } from './store.ts';
import { toggleTheme } from './theme.ts';

/** Whether the keyboard shortcuts dialog is open. */
export const showsShortcuts = signal(false);

export interface Binding {
  readonly keys: readonly string[];
  readonly words: string;
  readonly act: () => void;
}

/** Global keyboard shortcuts. They do not apply inside controls that handle keys themselves. */
export const KEY_BINDINGS: readonly Binding[] = [
  { keys: [' '], words: 'play or stop', act: () => (isPlayed.value ? togglePause() : togglePlay()) },
  { keys: ['.', 'ArrowRight'], words: 'go to the next record', act: () => seekBy(1) },
  { keys: [',', 'ArrowLeft'], words: 'go to the previous record', act: () => seekBy(-1) },
  { keys: ['>', 'n'], words: 'go to the next event of the kind chosen in "Step to"', act: () => stepCursor(1) },
  { keys: ['<', 'N'], words: 'go to the previous event of that kind', act: () => stepCursor(-1) },
  { keys: ['j'], words: 'go to the next line of the story', act: () => stepStoryLine(1) },
  { keys: ['k'], words: 'go to the previous line of the story', act: () => stepStoryLine(-1) },
  { keys: ['Home'], words: 'go to the beginning', act: () => seek(storedRecordRange.value.first) },
  { keys: ['End'], words: 'go to the end', act: () => seek(storedRecordRange.value.length) },
  {
    keys: ['l'],
    words: 'follow live records, or stop following',
    act: () => !recording.value && follow(!following.value),
  },
  { keys: ['b'], words: 'add or remove a bookmark', act: toggleBookmark },
  { keys: ['/'], words: 'search events', act: search },
  {
    keys: ['['],
    words: 'move the focus to the main views',
    act: () => focus('.pane.middle [role=tab][aria-selected=true]'),
  },
  {
    keys: [']'],
    words: 'move the focus to the side views',
    act: () => focus('.pane.side [role=tab][aria-selected=true]'),
  },
  { keys: ['p'], words: 'start or end the presentation', act: () => (isPresenting.value = !isPresenting.value) },
  { keys: ['Escape'], words: 'end the presentation, or clear the selection', act: deselect },
  { keys: ['t'], words: 'switch between the light and dark theme', act: toggleTheme },
  { keys: ['?'], words: 'show or hide this list', act: () => (showsShortcuts.value = !showsShortcuts.value) },
];

export const DASHBOARD_BINDINGS: readonly Binding[] = [
  { keys: ['/'], words: 'search entities', act: () => focus('.entity-list input') },
  { keys: ['Escape'], words: 'close the entity', act: () => changeEntitySelection({ id: undefined }) },
  ...KEY_BINDINGS.filter(({ keys }) => keys.includes('t') || keys.includes('?')),
];

/** Elements that handle keys themselves. */
const FIELDS =
  'input, select, textarea, [contenteditable], [role=grid], [role=application], [role=tree], [role=listbox]';
/** Elements that accept any character. In lists and trees, `[` and `]` still move the focus. */
const TEXTS = 'input, select, textarea, [contenteditable]';
/** Keys that activate the focused element. */
const PRESSES: ReadonlySet<string> = new Set([' ', 'Enter']);

export function listenForKeys(): void {
  document.addEventListener('keydown', (event) => {
    const { key, target, defaultPrevented, ctrlKey, metaKey, altKey } = event;
    const bindings = document.querySelector('.page.dashboard') ? DASHBOARD_BINDINGS : KEY_BINDINGS;
    const act = bindings.find(({ keys }) => keys.includes(key))?.act;
    if (!act || defaultPrevented || ctrlKey || metaKey || altKey || document.querySelector('dialog[open]')) return;
    // Escape closes an open menu, and does nothing else.
    if (key === 'Escape' && document.querySelector(':popover-open')) return;
    if (target instanceof Element) {
      const isWayOut = key === '[' || key === ']';
      if (target.closest(isWayOut ? TEXTS : FIELDS) && key !== 'Escape') return;
      if (PRESSES.has(key) && target.closest('button, a, summary')) return;
      // Leave arrow keys to scrollable elements. Charts are focusable only to mark the keyboard position.
      if (key.startsWith('Arrow') && target.closest('td, th, [tabindex]:not(.large, .overview, .chip, .tile)')) return;
    }
    event.preventDefault();
    act();
  });
}

const seekBy = (by: number): void => seek(cursor.value + by);

function deselect(): void {
  if (isPresenting.value) isPresenting.value = false;
  else if (selectedRecord.value !== undefined) selectedRecord.value = undefined;
  else selectNode(undefined);
}

function search(): void {
  const field = '.query input, .app-events input';
  const isPresent = document.querySelector(field) !== null;
  if (isPresent && toolsPart.isShown()) return focus(field);
  if (!isPresent) chosenViews.side.value = 'events';
  if (!toolsPart.isShown()) toolsPart.show(true);
  requestAnimationFrame(() => focus(field));
}

const focus = (selector: string): void => document.querySelector<HTMLElement>(selector)?.focus();
