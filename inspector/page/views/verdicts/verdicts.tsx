import { shortenTimerNames } from '../../../src/model/store/record-text.ts';
import type { DescribedStep, JudgedProperty, Verdicts } from '../../../src/model/system/verdicts.ts';
import { cursor, goToStep, storedRecordRange } from '../../state/store.ts';
import { verdicts } from '../../state/verdicts.ts';
import { HistoryView, wordsOfOperation } from './history.tsx';
import { VerdictIcon } from './icon.tsx';
import { adjacentStepEnd, propertySegments, propertyStatusAt, STATUS_LABELS, stepAt } from './status.ts';

/** The Verdicts view: a run's properties, the steps of a counterexample, and the client history. */
export function VerdictsView() {
  const known = verdicts.value;
  if (!known) return <p class="nothing">This recording has no verdicts.</p>;
  const { properties, steps = [], history } = known;
  return (
    <div class="verdicts-view">
      {properties.length > 0 && <Properties properties={properties} />}
      {steps.length > 0 && <Steps steps={steps} {...circleOf(known)} />}
      {history && <HistoryView history={history} />}
    </div>
  );
}

/** The concurrent commands of a test of a real system. A list repeats the labels that the intervals cut off. */
export function ClientsView() {
  const history = verdicts.value?.history;
  if (!history) return null;
  return (
    <div class="verdicts-view">
      <HistoryView history={history} />
      <ul aria-label="Commands and their results">
        {history.operations.map((operation) => (
          <li key={operation.records[0]}>{wordsOfOperation(operation)}</li>
        ))}
      </ul>
    </div>
  );
}

const circleOf = ({ circleFrom }: Verdicts) => (circleFrom === undefined ? {} : { circleFrom });

const RANK = { violated: 0, open: 2, holds: 1 } as const;

function Properties({ properties }: { properties: readonly JudgedProperty[] }) {
  const sorted = properties.toSorted((a, b) => RANK[a.verdict] - RANK[b.verdict]);
  return (
    <section class="properties" aria-label="Properties">
      <h2>Properties</h2>
      <ul>
        {sorted.map((property) => (
          <Property key={`${property.kind} ${property.name}`} property={property} />
        ))}
      </ul>
    </section>
  );
}

function Property({ property }: { property: JudgedProperty }) {
  const { name, kind, source, about, verdict, message, at } = property;
  const status = propertyStatusAt(property, cursor.value);
  const text = (
    <>
      <VerdictIcon verdict={verdict} />
      <span class="property-name">{name}</span>
      <span class="property-kind">
        {kind}
        {source && `, ${source}`}
      </span>
      {STATUS_LABELS[status] !== '' && <span class={`here ${status}`}>{STATUS_LABELS[status]}</span>}
    </>
  );
  return (
    <li class={`property ${verdict}`}>
      {at ? (
        <button
          class="property-go"
          type="button"
          title={verdict === 'violated' ? 'Go to the first violation' : 'Go to the step that reached it'}
          onClick={() => goToStep(at)}
        >
          {text}
        </button>
      ) : (
        <div class="property-line">{text}</div>
      )}
      <Strip property={property} />
      {about && <p>{about}</p>}
      {message && <p>{message}</p>}
    </li>
  );
}

/** A strip that shows where in the run a property holds, with the cursor marked. */
function Strip({ property }: { property: JudgedProperty }) {
  const length = storedRecordRange.value.length;
  const stretches = propertySegments(property, length);
  if (stretches.length === 0) return null;
  const isWanted = property.kind === 'sometimes' || property.kind === 'eventually' || property.kind === 'leadsTo';
  return (
    <svg class="strip" viewBox="0 0 1000 10" preserveAspectRatio="none" aria-hidden="true">
      {stretches.map(({ from, to, holds }) => (
        <rect
          key={from}
          class={holds ? 'holds' : isWanted ? 'notYet' : 'broken'}
          x={from * 1000}
          y={holds ? 3 : 0}
          width={Math.max(4, (to - from) * 1000)}
          height={holds ? 4 : 10}
        />
      ))}
      <rect
        class="cursor"
        x={Math.min(997, (cursor.value / Math.max(1, length)) * 1000 - 1)}
        y={0}
        width={3}
        height={10}
      />
    </svg>
  );
}

/** Lists the steps of a model run, with buttons to move through them. */
function Steps({ steps, circleFrom }: { steps: readonly DescribedStep[]; circleFrom?: number }) {
  const here = stepAt(steps, cursor.value);
  const move = (by: 1 | -1) => {
    const to = adjacentStepEnd(steps, cursor.value, by);
    if (to !== undefined) goToStep(steps[stepAt(steps, to)]?.records ?? [to - 1, to]);
  };
  return (
    <section class="steps" aria-label="Steps of the run">
      <h2>Steps</h2>
      <div class="walk">
        <button
          type="button"
          data-unpictured
          disabled={adjacentStepEnd(steps, cursor.value, -1) === undefined}
          onClick={() => move(-1)}
        >
          Previous step
        </button>
        <button
          type="button"
          data-unpictured
          disabled={adjacentStepEnd(steps, cursor.value, 1) === undefined}
          onClick={() => move(1)}
        >
          Next step
        </button>
        <output class="walk-place">
          {here < 0
            ? `start of ${steps.length} steps`
            : `step ${here + 1} of ${steps.length}: ${shortenTimerNames(steps[here]?.text ?? '')}`}
        </output>
      </div>
      <ol>
        {steps.map(({ records: [from, to], action, text }, index) => (
          <li key={index} class={index > here ? 'ahead' : ''} aria-current={index === here ? 'step' : undefined}>
            {circleFrom === from && <span class="circle">cycle: repeats forever from here</span>}
            <button type="button" class="step-go" onClick={() => goToStep([from, to])}>
              <span class={`action ${action}`}>{action}</span>
              {shortenTimerNames(text)}
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
