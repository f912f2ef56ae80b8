import { upTo } from '@synod/protocol';
import { AXIS_STYLE, COLOURS, drawSvg, INK_COLOUR, plotLegend, titleAt } from '../plot/chart.ts';
import { arrowShape, labelShape, lineShape, type PlotPoint } from '../plot/shapes.ts';
import type { SentVote, UndecidedRun } from './lasso.ts';
import { coinLabel, type FlpReport } from './report.ts';
import type { Trial } from './trials.ts';

const WIDTH = 860;
const HEIGHT = 560;
const LEFT = 56;
const RIGHT = 16;
/** In pixels: the y of the first process lane, the lane spacing, and the top of the plot. */
const LANES = 84;
const LANE = 44;
const PLOT = 250;
const ROUNDS = 12;

/** Draws the lasso, and below it how many of the simulated runs are still undecided after each round. */
export function drawFlp({ lasso, trials }: FlpReport): string {
  const series = trials.filter(({ crashed }) => crashed === 0).map(undecided);
  return drawSvg(WIDTH, HEIGHT, {
    title: [
      titleAt('The coin always shows 0: a run that never decides. Arrows show whose message arrives first.', LEFT),
      { ...titleAt('Simulated runs of three processes: a random coin decides on the ring too', LEFT), top: PLOT },
    ],
    graphic: lassoShapes(lasso),
    legend: { ...plotLegend(series.map(({ name }) => name)), itemGap: 32 },
    grid: { left: LEFT, right: RIGHT, top: PLOT + 40, bottom: 80 },
    xAxis: { ...AXIS_STYLE, type: 'value', name: 'rounds', nameGap: 26, max: ROUNDS, interval: 1 },
    yAxis: { ...AXIS_STYLE, type: 'value', name: '% of runs undecided', nameGap: 36, max: 100, interval: 25 },
    series,
  });
}

const undecided = (trial: Trial) => ({
  type: 'line',
  silent: true,
  symbol: 'circle',
  name: `coin ${coinLabel(trial)},\n${trial.network} network`,
  data: [0, ...upTo(ROUNDS)].map((round) => [
    round,
    100 * (1 - trial.rounds.filter((decided) => decided <= round).length / trial.runs),
  ]),
});

const colourOf = ({ value }: SentVote) => (value === '?' ? INK_COLOUR : COLOURS[value]);

/** Draws the votes of the undecided run, with one lane per process and two columns per round. */
function lassoShapes({ votes, cycle }: UndecidedRun): object[] {
  const nodes = [...new Set(votes.map(({ node }) => node))].sort();
  // Draw up to the last round that every process has begun. That round repeats an earlier one.
  const last = Math.min(...nodes.map((node) => votes.findLast((vote) => vote.node === node)?.round ?? 0));
  const width = (WIDTH - LEFT - RIGHT) / (2 * last - 1);
  const xOf = (round: number, type: SentVote['type'] = 'Report') =>
    LEFT + width * (2 * round - (type === 'Report' ? 1.5 : 0.5));
  const yOf = (node: string) => LANES + LANE * nodes.indexOf(node);
  const bottom = LANES + LANE * (nodes.length - 1) + 14;
  const casts = votes.flatMap((vote): object[] => {
    const { node, round, type, value, counted } = vote;
    const x = xOf(round, type);
    if (x > xOf(last)) return [];
    const sent = labelShape([x, yOf(node)], `${value}`, colourOf(vote));
    const first = votes.find((other) => other.node === counted && other.round === round && other.type === type);
    if (!first || round === last) return [sent];
    return [sent, ...arrowShape([x + 8, yOf(first.node)], [x + width - 8, yOf(node)], colourOf(first))];
  });
  const from = xOf(last);
  const to = xOf(last - cycle.rounds);
  const back: PlotPoint[] = [
    [from, bottom],
    [from, bottom + 20],
    [to, bottom + 20],
  ];
  return [
    ...nodes.map((node) => labelShape([LEFT - 16, yOf(node)], node)),
    ...upTo(last).map((round) => labelShape([xOf(round), LANES - 40], `round ${round}`)),
    labelShape([xOf(1), LANES - 22], 'report'),
    labelShape([xOf(1, 'Proposal') + 4, LANES - 22], 'proposal'),
    ...casts,
    lineShape(back),
    ...arrowShape([to, bottom + 20], [to, bottom]),
    labelShape([(from + to) / 2, bottom + 32], `round ${last} is like round ${last - cycle.rounds}, and so on forever`),
  ];
}
