import { requestControl } from '../state/connection.ts';
import { ACTIONS_DISABLED_TEXT, isShowingLive, liveFaults } from '../state/faults.ts';
import { controls, nodeNames } from '../state/store.ts';

/** Cuts a node off from all others, and keeps the rest of a partition. */
export function IsolateButton({ node }: { readonly node: string }) {
  if (!controls.value.includes('partition') || nodeNames.value.length < 2) return null;
  const { groups } = liveFaults.value;
  const others = groups.map((group) => group.filter((each) => each !== node));
  const isAlone = others.some((group) => group.length === 0);
  const why = isShowingLive.value ? isAlone && `${node} is isolated` : ACTIONS_DISABLED_TEXT;
  return (
    <button
      type="button"
      class="isolate"
      disabled={why !== false}
      title={why || `cut ${node} off from the other nodes`}
      aria-label={`Isolate ${node}`}
      onClick={() => requestControl({ control: 'partition', groups: [...others, [node]] })}
    >
      Isolate
    </button>
  );
}
