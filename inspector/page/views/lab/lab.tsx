import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { MAX_STEPS } from '../../../src/model/system/lab.ts';
import {
  lab,
  labBranches,
  labChoices,
  labError,
  labGraph,
  pendingLabRequests,
  savedBranchText,
  sendLabRequest,
  shownBranchId,
} from '../../state/lab.ts';
import { cursor, cursorTime as now, storedRecordRange } from '../../state/store.ts';
import { BranchList } from './branches.tsx';
import { ChoiceList } from './choices.tsx';
import { StateGraphView } from './graph.tsx';

/** How long the cursor must rest before the page requests its choices. */
const REST_MS = 120;

/** The Lab view: the possible next steps, the branches and, for a small model, the state graph. */
export function LabView() {
  const head = lab.value;
  const place = cursor.value;
  const branch = shownBranchId.value;
  const length = storedRecordRange.value.length;
  const isLoaded = labBranches.value.find(({ id }) => id === branch)?.records === length;
  const hasGraph = labGraph.value !== undefined;
  useEffect(() => {
    if (!isLoaded) return;
    const timer = setTimeout(() => sendLabRequest({ ask: 'choices', branch, at: place }), REST_MS);
    return () => clearTimeout(timer);
  }, [place, branch, length, isLoaded, hasGraph]);
  if (!head) return <p class="nothing">This run cannot be continued.</p>;
  const here = labChoices.value?.branch === branch ? labChoices.value.moment : undefined;
  return (
    <div class="lab-view" aria-busy={pendingLabRequests.value > 0}>
      <header class="lab-head">
        <h2>{head.title}</h2>
        {head.graph && !hasGraph && (
          <button type="button" onClick={() => sendLabRequest({ ask: 'graph' })}>
            Show state graph
          </button>
        )}
        {head.counterexample && (
          <button type="button" onClick={() => sendLabRequest({ ask: 'counterexample' })}>
            Show a counterexample
          </button>
        )}
        {pendingLabRequests.value > 0 && <output class="working">working …</output>}
      </header>
      {labError.value !== undefined && (
        <p class="refusal" role="alert">
          {labError.value}
        </p>
      )}
      {savedBranchText.value !== undefined && <output class="saved">{savedBranchText.value}</output>}
      {hasGraph && labGraph.value && <StateGraphView graph={labGraph.value} current={here?.state} />}
      <section class="next" aria-label="Choose what happens next">
        <h2>Choose what happens next</h2>
        {here ? (
          <ChoiceList branch={branch} at={place} moment={here} isStale={labChoices.value?.at !== place} />
        ) : (
          <p class="nothing">…</p>
        )}
        <ContinueForm branch={branch} at={place} isOver={here?.ended !== undefined} />
      </section>
      <BranchList />
    </div>
  );
}

interface ContinueFormProps {
  readonly branch: number;
  readonly at: number;
  readonly isOver: boolean;
}

/** Controls for continuing a run automatically. */
function ContinueForm({ branch, at, isOver }: ContinueFormProps) {
  const steps = useSignal(20);
  const seed = useSignal(1);
  const ms = useSignal(100);
  const head = lab.value;
  if (!head) return null;
  const number = (value: string, most: number): number => Math.max(1, Math.min(most, Math.floor(Number(value)) || 1));
  const atRandom = head.goesOn === 'at random';
  return (
    <fieldset class="go-on" disabled={isOver || pendingLabRequests.value > 0}>
      <label>
        steps
        <input
          type="number"
          min={1}
          max={MAX_STEPS}
          value={steps.value}
          onChange={({ currentTarget }) => {
            steps.value = number(currentTarget.value, MAX_STEPS);
          }}
        />
      </label>
      {atRandom && (
        <label>
          seed
          <input
            type="number"
            min={1}
            value={seed.value}
            onChange={({ currentTarget }) => {
              seed.value = number(currentTarget.value, 2 ** 32 - 1);
            }}
          />
        </label>
      )}
      <button
        type="button"
        onClick={() =>
          sendLabRequest({ ask: 'goOn', branch, at, steps: steps.value, ...(atRandom && { seed: seed.value }) })
        }
      >
        {atRandom ? 'Continue at random' : 'Continue by steps'}
      </button>
      {head.untilMs && (
        <>
          <label>
            ms
            <input
              type="number"
              min={1}
              value={ms.value}
              onChange={({ currentTarget }) => {
                ms.value = number(currentTarget.value, 1e9);
              }}
            />
          </label>
          <button
            type="button"
            onClick={() => sendLabRequest({ ask: 'goOn', branch, at, untilMs: (now.value ?? 0) + ms.value })}
          >
            Continue by time
          </button>
          <button type="button" onClick={() => sendLabRequest({ ask: 'goOn', branch, at })}>
            Continue to the end
          </button>
        </>
      )}
    </fieldset>
  );
}
