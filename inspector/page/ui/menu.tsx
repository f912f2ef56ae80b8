import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

export interface MenuItem {
  readonly text: string;
  readonly title?: string;
  readonly act: () => void;
}

interface Props {
  readonly label: string;
  readonly items: readonly MenuItem[];
  /** The content of the button. */
  readonly children: ComponentChildren;
}

/**
 * A button that opens a list of actions. In a `select`, some systems pick the first option before they show the second.
 */
export function Menu({ label, items, children }: Props) {
  const id = useId();
  if (items.length === 0) return null;
  return (
    <>
      <button type="button" class="menu-button" popovertarget={id} aria-label={label} title={label}>
        {children}
      </button>
      <div id={id} class="menu action-menu" popover="auto">
        {items.map(({ text, title, act }) => (
          <button
            type="button"
            key={text}
            title={title}
            onClick={({ currentTarget }) => {
              // The action may remove this button, so the menu closes first.
              currentTarget.parentElement?.hidePopover();
              act();
            }}
          >
            {text}
          </button>
        ))}
      </div>
    </>
  );
}
