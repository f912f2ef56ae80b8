import { type EntityExplanation, stateText } from '../../../src/model/app/entity-status.ts';
import type { StoredEntity } from '../../../src/model/system/one-entity.ts';
import { nodesByEntityType, useEntityQuery } from '../../state/entities.ts';
import { EntityLink } from './entity-link.tsx';
import { type StepSource, useRecord } from './use-history.ts';

/** Each named receiver costs a read of the store per second. */
const MAX_RECEIVERS = 2;

interface ExplanationProps {
  readonly source: StepSource;
  readonly entity: StoredEntity;
  readonly explanation: EntityExplanation;
}

/** The box that says why an entity is where it is. */
export function Explanation({ source, entity, explanation }: ExplanationProps) {
  const { isProblem, title, error, refusal, notes } = explanation;
  const { answer: record } = useRecord(source, refusal);
  const receivers = (entity.waiting?.messages ?? []).filter(
    (each, at, all) => all.findIndex(({ name, id }) => name === each.name && id === each.id) === at,
  );
  return (
    <div class={isProblem ? 'entity-why problem' : 'entity-why'} role="note" aria-label="Why it is here">
      <strong>{title}</strong>
      {error && <code>{error}</code>}
      {record && <p>{record.reason ?? record.caveat}</p>}
      {receivers.map(({ name, id, type }, at) => (
        <p key={`${name}/${id}`}>
          <code>{type}</code> waits for <EntityLink {...{ name, id }} />
          {nodesByEntityType.value.has(name)
            ? at < MAX_RECEIVERS && <ReceiverState {...{ name, id }} />
            : `. No connected instance hosts “${name}”`}
          .
        </p>
      ))}
      {notes.length > 0 && <p class="entity-notes">{notes.join(' ')}</p>}
    </div>
  );
}

function ReceiverState({ name, id }: { name: string; id: string }) {
  const { answer } = useEntityQuery(name, { kind: 'entity', id });
  if (!answer) return <>{answer === null && ', which does not exist'}</>;
  const { status, state, error } = answer;
  return <>{`, which is ${status} in ${stateText(state)}${error ? `: ${error.replace(/\.$/, '')}` : ''}`}</>;
}
