import type { ColourName, Palette } from '../../src/model/spacetime/pen.ts';
import type { DiagramSize } from '../../src/model/spacetime/picture.ts';
import type { DrawStats, SpaceTime } from '../../src/model/spacetime/spacetime.ts';
import { createCanvasSurface } from './canvas-pen.ts';

/** Reads the theme colours from an element's computed style. */
export function paletteOf(element: Element): Palette {
  const style = getComputedStyle(element);
  const known = new Map<ColourName, string>();
  return (ink) => {
    if (ink.startsWith('#')) return ink;
    const before = known.get(ink);
    if (before !== undefined) return before;
    const colour = style.getPropertyValue(`--${ink}`).trim() || '#888';
    known.set(ink, colour);
    return colour;
  };
}

/** Draws the diagram on a canvas at the device's pixel ratio. */
export function drawOnCanvas(
  canvas: HTMLCanvasElement,
  spaceTime: SpaceTime,
  size: DiagramSize,
): DrawStats | undefined {
  const context = canvas.getContext('2d');
  if (!context) return undefined;
  const ratio = window.devicePixelRatio || 1;
  const width = Math.round(size.width * ratio);
  const height = Math.round(size.height * ratio);
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  return spaceTime.draw(createCanvasSurface(context, paletteOf(canvas)), size);
}
