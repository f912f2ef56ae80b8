import { snapshotIdAt } from '../cut.ts';
import type { DrawContext } from '../frame.ts';

/** Draws each global snapshot as a line through the points where the actors recorded their states. */
export function drawSnapshotCuts({ pen, marks, xOf, yOf }: DrawContext): void {
  const cuts = new Map<string, (readonly [x: number, y: number])[]>();
  for (let place = 0; place < marks.cuts.length; place++) {
    const index = marks.cuts.at(place);
    const x = xOf(marks.laneOf(index));
    const snapshot = snapshotIdAt(marks.trace, index);
    if (x === undefined || snapshot === undefined) continue;
    const cut = cuts.get(snapshot) ?? [];
    cut.push([x, yOf(index)]);
    cuts.set(snapshot, cut);
  }
  for (const cut of cuts.values()) {
    const [first, ...others] = cut.sort(([a], [b]) => a - b);
    if (!first || others.length === 0) continue;
    pen.stroke({ ink: 'accent', width: 2.5, dash: [8, 4] }, (to) => {
      to.move(...first);
      for (const spot of others) to.line(...spot);
    });
    pen.stroke({ ink: 'accent', width: 2 }, (to) => {
      for (const spot of cut) to.circle(...spot, 7);
    });
    pen.text('snapshot', first[0] + 12, first[1] - 12, { ink: 'accent', size: 13, bold: true, halo: 'panel' });
  }
}
