import { useEffect, useState } from 'preact/hooks';
import { activeStates } from '../../../src/model/chart/active.ts';
import { pathToState, transitionsByRef } from '../../../src/model/chart/lookup.ts';
import { pluralize } from '../../../src/model/narrator/phrases.ts';
import type { FoundRoute, GuideAnswers } from '../../../src/model/system/machine-guide.ts';
import type { ShownMachine } from '../../../src/model/system/machine-page.ts';
import { connected } from '../../state/store.ts';
import { pageState, request } from './connection.ts';
import { ask, codeVersion } from './questions.ts';
import { Way } from './state-ways.tsx';

type Route = GuideAnswers['route'];

/** A search shows its obstacles after this many answers, so that those of a short search do not flash up. */
const QUIET_ANSWERS = 6;
const SEARCHING: Route = { kind: 'searching', obstacles: [] };
const unknown = (text: string): Route => ({ kind: 'unknown', obstacles: [{ text }] });

/** Keeps asking for a run to a state. The server searches only while a page asks. */
function useRoute(actor: string, state: string, isNeeded: boolean): Route {
  const { view, input, problem, isLoading } = pageState.value ?? {};
  const version = codeVersion.value;
  const key = JSON.stringify([version, input, view?.steps, isNeeded]);
  const [known, setKnown] = useState({ key, route: SEARCHING });
  useEffect(() => {
    let isWanted = isNeeded && version !== undefined;
    const search = async () => {
      for (let count = 0; isWanted; count++) {
        const route = await ask({ about: 'route', actor, state }).catch(({ message }: Error) => unknown(message));
        if (isWanted && (route.kind !== 'searching' || count >= QUIET_ANSWERS)) setKnown({ key, route });
        if (route.kind !== 'searching') return;
      }
    };
    void search();
    return () => {
      isWanted = false;
      setKnown({ key, route: SEARCHING });
    };
  }, [key]);
  if (!connected.value) return unknown('The page is not connected.');
  if (problem !== undefined && !isLoading) return unknown('Correct the error first.');
  return known.key === key ? known.route : SEARCHING;
}

/** The button that plays a run to a state, or else what stands in the way. */
export function StateRoute({ machine, id, onGo }: { machine: ShownMachine; id: string; onGo(): void }) {
  const { chart } = machine;
  const hasFailed = pageState.value?.view?.error !== undefined;
  const isHere = !hasFailed && machine.state !== null && activeStates(chart, machine.state).includes(id);
  const route = useRoute(machine.id, id, !isHere);
  const [isPressed, setPressed] = useState(false);
  const go = () => {
    request({ type: 'go', actor: machine.id, state: id });
    onGo();
  };
  // A press during the search counts, unless the user must first learn that the run restarts.
  useEffect(() => {
    if (isPressed && route.kind === 'found' && !route.restarts) go();
    if (route.kind !== 'searching') setPressed(false);
  }, [isPressed, route]);
  const obstacles = isHere || route.kind === 'found' ? [] : route.obstacles;
  return (
    <div aria-live="polite" data-route={isHere ? 'here' : route.kind}>
      <button
        type="button"
        class="go-here"
        aria-disabled={isHere || route.kind === 'unknown'}
        onClick={() => (route.kind === 'found' ? go() : setPressed(!isHere))}
      >
        {isHere ? 'You are here' : labelOf(route)}
      </button>
      {route.kind === 'found' && <RouteNotes route={route} />}
      {route.kind !== 'searching' || isHere ? (
        <CheckNote {...{ chart, id }} hasRun={isHere || route.kind === 'found'} />
      ) : null}
      {obstacles.length > 0 && (
        <>
          <h3>{route.kind === 'searching' ? 'In the way so far' : 'In the way'}</h3>
          <ul aria-label="In the way">
            {obstacles.map(({ transition = '', text }) => {
              const way = transitionsByRef(chart).get(transition);
              return way ? <Way key={transition} {...{ chart, id, way }} note={text} /> : <li key={text}>{text}</li>;
            })}
          </ul>
        </>
      )}
    </div>
  );
}

/** Says so if the check has another result. It lacks the user's own values, and its search can be longer. */
function CheckNote({ chart, id, hasRun }: { chart: ShownMachine['chart']; id: string; hasRun: boolean }) {
  const { check, checking } = pageState.value ?? {};
  if (!check || checking !== 'done') return null;
  if (!hasRun) return check.reachedStates.includes(id) ? <p>The check has reached this state.</p> : null;
  const path = pathToState(chart, id).map((state) => state.id);
  const places = check.findings.flatMap(({ kind, places }) => (kind === 'unreached' ? places : []));
  const isMissed = places.some((each) => each.chart === chart.id && path.includes(each.state));
  return isMissed ? <p>The check did not reach this state, because it did not try this run.</p> : null;
}

function labelOf(route: Route): string {
  if (route.kind === 'found') return `Go here: ${pluralize(route.steps, 'step')}`;
  return route.kind === 'searching' ? 'Searching for a run …' : 'No run is known';
}

const RouteNotes = ({ route: { restarts, hasOtherInput, isPassing } }: { route: FoundRoute }) => (
  <>
    {restarts && <p>This restarts the machine{hasOtherInput && ' with another input'}. Undo returns to your run.</p>}
    {isPassing && <p>The run passes through this state, and does not stay in it.</p>}
  </>
);
