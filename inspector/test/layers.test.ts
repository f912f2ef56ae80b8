import { describe, expect, it } from 'vitest';
import { choiceCountText, filterChoices } from '../page/views/lab/filter.ts';
import { adjacentState, layoutGraph } from '../page/views/lab/layers.ts';
import type { LabGraph } from '../src/model/system/lab.ts';

const state = (depth: number) => ({ depth, broken: [], outside: false });
const edge = (from: number, to: number, text = 'a') => ({ from, to, text });

/** The initial state has three successors. Only the last leads to state 4, and back. */
const graph: LabGraph = {
  states: [state(0), state(1), state(1), state(1), state(2), state(2)],
  edges: [edge(0, 1), edge(0, 2), edge(0, 3), edge(3, 4), edge(1, 5), edge(4, 0), edge(1, 1), edge(0, 1, 'b')],
};

describe('the layout of a graph', () => {
  it('layers states by distance from the start, without overlaps and within bounds', () => {
    const { states, width, height } = layoutGraph(graph);
    const depths = states.map(({ y }) => y);
    expect(depths[0]).toBeLessThan(depths[1] ?? 0);
    expect(new Set(depths.slice(1, 4)).size).toBe(1);
    expect(new Set(states.map(({ x, y }) => `${x} ${y}`)).size).toBe(states.length);
    for (const { x, y } of states) {
      expect(x).toBeGreaterThan(0);
      expect(x).toBeLessThan(width);
      expect(y).toBeLessThan(height);
    }
  });

  it('orders each layer to avoid crossing edges', () => {
    const { states } = layoutGraph(graph);
    const x = (at: number) => states[at]?.x ?? Number.NaN;
    // 1 leads to 5 and 3 to 4, so each pair must be on the same side.
    expect(Math.sign(x(3) - x(1))).toBe(Math.sign(x(4) - x(5)));
  });

  it('merges parallel edges and omits self-loops', () => {
    const { edges } = layoutGraph(graph);
    expect(edges).toHaveLength(6);
    expect(edges.find(({ from, to }) => from === 0 && to === 1)?.texts).toEqual(['a', 'b']);
  });

  it('supports navigation with arrow keys', () => {
    const layers = layoutGraph(graph);
    const [left = -1, middle = -1] = layers.layers[1] ?? [];
    expect(adjacentState(layers, left, 'ArrowRight')).toBe(middle);
    expect(adjacentState(layers, left, 'ArrowLeft')).toBeUndefined();
    expect(adjacentState(layers, left, 'ArrowUp')).toBe(0);
    expect(layers.layers[1]).toContain(adjacentState(layers, 0, 'ArrowDown'));
    expect(adjacentState(layers, 0, 'ArrowUp')).toBeUndefined();
    expect(adjacentState(layers, 0, 'x')).toBeUndefined();
  });

  it('is fast for a wide model with 300 states', () => {
    const states = Array.from({ length: 300 }, (_, index) => state(index === 0 ? 0 : 1 + (index % 3)));
    const edges = states.slice(1).map((_, index) => edge(index, index + 1));
    expect(layoutGraph({ states, edges }).layers.flat().length).toBeGreaterThanOrEqual(300);
  });
});

describe('the list of next steps in the lab', () => {
  const choices = [
    { id: '1', kind: 'deliver', node: 'n1', text: 'Vote from b@n2 to a@n1' },
    { id: '2', kind: 'crash', node: 'n2', text: 'n2 crashes' },
  ];

  it('shows the choices that contain every search word', () => {
    const shown = (query: string) => filterChoices(choices, query).map(({ id }) => id);
    expect([shown(''), shown('n2'), shown('DELIVER vote'), shown('crash vote')]).toEqual([
      ['1', '2'],
      ['1', '2'],
      ['1'],
      [],
    ]);
  });

  it('shows the number of matching choices, and their record number if the cursor is inside a step', () => {
    expect(choiceCountText(10, 10, 3, 3)).toBe('3 choices');
    expect(choiceCountText(1_010, 1_012, 3, 2)).toBe(
      '2 of 3 choices at record 1,010, the end of the last complete step',
    );
  });
});
