import type { Detail, Drawing } from '../../../src/pure/chart/drawing.ts';
import { MARGIN } from '../../../src/pure/chart/picture.ts';
import { FONTS } from '../../../src/pure/chart/text.ts';

type Size = Pick<Drawing, 'width' | 'height'>;

/** The share of its true size at which the smallest text of a chart has 11 pixels. What then finds no room is scrolled to. */
export const LEGIBLE = 11.05 / FONTS.plain.size;

/** By how much a drawing is scaled to stand in a room. */
export const scaleIn = (room: Size, { width, height }: Size): number =>
  Math.min(room.width / (width + 2 * MARGIN), room.height / (height + 2 * MARGIN));

/** All of a chart if that can be read in a room without scrolling; else its states and events alone. */
export const detailFor = (room: Size, full: Size): Detail => (scaleIn(room, full) >= LEGIBLE ? 'full' : 'compact');

/** Width to height of a room, in a few steps: a chart is not laid out anew for each pixel. */
export const ratioOf = ({ width, height }: Size): number => 1.3 ** Math.round(Math.log(width / height) / Math.log(1.3));
