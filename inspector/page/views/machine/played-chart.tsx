import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { MachinePageState, ShownMachine } from '../../../src/model/system/machine-page.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { InteractiveChart } from '../charts/detailed-chart.tsx';
import { chartKey } from '../charts/layouts.ts';
import { chosenMachine, take } from './connection.ts';
import { markFindings, markOffers, offerFor, refsOf } from './marks.ts';

/** The attributes that change when the chart is laid out again. */
const LAYOUT = ['data-refs', 'data-state', 'transform', 'viewBox'];

interface ChartProps {
  readonly state: MachinePageState;
  readonly machine: ShownMachine;
}

/** The pane with the chart of the root or of a child. */
export function ChartPane({ state, machine }: ChartProps) {
  const machines = state.view?.machines ?? [];
  return (
    <section class="machine-pane machine-chart" aria-label="Chart">
      <header>
        <h2>Chart</h2>
        {machines.length > 1 && (
          <select
            aria-label="Actor"
            value={machine.id}
            onChange={(event) => (chosenMachine.value = event.currentTarget.value)}
          >
            {machines.map(({ id, name }) => (
              <option key={id} value={id}>
                {name || (state.selected.name ?? 'root')}
              </option>
            ))}
          </select>
        )}
        <span class="empty space">Promises and effects do not run here.</span>
      </header>
      <MarkedChart key={machine.id} {...{ state, machine }} />
    </section>
  );
}

function MarkedChart({ state, machine }: ChartProps) {
  const host = useRef<HTMLDivElement>(null);
  const choices = state.view?.choices ?? [];
  // Each frame has a copy of the chart. A save must not remount the map, which holds the user's place.
  const chart = useMemo(() => machine.chart, [chartKey(machine.chart)]);
  const actor = useMemo(() => actorOf({ ...machine, chart }), [chart, JSON.stringify(machine.state)]);
  useLayoutEffect(() => {
    const element = host.current as HTMLElement;
    const mark = () => {
      markOffers(element, machine, choices);
      markFindings(element, machine, state.check?.findings ?? []);
      observer.takeRecords();
    };
    const observer = new MutationObserver(mark);
    observer.observe(element.querySelector('.explained') ?? element, {
      subtree: true,
      childList: true,
      attributeFilter: LAYOUT,
    });
    mark();
    return () => observer.disconnect();
  }, [state, machine]);
  const activate = (event: Event): void => {
    const target =
      event.target instanceof Element ? event.target.closest('.finding-badge, [data-offer], .label') : null;
    const index = target?.getAttribute('data-index');
    const offer = target && offerFor(refsOf(target), machine, choices);
    if (index) document.querySelector<HTMLElement>(`#finding-${index} :is(button, a)`)?.click();
    else if (offer) take(offer.choice, offer.sample);
    if (index || offer) event.preventDefault();
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: it takes the events of the buttons inside the chart
    <div
      ref={host}
      class={state.checking === 'done' ? 'charts' : 'charts outdated-marks'}
      onClick={activate}
      onKeyDown={(event) => (event.key === 'Enter' || event.key === ' ') && activate(event)}
    >
      <div class="large">
        <InteractiveChart actor={actor} highlighted={machine.state !== null} hasSteps={false} />
      </div>
    </div>
  );
}

const actorOf = ({ id, chart, state }: ShownMachine): TracedActor => ({
  address: id,
  protocol: chart.id,
  chart,
  state,
  context: {},
  phase: 'running',
  at: 0,
  lastTransitions: [],
  lastGuards: [],
  counts: [],
  timers: {},
  members: {},
});
