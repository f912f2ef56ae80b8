import { COLOURS, drawSvg, INK_COLOUR } from '../plot/chart.ts';
import { arrowShape, crossShape, labelShape, lineShape, type PlotPoint } from '../plot/shapes.ts';
import type { BoundResult, GeneralsReport } from './measure.ts';

const [ALARM, MESSAGE] = COLOURS;
const COLUMNS = 6;
/** The width of a panel, the height of one messenger's arrow, and the top and bottom margins. */
const WIDTH = 144;
const WAY = 28;
const HEAD = 52;
const FOOT = 56;

/** Draws the run of each bound as a space-time diagram, with time downwards. */
export function drawGenerals({ bounds }: GeneralsReport): string {
  const graphic: object[] = [];
  let top = 0;
  for (let first = 0; first < bounds.length; first += COLUMNS) {
    const row = bounds.slice(first, first + COLUMNS);
    const dawn = top + HEAD + WAY * Math.max(...row.map(({ run }) => run.length)) + 12;
    graphic.push(...row.flatMap((bound, column) => panel(bound, [(column + 0.5) * WIDTH, top], dawn)));
    top = dawn + FOOT;
  }
  return drawSvg(WIDTH * Math.min(COLUMNS, bounds.length), top, { graphic });
}

function panel({ messengers, run, attacksAlone }: BoundResult, [middle, top]: PlotPoint, dawn: number): object[] {
  const xOf = (general: string) => middle + (general === 'A' ? -40 : 40);
  const lanes = ['A', 'B'].flatMap((general) => {
    const x = xOf(general);
    const attacks = general === attacksAlone;
    return [
      labelShape([x, top + 36], general),
      lineShape([
        [x, top + 46],
        [x, dawn],
      ]),
      labelShape([x, dawn + 18], attacks ? 'attacks\nalone' : 'stays', attacks ? ALARM : INK_COLOUR),
    ];
  });
  const ways = run.flatMap(({ from, to, captured }, index): object[] => {
    const y = top + HEAD + index * WAY;
    if (!captured) return arrowShape([xOf(from), y], [xOf(to), y + WAY - 4], MESSAGE);
    const end: PlotPoint = [middle, y + WAY / 2];
    return [
      lineShape([[xOf(from), y], end], ALARM),
      ...crossShape(end, ALARM),
      labelShape([middle, y + WAY], 'captured', ALARM),
    ];
  });
  return [labelShape([middle, top + 12], `${messengers} messenger${messengers > 1 ? 's' : ''}`), ...lanes, ...ways];
}
