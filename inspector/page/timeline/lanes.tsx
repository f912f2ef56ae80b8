import { computed, effect } from '@preact/signals';
import { isStatusChart } from '@synod/protocol/internal/observer';
import { useEffect, useRef } from 'preact/hooks';
import { activeStates } from '../../src/model/chart/active.ts';
import { stateHue } from '../../src/model/chart/state-hues.ts';
import { FONT_FAMILY } from '../../src/model/spacetime/pen.ts';
import { STATE_DOWN, STATE_STOPPED, type StateChanges } from '../../src/model/spacetime/state-history.ts';
import { byName } from '../../src/model/system/by-name.ts';
import type { TracedNode } from '../../src/model/system/state.ts';
import { shownRunEnd, showsApp } from '../state/app-runs.ts';
import { shortAddress, showsActorsAsNodes, singleNode } from '../state/single-node.ts';
import { stateHistory } from '../state/state-history.ts';
import { finalSystem, mainActorOf, trace } from '../state/store.ts';
import { theme } from '../state/theme.ts';
import { throttle } from '../state/throttle.ts';
import type { ElementSize } from '../ui/element-size.ts';
import { laneSegments, namedStates } from './segments.ts';
import { visibleRange } from './zoom.ts';

/** A timeline lane for a node, or for an actor in a single-node run. A node with several shards has one stripe each. */
interface Lane {
  readonly name: string;
  readonly actors: readonly string[];
  /** Whether the protocol's health depends on this lane. Other lanes, such as clients, are dimmed. */
  readonly matters: boolean;
}

/** Maximum number of lanes that are labelled individually. */
export const MAX_NAMED_LANES = 9;
/** The height in pixels from which an app's lane names its states. */
export const LABELLED_LANE = 17;
const MAX_STRIPES = 4;
/**
 * Minimum time between redraws of many lanes. A few lanes are redrawn every frame, in sync with the bands and flags.
 */
const PAUSE_MS = 250;

function laneOf(view: TracedNode): Lane {
  const leading = Object.values(view.actors).filter(({ chart }) => chart.view?.health !== undefined);
  const actors = leading.length > 0 ? leading.slice(0, MAX_STRIPES) : [mainActorOf(view) ?? []].flat();
  return { name: view.node, actors: actors.map(({ address }) => address), matters: leading.length > 0 };
}

/** The actors of the single node, or of an app's shown run, at its end. */
const finalActors = computed(() => {
  const system = shownRunEnd.value === undefined ? finalSystem.value : trace.value.systemAt(shownRunEnd.value);
  return system[singleNode.value ?? '']?.actors ?? {};
});

/** The lanes as JSON. Strings compare by value, so the signal changes only with the content. */
const written = computed(() => {
  const nodes = Object.values(finalSystem.value);
  if (!showsActorsAsNodes.value) return JSON.stringify(nodes.map(laneOf));
  const machines = Object.values(finalActors.value).filter(({ chart }) => !isStatusChart(chart));
  return JSON.stringify(
    machines
      .slice(0, MAX_NAMED_LANES)
      .map(({ address }): Lane => ({ name: shortAddress(address), actors: [address], matters: true })),
  );
});

export const timelineLanes = computed((): readonly Lane[] => {
  const all = JSON.parse(written.value) as Lane[];
  return showsActorsAsNodes.value
    ? all
    : all.sort((a, b) => Number(b.matters) - Number(a.matters) || byName(a.name, b.name));
});

/** A thin line for each node in the colours of its states, dashed while it is down. */
export function TimelineLanes({ width, height }: ElementSize) {
  const host = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    let frame: number | undefined;
    const paint = (): void => {
      frame = undefined;
      if (host.current) draw(host.current, { width, height });
    };
    const throttled = throttle(paint, PAUSE_MS);
    const stop = effect(() => {
      void [stateHistory.value, visibleRange.value, theme.value];
      if (timelineLanes.value.length > MAX_NAMED_LANES) throttled.request();
      else frame ??= requestAnimationFrame(paint);
    });
    return () => {
      stop();
      throttled.cancel();
      if (frame !== undefined) cancelAnimationFrame(frame);
    };
  }, [width, height]);
  return <canvas ref={host} />;
}

function draw(canvas: HTMLCanvasElement, { width, height }: ElementSize): void {
  const pen = canvas.getContext('2d');
  if (!pen) return;
  [canvas.width, canvas.height] = [Math.round(width * devicePixelRatio), Math.round(height * devicePixelRatio)];
  pen.scale(devicePixelRatio, devicePixelRatio);
  const style = getComputedStyle(canvas);
  const colours = new Map<string, string>();
  const colour = (ink: string): string =>
    colours.get(ink) ?? (colours.set(ink, style.getPropertyValue(`--${ink}`)).get(ink) as string);
  const { history, hues } = stateHistory.peek();
  const all = timelineLanes.peek();
  const apart = height / all.length;
  const isFew = all.length <= MAX_NAMED_LANES;
  const isLabelled = showsApp.peek() && apart >= LABELLED_LANE;
  const thick = isLabelled ? LABELLED_LANE - 2 : isFew ? Math.min(8, apart - 5) : Math.max(apart * 0.8, apart - 2);
  for (const [row, { actors, matters }] of all.entries())
    for (const [stripe, address] of actors.entries()) {
      const actor = trace.peek().names.known(address) ?? 0;
      const states = history.of(actor);
      const bars = states && showsApp.peek() ? appBars(address, states) : undefined;
      const own = bars?.changes ?? states;
      const tall = thick / actors.length;
      const top = (row + 0.5) * apart - thick / 2 + stripe * tall;
      for (const { left, right, state } of own ? laneSegments(own, visibleRange.peek(), width, isFew ? 3 : 8) : []) {
        if (state === STATE_STOPPED || (state === STATE_DOWN && !isFew)) continue;
        const ink = state === STATE_DOWN ? 'edge' : (bars?.ink(state) ?? hues.state(actor, state));
        pen.fillStyle = colour(ink);
        // The first state is the most common, so it is muted to make the others stand out.
        pen.globalAlpha = !matters && all[0]?.matters ? 0.22 : ink === 'hue-0' ? 0.45 : matters ? 1 : 0.7;
        if (bars && isLabelled && state !== STATE_DOWN)
          drawLabelled(pen, new DOMRect(left, top, right - left, tall), bars.label(state), colour('text'));
        else if (state !== STATE_DOWN) pen.fillRect(left, top, right - left, tall);
        else for (let x = left; x < right; x += 8) pen.fillRect(x, top + tall / 2 - 0.5, Math.min(4, right - x), 1);
      }
    }
}

/** The bars of an app's machine. Those of a parallel machine have the names and colours of one region. */
function appBars(address: string, all: StateChanges) {
  const chart = finalActors.peek()[address]?.chart;
  const regions = chart?.root.kind === 'parallel' ? chart.root.states : [];
  const textOf = (state: number) => trace.peek().states.text(state);
  const { region, keys, ...changes } = namedStates(
    all,
    textOf,
    regions.map(({ key }) => key),
  );
  const root = regions.find(({ key }) => key === region);
  return {
    changes,
    label: (state: number) => [region, keys.get(state)].filter(Boolean).join(' · '),
    ink: (state: number) => chart && root && stateHue(chart, activeStates({ ...chart, root }, keys.get(state))),
  };
}

/** Draws a pale bar, with its name if that fits. */
function drawLabelled(
  pen: CanvasRenderingContext2D,
  { x, y, width, height }: DOMRect,
  name: string,
  ink: string,
): void {
  pen.globalAlpha = 0.3;
  pen.fillRect(x, y, width, height);
  Object.assign(pen, { globalAlpha: 1, fillStyle: ink, font: `11px ${FONT_FAMILY}` });
  if (pen.measureText(name).width + 8 < width) pen.fillText(name, x + 4, y + height - 4);
}
