import type { Chart } from '@synod/protocol';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { pathToState, shortStateName, stateLabel } from '../../../src/model/chart/lookup.ts';
import type { ShownMachine } from '../../../src/model/system/machine-page.ts';
import { ChartLink } from './source-lines.tsx';
import { StateRoute } from './state-route.tsx';
import { StateWays } from './state-ways.tsx';

const GAP = 12;

const boxOf = (id: string) =>
  document.querySelector<SVGElement>(`.machine-chart .state[data-state="${CSS.escape(id)}"]`);

/** Returns the state that a click chooses. In an active state, a click on a row is a step. */
function stateChosenBy({ target, defaultPrevented }: Event, chart: Chart): string | undefined {
  if (!(target instanceof Element)) return undefined;
  const box = target.closest('.machine-chart :is(.state, .edge)');
  const isIdleRow = target.closest('.row') && !target.closest('.jump') && !box?.matches('.active');
  const id = (isIdleRow || !defaultPrevented) && box?.getAttribute('data-state');
  return id && id !== chart.root.id ? id : undefined;
}

/** The card that a click on a state opens. */
export function StateCard({ machine }: { machine: ShownMachine }) {
  const [id, setId] = useState<string>();
  useEffect(() => {
    const onClick = (event: Event) => {
      const isInside = event.composedPath().some((each) => each instanceof Element && each.matches('.state-card'));
      if (!isInside) setId(stateChosenBy(event, machine.chart));
    };
    const listening = new AbortController();
    document.addEventListener('click', onClick, listening);
    document.addEventListener('keydown', ({ key }) => key === 'Escape' && setId(undefined), listening);
    return () => listening.abort();
  }, [machine.chart.root.id]);
  if (id === undefined || pathToState(machine.chart, id).length === 0) return null;
  return <OpenCard key={id} {...{ machine, id }} onClose={() => setId(undefined)} />;
}

function OpenCard({ machine, id, onClose }: { machine: ShownMachine; id: string; onClose(): void }) {
  const card = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = card.current as HTMLElement;
    let frame = 0;
    // The chart can move at any time.
    const follow = () => {
      const box = boxOf(id);
      box?.toggleAttribute('data-chosen', true);
      if (box) placeBeside(element, box);
      frame = requestAnimationFrame(follow);
    };
    follow();
    element.querySelector<HTMLElement>('.go-here')?.focus({ preventScroll: true });
    return () => {
      cancelAnimationFrame(frame);
      boxOf(id)?.removeAttribute('data-chosen');
      if (element.contains(document.activeElement)) boxOf(id)?.focus({ preventScroll: true });
    };
  }, []);
  const name = stateLabel(machine.chart, id);
  const description = pathToState(machine.chart, id).at(-1)?.description;
  return (
    <div ref={card} class="state-card" role="dialog" aria-label={`State ${name}`}>
      <header>
        <strong title={name}>{shortStateName(machine.chart, id)}</strong>
        <ChartLink part={id} />
        {boxOf(id)?.closest('[data-overview]') && (
          <button type="button" onClick={() => boxOf(id)?.dispatchEvent(new MouseEvent('dblclick', { bubbles: true }))}>
            Show details
          </button>
        )}
        <button type="button" aria-label="Close" onClick={onClose}>
          ×
        </button>
      </header>
      {description && <p class="state-description">{description}</p>}
      <StateRoute {...{ machine, id }} onGo={onClose} />
      <StateWays chart={machine.chart} id={id} />
    </div>
  );
}

/** Puts the card to the left of a state, or else to its right, and keeps it on the chart. */
function placeBeside(card: HTMLElement, state: Element): void {
  const area = (state.closest('.map-area') ?? document.body).getBoundingClientRect();
  const box = state.getBoundingClientRect();
  const before = box.left - GAP - card.offsetWidth;
  const left = before >= area.left + GAP ? before : box.right + GAP;
  const within = (wanted: number, least: number, most: number) => Math.max(least + GAP, Math.min(wanted, most - GAP));
  card.style.left = `${within(left, area.left, area.right - card.offsetWidth)}px`;
  card.style.top = `${within(box.top, area.top, area.bottom - card.offsetHeight)}px`;
}
