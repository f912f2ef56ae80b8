import type { TraceRecord } from '@synod/protocol';
import type { ComponentChildren } from 'preact';
import type { AppEvent } from '../../../src/model/app/log.ts';
import { withPageNames } from '../../../src/model/app/names.ts';
import { beginsStepOf, recordedEffects } from '../../../src/model/app/step-effects.ts';
import { formatDelay } from '../../../src/model/time-text.ts';
import { trace } from '../../state/store.ts';
import { ContextTree } from '../state/context-tree.tsx';

/** The most records after an event that are searched for its effects. */
const MAX_RECORDS = 2_000;

export const Fact = ({ name, children }: { name: string; children: ComponentChildren }) => (
  <>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </>
);

function recordsOfStep({ index, actor }: AppEvent): readonly TraceRecord[] {
  const store = trace.value;
  const records = [store.peekRecord(index)];
  for (let at = index + 1; at < Math.min(store.length, index + MAX_RECORDS); at++) {
    if (store.actor(at) !== actor && store.kind(at) !== 'spawn') continue;
    const record = store.peekRecord(at);
    if (beginsStepOf(record, actor)) break;
    records.push(record);
  }
  return records;
}

/** The events, children, timers and draws of a step. */
export function EffectFacts({ event, node }: { event: AppEvent; node: string }) {
  const records = event.undelivered || event.isUnstarted ? [] : recordsOfStep(event);
  const effects = recordedEffects(records.map(withPageNames), event.actor);
  const {
    params = [],
    emitted = [],
    sent = [],
    delayed = [],
    started,
    inputs = [],
    stopped,
    timers,
    cancelled,
  } = effects;
  const draws = records[0]?.type === 'receive' && records[0].draws;
  const values = [
    ...params.map(({ action, params }) => ['Params', `of ${action}`, params] as const),
    ...emitted.map((value) => ['Emitted', '', value] as const),
    ...sent.map(({ to, event }) => ['Sent', `to ${to}`, event] as const),
    ...delayed.map(({ to = 'itself', event }) => ['Delayed', `to ${to}`, event] as const),
    ...inputs.map(({ of, input }) => ['Input', `of ${of}`, input] as const),
    ...records.flatMap((each) =>
      each.type === 'stop' && 'output' in each ? [['Output', '', each.output] as const] : [],
    ),
    ...(draws ? [['Drawn', '', draws] as const] : []),
  ];
  const lists = Object.entries({
    Started: started,
    Stopped: stopped,
    Timers: timers?.map(formatDelay),
    Cancelled: cancelled,
  });
  return (
    <>
      {values.map(([name, target, value], at) => (
        <Fact key={at} name={name}>
          {target}
          {value !== undefined && <ContextTree label={name} isCompact node={node} value={value} />}
        </Fact>
      ))}
      {lists.map(
        ([name, items]) =>
          items && (
            <Fact key={name} name={name}>
              {items.join(', ')}
            </Fact>
          ),
      )}
    </>
  );
}
