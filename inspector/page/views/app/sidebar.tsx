import { actorName } from '../../../src/model/app/outcome.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { actorTree } from '../../state/actor-tree.ts';
import { appActors, currentEvent, shownAppActor } from '../../state/app-events.ts';
import { shownRun } from '../../state/app-runs.ts';
import { shownExplanation } from '../../state/narration.ts';
import { cursor } from '../../state/store.ts';
import { listsChanges, tracedValue } from '../../state/traced-value.ts';
import { ActorTree } from '../../ui/actor-list.tsx';
import { Name } from '../../ui/name.tsx';
import { Notice } from '../../ui/notice.tsx';
import { ContextTree } from '../state/context-tree.tsx';

/** Maximum number of ended actors in the tree. */
const MAX_ENDED = 12;

/** An app's tree of actors, and the context of the selected one. */
export function AppSidebar() {
  const all = appActors.value;
  const shown = shownAppActor.value;
  const ended = all.filter((actor) => actor.phase !== 'running' && actor !== shown).sort((a, b) => b.at - a.at);
  const hidden = new Set(ended.slice(MAX_ENDED));
  return (
    <nav class="nodes app-sidebar" aria-label="Actors and context">
      <ActorTree rows={actorTree(all, (actor) => !hidden.has(actor))} selected={shown?.address} />
      {all.length === 0 && <p class="empty">No actor has started yet.</p>}
      {hidden.size > 0 && <p class="empty">{hidden.size} more have ended, and are not shown.</p>}
      {shown && <Context key={`${shownRun.value?.start} ${shown.address}`} actor={shown} />}
      <Notice />
    </nav>
  );
}

function Context({ actor }: { actor: TracedActor }) {
  const event = currentEvent.value;
  const reads = event?.actor === actor.address ? event.refusals.flatMap((guard) => guard.reads ?? []) : [];
  const marked = reads.filter(({ path }) => path[0] === 'context').map(({ path }) => path.slice(1));
  const { facts = [], property } = shownExplanation.value ?? {};
  const isBroken = cursor.value >= (property?.at?.[1] ?? 0);
  const wrong = facts.flatMap(({ actor: owner, isWrong, path }) =>
    isBroken && isWrong && path && owner === actor.address ? [path] : [],
  );
  return (
    <>
      <h2>
        Context of{' '}
        <Name text={actorName(actor.address)} among={appActors.value.map(({ address }) => actorName(address))} />
      </h2>
      <ContextTree
        label="Current context"
        node={shownRun.value?.node}
        value={actor.context}
        marked={wrong.length > 0 ? wrong : marked}
        onValue={(path) => {
          const run = shownRun.value;
          tracedValue.value = run && { run, actor: actor.address, path, clickedAt: cursor.value };
          listsChanges.value = true;
        }}
      />
      {wrong.length > 0 && <p class="hint breaks-rule">The shaded values break the rule.</p>}
      {wrong.length === 0 && marked.length > 0 && <p class="hint">The guard read the shaded values.</p>}
      {Object.keys(actor.context).length > 0 && <p class="hint">Click a value to see what changed it.</p>}
    </>
  );
}
