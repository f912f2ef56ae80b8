import { computed, signal } from '@preact/signals';
import { failedWriteText, WRITE_STAGES } from '../../../src/model/narrator/writes.ts';
import { MAX_KEY_LENGTH, MAX_VALUE_LENGTH } from '../../../src/model/system/controls.ts';
import { requestKey } from '../../state/connection.ts';
import { keyRequest, type SentKeyRequest } from '../../state/key-request.ts';
import { narrator, storyLines } from '../../state/narration.ts';
import { connected, controls, recording, trace } from '../../state/store.ts';

// The fields keep their text while another view is shown.
const key = signal('greeting');
const value = signal('hello');

/** The stages that the page's latest write has reached. */
const reached = computed((): readonly string[] => {
  void storyLines.value;
  const request = keyRequest.value;
  if (request?.control !== 'write' || request.trace !== trace.value) return [];
  const writes = narrator.value.writes.all.filter(({ index, key }) => index >= request.from && key === request.key);
  return writes.flatMap(({ stages }) => [...stages.keys()]);
});

function statusOf({ control, key, result }: SentKeyRequest): readonly [tone: string, text: string] {
  if (!result) return ['', `${control === 'read' ? 'Reading' : 'Writing'} “${key}” …`];
  if (result.ok && control === 'write') return ['good', `“${key}” is written.`];
  if (result.ok) return ['', result.value === null ? `There is no key “${key}”.` : `“${key}” is “${result.value}”.`];
  // Without a majority, the error only names the last node that the client tried.
  const cause = narrator.value.health.missingMajority ?? result.message;
  if (control === 'read') return ['bad', `“${key}” could not be read. ${cause}`];
  if (!result.isInDoubt) return ['bad', `${failedWriteText(key, false)} ${cause}`];
  return reached.value.includes('committed')
    ? ['good', `“${key}” is written after all.`]
    : ['doubt', failedWriteText(key, true)];
}

/** Writes and reads a key of a live store, and shows how far the latest write has come. */
export function KeyForm() {
  const canWrite = controls.value.includes('write');
  const canRead = controls.value.includes('read');
  if (recording.value || !(canWrite || canRead)) return null;
  const request = keyRequest.value;
  const [tone, text] = request ? statusOf(request) : ['', 'Write a key, and follow it in the story.'];
  // A disabled button would lose the focus.
  const isBusy = !connected.value || (request !== undefined && !request.result);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (isBusy) return;
    const isRead = event.submitter?.getAttribute('name') === 'read';
    requestKey(isRead ? { control: 'read', key: key.value } : { control: 'write', key: key.value, value: value.value });
  };
  return (
    <form class="key-form" aria-label="Write or read a key" autocomplete="off" spellcheck={false} onSubmit={submit}>
      <label>
        Key
        <input required maxLength={MAX_KEY_LENGTH} value={key} onInput={(e) => (key.value = e.currentTarget.value)} />
      </label>
      {canWrite && (
        <>
          <label>
            Value
            <input maxLength={MAX_VALUE_LENGTH} value={value} onInput={(e) => (value.value = e.currentTarget.value)} />
          </label>
          <button type="submit" name="write" aria-disabled={isBusy}>
            Write
          </button>
        </>
      )}
      {canRead && (
        <button type="submit" name="read" aria-disabled={isBusy}>
          Read
        </button>
      )}
      <output class={tone}>{text}</output>
      {request?.control === 'write' && (
        <ol aria-label="Stages of the write">
          {WRITE_STAGES.map((stage) => (
            <li key={stage} class={reached.value.includes(stage) ? 'good' : undefined}>
              {reached.value.includes(stage) ? '✓' : '○'} {stage}
            </li>
          ))}
        </ol>
      )}
    </form>
  );
}
