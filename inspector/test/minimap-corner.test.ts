import { expect, it } from 'vitest';
import { freeCorner } from '../page/views/charts/minimap-corner.ts';

const view = { x: 100, y: 100, width: 400, height: 300 };
const lineAt = (y: number) => ({ x: 0, y, width: 900, height: 0 });
const lineOnRight = { x: 480, y: 0, width: 0, height: 900 };

it.for([
  [[lineAt(90), lineAt(250)], { x: 1, y: 0 }],
  [[lineOnRight], { x: 0, y: 0 }],
  [[lineAt(120)], { x: 1, y: 1 }],
  [[lineAt(120), lineOnRight], { x: 0, y: 1 }],
  [[lineAt(120), lineAt(380)], undefined],
] as const)('the overview takes the first free corner: case %#', ([areas, corner]) => {
  expect(freeCorner(view, 50, 50, areas)).toEqual(corner);
});
