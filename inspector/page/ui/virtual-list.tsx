import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';

/** Row height in pixels. Must match the style sheets. */
export const ROW_HEIGHT = 24;
/** Extra rows rendered above and below the visible ones. */
const SPARE = 10;
/** Browsers limit an element's height to roughly ten million pixels or more. */
const MAX_HEIGHT = 8_000_000;

export interface RowProps {
  readonly id: string;
  readonly 'aria-setsize': number;
  readonly 'aria-posinset': number;
}

interface ListProps {
  readonly label: string;
  readonly role: 'listbox' | 'tree';
  readonly count: number;
  /** The focused row, or -1. */
  readonly current: number;
  /** The row to keep in view, or -1. */
  readonly keepVisible: number;
  /** Whether the list stays at its end as it grows. It holds still while a mouse points at it. */
  readonly atEnd?: boolean;
  /** Called when the user scrolls up from the end. */
  readonly onLeaveEnd?: () => void;
  /** Called when a key moves the focus to a row. */
  readonly onMove: (row: number) => void;
  /** Called for keys that the list does not handle. */
  readonly onKey?: (event: KeyboardEvent) => void;
  readonly row: (at: number, props: RowProps) => JSX.Element;
  /** The text shown when there are no rows. The role is then `group`, since an ARIA list may contain only rows. */
  readonly empty: string;
}

/** A list that renders only its visible rows. Supports the arrow keys, Page Up/Down, Home and End. */
export function VirtualList(props: ListProps) {
  const { label, role, count, current, keepVisible, atEnd = false, onLeaveEnd, onMove, onKey, row, empty } = props;
  const id = useId();
  const host = useRef<HTMLDivElement>(null);
  const top = useSignal(0);
  const height = useSignal(600);
  const isPointedAt = useSignal(false);
  const staysAtEnd = atEnd && !isPointedAt.value;
  useLayoutEffect(() => {
    const element = host.current;
    if (!element) return;
    // Reading the height on every render would force a page layout each time.
    const observer = new ResizeObserver(() => {
      height.value = element.clientHeight;
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    const element = host.current;
    if (!element || !staysAtEnd) return;
    element.scrollTop = element.scrollHeight;
    top.value = element.scrollTop;
  });
  const all = Math.min(count * ROW_HEIGHT, MAX_HEIGHT);
  // Above `MAX_HEIGHT`, one pixel of scrolling moves the list by more than one pixel.
  const scale = Math.max(1, (count * ROW_HEIGHT - height.value) / Math.max(1, all - height.value));
  useLayoutEffect(() => {
    const element = host.current;
    if (!element || keepVisible < 0) return;
    keepInView(element, keepVisible, scale);
    top.value = element.scrollTop;
  }, [keepVisible, height.value]);
  // After the list shrinks, the scroll event arrives only in the next frame.
  const scrolled = Math.min(top.value, Math.max(0, all - height.value));
  const first = Math.max(0, Math.floor((scrolled * scale) / ROW_HEIGHT) - SPARE);
  const rows = Math.max(0, Math.min(count - first, Math.ceil(height.value / ROW_HEIGHT) + 2 * SPARE));
  const shift = first * ROW_HEIGHT - scrolled * (scale - 1);
  const isDrawn = current >= first && current < first + rows;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: its role is that of a list or a tree.
    // biome-ignore lint/a11y/useAriaPropsSupportedByRole: both of these have a label.
    <div
      class="rows"
      ref={host}
      role={count > 0 ? role : 'group'}
      aria-label={label}
      tabIndex={0}
      {...(isDrawn && { 'aria-activedescendant': `${id}-${current}` })}
      onKeyDown={(event) => {
        const to = rowAfter(event, current, count, Math.max(1, Math.floor(height.value / ROW_HEIGHT) - 1));
        if (to === undefined) return onKey?.(event);
        event.preventDefault();
        event.stopPropagation();
        if (to >= 0) onMove(to);
      }}
      onPointerEnter={({ pointerType }) => (isPointedAt.value = pointerType === 'mouse')}
      onPointerLeave={() => (isPointedAt.value = false)}
      onScroll={({ currentTarget }) => {
        // Any upward scroll stops following the end.
        const up = currentTarget.scrollTop < top.value - ROW_HEIGHT / 2;
        top.value = currentTarget.scrollTop;
        if (
          up &&
          atEnd &&
          currentTarget.scrollTop + currentTarget.clientHeight < currentTarget.scrollHeight - ROW_HEIGHT
        )
          onLeaveEnd?.();
      }}
    >
      {count === 0 && <p class="nothing">{empty}</p>}
      <div class="all-rows" role="presentation" style={{ height: `${all}px` }}>
        <div role="presentation" style={{ transform: `translateY(${shift}px)` }}>
          {Array.from({ length: rows }, (_, at) =>
            row(first + at, { id: `${id}-${first + at}`, 'aria-setsize': count, 'aria-posinset': first + at + 1 }),
          )}
        </div>
      </div>
    </div>
  );
}

/** The row that a navigation key moves to; undefined for other keys. */
function rowAfter(event: KeyboardEvent, current: number, count: number, page: number): number | undefined {
  if (event.ctrlKey || event.altKey || event.metaKey) return undefined;
  const last = count - 1;
  const within = (row: number) => Math.max(Math.min(row, last), Math.min(0, last));
  switch (event.key) {
    case 'ArrowDown':
      return within(current + 1);
    case 'ArrowUp':
      return within(current < 0 ? last : current - 1);
    case 'PageDown':
      return within(current + page);
    case 'PageUp':
      return within(current < 0 ? last : current - page);
    case 'Home':
      return within(0);
    case 'End':
      return last;
    default:
      return undefined;
  }
}

/** Scrolls a row into view by the shortest distance. */
function keepInView(element: HTMLElement, row: number, scale: number): void {
  const top = (row * ROW_HEIGHT) / scale;
  const bottom = ((row + 1) * ROW_HEIGHT) / scale;
  if (top < element.scrollTop) element.scrollTop = top;
  else if (bottom > element.scrollTop + element.clientHeight) element.scrollTop = bottom - element.clientHeight;
}
