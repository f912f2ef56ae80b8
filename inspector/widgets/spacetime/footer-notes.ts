import { samplingNote } from '../../src/model/spacetime/picture.ts';
import type { DrawStats, SpaceTime } from '../../src/model/spacetime/spacetime.ts';

/** A note below the diagram. `name` is its CSS class. */
export interface FooterNote {
  readonly name: string;
  readonly words: string;
}

/** Counts the events before, after and concurrent with the selected record. */
export function causalityNotes({ causality, lanes }: SpaceTime): readonly FooterNote[] {
  if (!causality) return [];
  if (!causality.isClocked)
    return [{ name: 'mute', words: 'The selected record has no vector clock, so the records before it are unknown.' }];
  const { past, future, concurrent } = causality.counts();
  const mute = lanes.lanes.filter(({ isClocked, marks }) => !isClocked && marks.length > 0);
  const names = mute.map(({ name }) => name).join(', ');
  return [
    { name: 'past', words: `↑ ${past.toLocaleString('en')} before` },
    { name: 'future', words: `↓ ${future.toLocaleString('en')} after` },
    {
      name: 'concurrent',
      words: `∥ ${concurrent.toLocaleString('en')} concurrent ${concurrent === 1 ? 'event' : 'events'} (faint)`,
    },
    ...(mute.length > 0 ? [{ name: 'mute', words: `∅ no vector clocks: ${names}` }] : []),
  ];
}

const FATE_SYMBOLS = { 'not delivered': '┈', lost: '╌×', duplicate: '═' };

/** The legend of the line styles that the diagram uses. */
export const lineStyleNotes = ({ shown }: SpaceTime, { fates }: DrawStats): readonly FooterNote[] => [
  ...Object.entries(FATE_SYMBOLS).flatMap(([fate, symbol]) =>
    fates?.has(fate) ? { name: `fate-${fate.replace(' ', '-')}`, words: `${symbol} ${fate}` } : [],
  ),
  ...(shown.highlighted?.length ? [{ name: 'cause', words: '◯ part of the violation' }] : []),
];

/** Notes on what the diagram omits. */
export function omissionNotes(
  { lanes: { quiet, beyond }, marks: { share, isDone } }: SpaceTime,
  drawn: DrawStats,
): FooterNote[] {
  const sampling = samplingNote(drawn);
  return [
    ...(isDone ? [] : [{ name: 'reading', words: `reading ${Math.floor(share * 100)} %` }]),
    ...(sampling === undefined ? [] : [{ name: 'sampling', words: sampling }]),
    ...(quiet > 0 ? [{ name: 'quiet', words: `${laneCountText(quiet)} without messages not shown` }] : []),
    ...(beyond > 0 ? [{ name: 'beyond', words: `${laneCountText(beyond)} with fewer messages not shown` }] : []),
  ];
}

const laneCountText = (count: number): string => (count === 1 ? '1 lane' : `${count.toLocaleString('en')} lanes`);

/** The diagram's label for screen readers. The event list has the details. */
export function diagramLabel({ lanes: { lanes }, marks }: SpaceTime, selected: readonly string[] = []): string {
  const lengths = `${laneCountText(lanes.length)}, ${marks.all.length.toLocaleString('en')} events`;
  const words = selected.length > 0 ? `Selected: ${selected.join(', ')}.` : '';
  return `Space–time diagram, ${lengths}. ${words}`.trim();
}
