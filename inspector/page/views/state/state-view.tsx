import { useSignal } from '@preact/signals';
import { type Address, nodeOf } from '@synod/protocol';
import { formatStateValue, statePaths } from '../../../src/model/chart/active.ts';
import { actorHue } from '../../state/actor-status.ts';
import { shortAddress } from '../../state/single-node.ts';
import { cursor, selectActor, selectedRecord, storedRecordRange, system, trace } from '../../state/store.ts';
import { RecordFacts } from '../events/record-details.tsx';
import { MemberList, RecentEmits, RecentTransitions, TimerList } from './activity.tsx';
import { ContextTree } from './context-tree.tsx';
import { FieldHistoryList } from './field-history.tsx';
import { lastStepOf } from './history.ts';
import { LastStep } from './last-step.tsx';
import { actorAddresses, actorAt, inspectedActor as chosen, comparedActor, type TracedActor } from './selection.ts';
import { SendEventForm } from './send-event.tsx';
import { SourceParagraph } from './source.tsx';

/** The State view: one actor at the cursor, and what its last step changed. */
export function StateView() {
  const actor = chosen.value;
  if (!actor)
    return (
      <p class="empty nothing">
        No actors yet. This view shows the state and context of an actor, and explains its last step.
      </p>
    );
  return (
    <section class="state-view" aria-label={`State of ${actor.address}`}>
      <Chooser actor={actor} />
      <Head actor={actor} />
      <SendEventForm key={actor.address} actor={actor} />
      <Body key={`body ${actor.address}`} actor={actor} />
    </section>
  );
}

function Body({ actor }: { actor: TracedActor }) {
  const field = useSignal<string | undefined>(undefined);
  const { address } = actor;
  const node = nodeOf(address as Address);
  const step = lastStepOf(trace.value, address, cursor.value);
  const other = actorAt(system.value, comparedActor.value);
  const before = step === undefined ? undefined : actorAt(trace.value.systemAt(step), address);
  // After a spawn, do not compare with the previous incarnation.
  const isTurn = step !== undefined && trace.value.kind(step) === 'transition';
  const record = selectedRecord.value;
  return (
    <>
      {step !== undefined && <LastStep index={step} actor={actor} />}
      <h3>
        Context{other && ` compared with ${other.address}`}
        {!other && isTurn && <span class="hint"> changes of the last step are marked</span>}
      </h3>
      {other ? (
        <ContextTree label="Contexts" node={node} value={actor.context} other={{ value: other.context }} beside />
      ) : (
        <ContextTree
          label="Context"
          node={node}
          value={actor.context}
          other={isTurn && before ? { value: before.context } : undefined}
          onField={(name) => {
            field.value = field.value === name ? undefined : name;
          }}
        />
      )}
      {field.value !== undefined && <FieldHistoryList address={address} field={field.value} end={cursor.value} />}
      <TimerList actor={actor} />
      <RecentTransitions address={address} />
      <RecentEmits address={address} />
      <MemberList actor={actor} />
      {record !== undefined && record >= storedRecordRange.value.first && (
        <>
          <h3>Record</h3>
          <RecordFacts index={record} record={trace.value.record(record)} />
        </>
      )}
    </>
  );
}

function Chooser({ actor }: { actor: TracedActor }) {
  const other = actorAt(system.value, comparedActor.value);
  return (
    <div class="choosers">
      <select aria-label="Actor" value={actor.address} onChange={(event) => selectActor(event.currentTarget.value)}>
        {actorAddresses.value.map(({ address }) => (
          <option key={address} value={address}>
            {shortAddress(address)}
          </option>
        ))}
      </select>
      <select
        aria-label="Compare with"
        value={other?.address ?? ''}
        onChange={(event) => {
          comparedActor.value = event.currentTarget.value || undefined;
        }}
      >
        <option value="">compare with…</option>
        {actorAddresses.value
          .filter(({ address }) => address !== actor.address)
          .map(({ address }) => (
            <option key={address} value={address}>
              {shortAddress(address)}
            </option>
          ))}
      </select>
    </div>
  );
}

/** Shows an actor's state, and its machine's description and source. */
function Head({ actor }: { actor: TracedActor }) {
  const { chart, state, phase, protocol } = actor;
  const source: unknown = 'source' in chart.root ? chart.root.source : undefined;
  return (
    <header class={`state-head ${actorHue(actor, true)}`}>
      <p class="state-words">
        <span class="dot" aria-hidden="true" />
        <strong>{formatStateValue(state)}</strong>
        {phase !== 'running' && <span class={phase === 'crashed' ? 'bad' : 'hint'}>{phase}</span>}
      </p>
      <p class="hint">
        {statePaths(state).join(', ')} · {protocol === chart.id ? protocol : `${protocol}, machine ${chart.id}`}
      </p>
      {chart.root.description !== undefined && <p>{chart.root.description}</p>}
      <SourceParagraph source={source} />
    </header>
  );
}
