import { useSignal } from '@preact/signals';
import { type Address, nodeOf } from '@synod/protocol';
import { useId } from 'preact/hooks';
import { eventTypesOf } from '../../../src/model/chart/lookup.ts';
import { ACCEPTS_EVENTS_FIELD } from '../../../src/model/system/facts.ts';
import { sendEvent } from '../../state/connection.ts';
import { ACTIONS_DISABLED_TEXT, isShowingLive } from '../../state/faults.ts';
import { canPerformActions, hostDeliversEvents, recording, system } from '../../state/store.ts';
import type { TracedActor } from './selection.ts';

/** Maximum length of an event's JSON, since the server limits the size of a page's frames. */
const MAX_DATA = 4_000;

/** A form that sends an event to a running actor. Requires `acceptEvents` or the server's `deliver` option. */
export function SendEventForm({ actor }: { actor: TracedActor }) {
  const id = useId();
  const type = useSignal('');
  const data = useSignal('');
  const wrong = useSignal<string | undefined>(undefined);
  const accepts = system.value[nodeOf(actor.address as Address)]?.about[ACCEPTS_EVENTS_FIELD];
  if (recording.value || actor.phase !== 'running') return null;
  if (accepts !== true && !hostDeliversEvents.value)
    return accepts === false ? (
      <p class="hint">
        To send events from here, start the app with <code>acceptEvents: true</code>.
      </p>
    ) : null;
  const why = !canPerformActions.value
    ? 'This page is read-only. It cannot send events.'
    : !isShowingLive.value && ACTIONS_DISABLED_TEXT;
  const send = (submitted: Event): void => {
    submitted.preventDefault();
    const fields = fieldsIn(data.value);
    wrong.value = fields ? undefined : 'Data must be a JSON object, for example { "count": 1 }.';
    if (fields) sendEvent(actor.address, { ...fields, type: type.value.trim() });
  };
  return (
    <form class="send-event" aria-label="Send an event" data-unpictured onSubmit={send}>
      <input
        aria-label="Type"
        list={id}
        required
        pattern=".*\S.*"
        maxLength={200}
        placeholder="event type"
        value={type.value}
        onInput={(event) => {
          type.value = event.currentTarget.value;
        }}
      />
      <datalist id={id}>
        {eventTypesOf(actor.chart).map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <input
        aria-label="Data"
        maxLength={MAX_DATA}
        placeholder='data, such as { "count": 1 }'
        value={data.value}
        onInput={(event) => {
          data.value = event.currentTarget.value;
        }}
      />
      <button type="submit" disabled={why !== false}>
        Send
      </button>
      {why && <p class="hint">{why}</p>}
      {wrong.value && (
        <p class="bad" role="alert">
          {wrong.value}
        </p>
      )}
    </form>
  );
}

/** Parses an event's payload; undefined if it is not a JSON object. */
function fieldsIn(text: string): object | undefined {
  if (text.trim() === '') return {};
  try {
    const fields: unknown = JSON.parse(text);
    return typeof fields === 'object' && fields !== null && !Array.isArray(fields) ? fields : undefined;
  } catch {
    return undefined;
  }
}
