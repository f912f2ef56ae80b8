import type { Chart } from '@synod/protocol';
import {
  type PlacedTransition,
  pathToState,
  shortStateName,
  transitionsByRef,
} from '../../../src/model/chart/lookup.ts';
import { triggerText } from '../../../src/model/chart/rows.ts';
import { ChartLink } from './source-lines.tsx';

/** Whether `reenter` makes a transition leave its source, although all its targets are in that state. */
const reentersSource = (chart: Chart, { state, transition: { reenter, targets } }: PlacedTransition): boolean =>
  reenter && targets.length > 0 && targets.every((each) => pathToState(chart, each).includes(state));

/** The transitions into a state and out of it. The ways out include those of its parents. */
export function StateWays({ chart, id }: { chart: Chart; id: string }) {
  const path = pathToState(chart, id);
  const isInside = (other: string) => pathToState(chart, other).some((each) => each.id === id);
  const all = [...transitionsByRef(chart).values()];
  // An inner handler without a guard takes the event first, unless another region passes it up.
  const isOverridden = ({ state, transition }: PlacedTransition) => {
    const at = path.indexOf(state);
    const inner = path.slice(at + 1).flatMap(({ transitions }) => transitions);
    if (transition.kind === 'after' || path.slice(at, -1).some(({ kind }) => kind === 'parallel')) return false;
    return inner.some(
      ({ kind, event, guard }) => kind === transition.kind && event === transition.event && guard === undefined,
    );
  };
  // A transition from a child to the state itself does so even without `reenter`.
  const entersAgain = (way: PlacedTransition) =>
    way.state.id === id ? reentersSource(chart, way) : isInside(way.state.id) && way.transition.targets.includes(id);
  const histories = path
    .slice(0, -1)
    .flatMap((owner) =>
      owner.states.flatMap((each) =>
        each.history === 'deep' || (each.history && owner === path.at(-2)) ? each.id : [],
      ),
    );
  const ways = {
    back: all.filter(({ transition }) => transition.targets.some((each) => each !== id && histories.includes(each))),
    in: all.filter(({ state, transition }) => !isInside(state.id) && transition.targets.some(isInside)),
    out: all.filter(({ state, transition }) => isInside(state.id) && !transition.targets.every(isInside)),
    again: all.filter(entersAgain),
    stay: all.filter((way) => way.state.id === id && way.transition.targets.every(isInside) && !entersAgain(way)),
    above: all.filter(
      ({ state, transition }) => state.id !== id && path.includes(state) && !transition.targets.every(isInside),
    ),
  };
  const parent = path.at(-2);
  const kind = path.at(-1)?.kind;
  const isRoot = parent === chart.root;
  const isInitial = parent?.initial === id || (parent?.kind === 'parallel' && kind !== 'history');
  const takesEvents = kind !== 'history' && !(kind === 'final' && isRoot);
  const list = (title: string, listed: readonly PlacedTransition[]) =>
    listed.length > 0 && (
      <>
        <h3>{title}</h3>
        <ul aria-label={title}>
          {listed.map((way) => (
            <Way key={way.transition.ref} {...{ chart, id, way }} />
          ))}
        </ul>
      </>
    );
  return (
    <>
      {parent && isInitial && <p>{isRoot ? 'The machine' : shortStateName(chart, parent.id)} starts here.</p>}
      {list('Ways in', ways.in)}
      {list('May return here by history', ways.back)}
      {list('Ways out', ways.out)}
      {list('Leaves the state and enters it again', ways.again)}
      {list('Stays in the state', ways.stay)}
      {takesEvents &&
        list(
          'Transitions of its parents',
          ways.above.filter((way) => !isOverridden(way)),
        )}
    </>
  );
}

interface WayProps {
  readonly chart: Chart;
  /** The state of the card, which needs no name. */
  readonly id: string;
  readonly way: PlacedTransition;
  readonly note?: string;
}

export function Way({ chart, id, way, note }: WayProps) {
  const { state, transition } = way;
  const source = state === chart.root ? 'the root' : shortStateName(chart, state.id);
  const targets = transition.targets.filter((each) => each !== id).map((each) => shortStateName(chart, each));
  return (
    <li>
      <span>
        <b>{(transition.kind === 'after' ? 'after ' : '') + triggerText(chart, transition.ref)}</b>
        {state.id !== id && ` from ${source}`}
        {targets.length > 0 && ` → ${targets.join(', ')}`}
        {reentersSource(chart, way) && <p>Re-enters {source}, which restarts its timers and invoked actors.</p>}
        {note && <p>{note}</p>}
      </span>
      <ChartLink part={transition.ref} />
    </li>
  );
}
