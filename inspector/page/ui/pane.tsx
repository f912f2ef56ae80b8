import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { captureElement, type SavableImage } from '../pictures/picture.ts';
import { chosenViews, type PaneName } from '../state/panes.ts';
import { Menu } from './menu.tsx';
import { SavePicture } from './save-picture.tsx';
import { tabsOf } from './tabs.ts';
import { availableViews, viewInPane } from './views.ts';

const LABELS: Readonly<Record<PaneName, string>> = { middle: 'Main views', side: 'Side views' };

/** A pane with tabs for its views. `children` are rendered beside the tabs. */
export function Pane({ name, children }: { name: PaneName; children?: ComponentChildren }) {
  const host = useRef<HTMLDivElement>(null);
  const view = viewInPane(name);
  if (!view) return null;
  const { id, title, component: Component } = view;
  const shown = (): SavableImage | undefined =>
    view.picture?.() ?? (host.current ? captureElement(host.current, id) : undefined);
  const Part = name === 'middle' ? 'main' : 'section';
  return (
    <Part class={`pane ${name}`} aria-label={name === 'middle' ? 'Main' : 'Side'}>
      <div class="pane-head">
        <div class="view-choice">
          <Tabs name={name} current={id} />
          <MoreViews name={name} />
        </div>
        {children}
        <SavePicture title={title} picture={shown} />
      </div>
      <div
        ref={host}
        class={`view view-${id}`}
        id={`view-${name}`}
        role="tabpanel"
        aria-labelledby={`tab-${name}-${id}`}
      >
        <Component />
      </div>
    </Part>
  );
}

/** The menu of the views that have no tab. */
function MoreViews({ name }: { name: PaneName }) {
  const tabs = tabsOf(name);
  const items = availableViews(name)
    .filter((view) => !tabs.includes(view))
    .map(({ id, title }) => ({ text: title, act: () => (chosenViews[name].value = id) }));
  return (
    <Menu label={`More ${LABELS[name].toLowerCase()}`} items={items}>
      More ▾
    </Menu>
  );
}

function Tabs({ name, current }: { name: PaneName; current: string }) {
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const tab = host.current?.querySelector<HTMLElement>('[aria-selected=true]');
    if (tab) keepInView(tab);
  }, [current]);
  return (
    <div class="tabs" role="tablist" aria-label={LABELS[name]} onKeyDown={walkTabs} ref={host}>
      {tabsOf(name).map(({ id, title }) => (
        <button
          type="button"
          role="tab"
          key={id}
          id={`tab-${name}-${id}`}
          aria-selected={id === current}
          aria-controls={`view-${name}`}
          tabIndex={id === current ? 0 : -1}
          onClick={() => {
            chosenViews[name].value = id;
          }}
        >
          {title}
        </button>
      ))}
    </div>
  );
}

/** Scrolls a tab into view without scrolling the page. */
function keepInView(tab: HTMLElement): void {
  const tabs = tab.closest('.tabs');
  if (!tabs) return;
  const frame = tabs.getBoundingClientRect();
  const box = tab.getBoundingClientRect();
  if (box.left < frame.left) tabs.scrollLeft += box.left - frame.left - BESIDE;
  else if (box.right > frame.right) tabs.scrollLeft += box.right - frame.right + BESIDE;
}

/** Pixels of the neighbouring tab to reveal, as a hint that there are more. */
const BESIDE = 30;

/** Arrow keys go from tab to tab, as in any tab list. */
function walkTabs(event: KeyboardEvent): void {
  const by = event.key === 'ArrowLeft' ? -1 : event.key === 'ArrowRight' ? 1 : 0;
  const { target } = event;
  if (by === 0 || !(target instanceof HTMLElement)) return;
  const tabs = [...(target.closest('[role=tablist]')?.querySelectorAll<HTMLElement>('[role=tab]') ?? [])];
  const next = tabs[(tabs.indexOf(target) + by + tabs.length) % tabs.length];
  event.preventDefault();
  event.stopPropagation();
  next?.click();
  next?.focus();
}
