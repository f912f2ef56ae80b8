import type { RecordKind } from '../../system/read.ts';
import type { ColourName, PathBuilder } from '../pen.ts';

type Sign = (to: PathBuilder, x: number, y: number) => void;
type Bar = (rect: PathBuilder['rect'], x: number, y: number) => void;

/** The symbol for a record type: a filled or hollow shape, or a rectangle, which is cheaper to draw in bulk. */
export type EventSymbol = { readonly ink: ColourName } & (
  | { readonly sign: Sign; readonly hollow?: boolean; readonly bar?: undefined }
  | { readonly bar: Bar; readonly sign?: undefined }
);

const ring =
  (radius: number): Sign =>
  (to, x, y) =>
    to.circle(x, y, radius);

const diamond: Sign = (to, x, y) => {
  to.move(x, y - 5);
  to.line(x + 5, y);
  to.line(x, y + 5);
  to.line(x - 5, y);
  to.close();
};

const wedge: Sign = (to, x, y) => {
  to.move(x - 10, y - 4);
  to.line(x - 3, y);
  to.line(x - 10, y + 4);
  to.close();
};

const flag: Sign = (to, x, y) => {
  to.move(x, y);
  to.line(x + 9, y - 4);
  to.line(x, y - 8);
  to.close();
};

const dot: Bar = (rect, x, y) => rect(x - 1, y - 1, 3, 3);
const square: Bar = (rect, x, y) => rect(x + 4, y - 2, 5, 5);
const tick: Bar = (rect, x, y) => rect(x - 7, y, 5, 1);

/** The symbol for each record type. Deliveries, losses and crashes are drawn separately. */
export const EVENT_SYMBOLS: Readonly<Partial<Record<RecordKind, EventSymbol>>> = {
  send: { bar: dot, ink: 'edge' },
  receive: { sign: wedge, ink: 'good' },
  transition: { sign: diamond, ink: 'text' },
  emit: { bar: square, ink: 'edge' },
  'timer.set': { bar: tick, ink: 'timer' },
  'timer.fired': { sign: ring(3.4), ink: 'timer', hollow: true },
  spawn: { sign: ring(4.5), ink: 'good', hollow: true },
  restart: { sign: ring(4.5), ink: 'good', hollow: true },
  stop: { bar: square, ink: 'quiet' },
  note: { sign: flag, ink: 'quiet' },
  fault: { sign: flag, ink: 'span' },
};
