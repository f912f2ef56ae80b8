import { useSignal } from '@preact/signals';
import type { OfferedRequest } from '@synod/protocol/internal/verify';
import { requestPlay } from '../state/connection.ts';
import { ACTIONS_DISABLED_TEXT, isShowingLive } from '../state/faults.ts';
import { offeredRequests, playProblem } from '../state/play.ts';
import { notice } from '../state/store.ts';
import { playRefusal } from './speed.ts';

/** The longest value that the server accepts. */
const MAX_VALUE_LENGTH = 1_000;

/** The requests that a visitor can make at a node. */
export function NodeRequests({ node }: { readonly node: string }) {
  return (
    <>
      {offeredRequests.value
        .filter((request) => request.node === node)
        .map((request) => (
          <Request key={request.label} request={request} />
        ))}
    </>
  );
}

function Request({ request }: { readonly request: OfferedRequest }) {
  const { node, label, detail, editable, isUsedUp } = request;
  // Without a typed text, the field shows the default of the next request.
  const typed = useSignal<string | undefined>(undefined);
  const refusal =
    playRefusal.value ??
    (playProblem.value && 'The run has stopped; start over.') ??
    (isShowingLive.value ? request.refusal : ACTIONS_DISABLED_TEXT);
  const needsFreshRun = playRefusal.value === undefined && (isUsedUp || playProblem.value !== undefined);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (refusal !== undefined) {
      notice.value = { ok: false, text: refusal };
      return;
    }
    requestPlay({ play: 'request', label, node, ...(typed.value !== undefined && { value: typed.value }) });
    typed.value = undefined;
  };
  return (
    <form class="play-request" autocomplete="off" spellcheck={false} onSubmit={submit}>
      {/* A disabled button would lose the focus, and could not tell its reason. */}
      <button
        type="submit"
        class="play-primary"
        aria-label={`${label} at ${node}`}
        aria-disabled={refusal !== undefined}
        title={refusal ?? (detail || undefined)}
      >
        {label}
      </button>
      {needsFreshRun && (
        <button
          type="button"
          class="play-again"
          aria-label={`Start over to use ${label} at ${node}`}
          onClick={() => requestPlay({ play: 'startOver' })}
        >
          Start over
        </button>
      )}
      {editable && !needsFreshRun && (
        <input
          aria-label={`${editable.field} of ${label} at ${node}`}
          title={editable.field}
          maxLength={MAX_VALUE_LENGTH}
          value={typed.value ?? editable.value}
          disabled={playRefusal.value !== undefined}
          onInput={({ currentTarget }) => (typed.value = currentTarget.value)}
        />
      )}
      {detail && !needsFreshRun && (
        <span class="play-detail" title={detail}>
          {detail}
        </span>
      )}
    </form>
  );
}
