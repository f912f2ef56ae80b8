import type { ChartTransition } from '@synod/statechart/internal';
import { guardsOf } from '../../../src/model/app/guard-results.ts';
import { transitionsByRef } from '../../../src/model/chart/lookup.ts';
import { shortEventName } from '../../../src/model/store/record-text.ts';
import { formatExactTime } from '../../../src/model/time-text.ts';
import { recordTime } from '../../state/app-runs.ts';
import { recording, trace } from '../../state/store.ts';
import { GuardTable } from '../events/guards.tsx';
import { RecordLink } from './record-link.tsx';
import type { TracedActor } from './selection.ts';
import { SourceParagraph } from './source.tsx';

/** An actor's last step: the event, the transitions and the guard results. */
export function LastStep({ index, actor }: { index: number; actor: TracedActor }) {
  const record = trace.value.record(index);
  const guards = guardsOf(record);
  const when = formatExactTime(recordTime(index), recording.value?.unit);
  return (
    <>
      <h3>Last step</h3>
      <p class="step-line">
        <RecordLink index={index} text={`#${(index + 1).toLocaleString('en')}`} />
        <span class="hint">{when}</span>
        {record.type === 'transition' ? (
          <strong>{shortEventName(record.event)}</strong>
        ) : (
          <strong>{record.type === 'spawn' && record.recovered ? 'recovered' : 'started'}</strong>
        )}
      </p>
      {record.type === 'transition' &&
        (record.transitions.length === 0 ? (
          <p class="hint">No transition was taken: this state does not handle the event, or a guard was false.</p>
        ) : (
          <ul class="taken-list">
            {record.transitions.map((ref) => (
              <Taken key={ref} name={ref} transition={transitionsByRef(actor.chart).get(ref)?.transition} />
            ))}
          </ul>
        ))}
      {guards.length > 0 && <GuardTable guards={guards} />}
    </>
  );
}

function Taken({ name, transition }: { name: string; transition: ChartTransition | undefined }) {
  const source: unknown = transition && 'source' in transition ? transition.source : undefined;
  return (
    <li>
      <code>{name}</code>
      {transition?.guard !== undefined && <span class="guard-name"> if {transition.guard}</span>}
      {transition && transition.targets.length > 0 && <span class="hint"> → {transition.targets.join(', ')}</span>}
      {transition?.description !== undefined && <p>{transition.description}</p>}
      <SourceParagraph source={source} />
    </li>
  );
}
