import type { Chart } from '@synod/protocol';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Drawing } from '../../../src/model/chart/drawing.ts';
import type { LiveChart } from '../../../widgets/chart/live-chart.ts';
import { ChartMap } from '../../../widgets/chart/map.ts';
import { cachedChartLayout, chartKey } from './layouts.ts';
import { foldedStatesOf, setFolded } from './options.ts';

/** Figures are large, and are compared at a glance, so their chart may start smaller. */
const LEAST_SCALE_OF_FIGURES = 0.75;

interface ShownMap {
  readonly map: ChartMap;
  readonly drawing?: Drawing;
  readonly live?: LiveChart;
  /** The text that stands in for the drawing. */
  readonly notice?: string;
}

/** Lays out a chart, and shows it in a map. The previous drawing stays until the next is ready. */
export function useChartMap(given: Chart, label: string, hasFigures = false): ShownMap {
  const chart = useMemo(() => given, [chartKey(given)]);
  const latest = useRef(chart);
  latest.current = chart;
  const [shown, setShown] = useState<ShownMap>(() => ({
    map: new ChartMap({
      isEmbedded: false,
      leastScale: hasFigures ? LEAST_SCALE_OF_FIGURES : undefined,
      onFold: (id, isFolded) => setFolded(latest.current, id, isFolded),
    }),
    notice: 'Drawing …',
  }));
  const { map } = shown;
  const folded = foldedStatesOf(chart);
  useLayoutEffect(() => {
    let isCurrent = true;
    map.pane.ariaBusy = 'true';
    cachedChartLayout(chart, folded, hasFigures)
      .then((drawing) => isCurrent && setShown({ map, drawing, live: map.show(chart, drawing, label) }))
      .catch((error: unknown) => {
        if (!isCurrent) return;
        map.clear();
        setShown({ map, notice: `CHART_LAYOUT_FAILED: ${String(error)}` });
      })
      .finally(() => isCurrent && map.pane.setAttribute('aria-busy', 'false'));
    return () => {
      isCurrent = false;
    };
  }, [chart, label, JSON.stringify(folded)]);
  return shown;
}

/** A map below a bar that has `children` and the map's tools. */
export function MapView({ map, notice, children }: ShownMap & { readonly children: ComponentChildren }) {
  const [bar, frame] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  useLayoutEffect(() => {
    bar.current?.append(map.tools);
    frame.current?.append(map.area);
  }, [map]);
  return (
    <>
      <div class="map-bar" ref={bar}>
        {children}
      </div>
      <div class="explained" ref={frame}>
        {notice && <p class="empty">{notice}</p>}
      </div>
    </>
  );
}
