import { hiddenEvents, toggleHiddenEvent } from '../state/filter.ts';

/** The key that hides the type of the selected row. */
export const isHideKey = ({ key }: KeyboardEvent): boolean => key === 'Delete' || key === 'Backspace';

/** Hides a row's event type. An ARIA option cannot contain a button, so the list handles the keyboard. */
export const HideEvent = ({ type, label }: { type: string; label: string }) => (
  <span
    class="hide-event"
    aria-hidden="true"
    title={`Hide all ${label} events (Delete)`}
    onClick={(event) => {
      event.stopPropagation();
      toggleHiddenEvent(type);
    }}
  />
);

/** The hidden event types. A click on one shows it again. */
export function HiddenEvents({ labelOf }: { labelOf: (type: string) => string }) {
  if (hiddenEvents.value.size === 0) return null;
  return (
    <div class="log-options hidden-events">
      Hidden:
      {[...hiddenEvents.value].map((type) => {
        const label = labelOf(type);
        return (
          <button
            key={type}
            type="button"
            aria-label={`Show ${label}`}
            title="Show again"
            onClick={() => toggleHiddenEvent(type)}
          >
            {label} ×
          </button>
        );
      })}
    </div>
  );
}
