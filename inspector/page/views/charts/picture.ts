import { isStatusChart } from '@synod/protocol/internal/observer';
import drawingCss from '../../../src/model/chart/drawing.css?raw';
import { chartHighlightsOf } from '../../../src/model/chart/marks.ts';
import { svgOf } from '../../../src/model/chart/svg.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import themeCss from '../../../widgets/theme.css?raw';
import type { SavableImage } from '../../pictures/picture.ts';
import { shownAppActor } from '../../state/app-events.ts';
import { singleNode } from '../../state/single-node.ts';
import { selectedActor, selectedNode, system } from '../../state/store.ts';
import { theme } from '../../state/theme.ts';
import { cachedChartLayout, shownDrawings } from './layouts.ts';
import { foldedStatesOf, isHeatMapShown } from './options.ts';

/** The actor of a node that the detailed chart shows. */
export function detailedChartActor(node: string): TracedActor | undefined {
  const actors = Object.values(system.value[node]?.actors ?? {});
  const machine = actors.find(({ chart }) => !isStatusChart(chart));
  return actors.find(({ address }) => address === selectedActor.value) ?? machine ?? actors[0];
}

/** The node that the detailed chart shows: the selected or only one. */
export const detailedChartNode = (): string | undefined =>
  [selectedNode.value, singleNode.value].find((node) => node !== undefined && system.value[node]);

/** An image of the whole detailed chart; undefined if none is shown. */
export function chartPicture(): SavableImage | undefined {
  const node = detailedChartNode();
  const actor = shownAppActor.value ?? (node === undefined ? undefined : detailedChartActor(node));
  return actor && { name: actor.address, svg: () => svgOfChart(actor) };
}

async function svgOfChart(actor: TracedActor): Promise<string> {
  const drawing = shownDrawings.get(actor.chart) ?? (await cachedChartLayout(actor.chart, foldedStatesOf(actor.chart)));
  return svgOf(drawing, {
    theme: theme.value,
    css: `${themeCss}\n${drawingCss}`,
    label: `Statechart of ${actor.protocol}`,
    ...chartHighlightsOf(actor, { heat: isHeatMapShown.value }),
  });
}
