import { useMemo, useRef } from 'preact/hooks';
import { useElementSize } from './element-size.ts';

/** The width of a text in an element's font, as a fraction of the element's width. */
type ShareOf = (text: string) => number;

let canvas: CanvasRenderingContext2D | null | undefined;

function measureIn(element: Element): ShareOf {
  canvas ??= document.createElement('canvas').getContext('2d');
  const { fontWeight, fontSize, fontFamily } = getComputedStyle(element);
  const { width } = element.getBoundingClientRect();
  if (canvas) canvas.font = `${fontWeight} ${fontSize} ${fontFamily}`;
  return (text) => (canvas && width > 0 ? canvas.measureText(text).width / width : 0);
}

/**
 * Returns a ref for an element, and the text that `fit` makes for its width. `fit` runs again when the width or
 * `inputs` change. The width must not depend on the text.
 */
export function useFittedText(fit: (shareOf: ShareOf) => string, inputs: readonly unknown[]) {
  const host = useRef<HTMLElement>(null);
  const size = useElementSize(host);
  return [host, useMemo(() => fit(host.current ? measureIn(host.current) : () => 0), [size, ...inputs])] as const;
}
