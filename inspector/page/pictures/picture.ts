// Saved images do not use html-to-image, which inlines every element's computed style: that is slow and makes large
// files.

import { replaceInvalidXml } from '../../src/model/xml-text.ts';
import { saveBlob } from '../open/save.ts';
import { theme } from '../state/theme.ts';
import { staticClone } from './static-clone.ts';
import { resolvedCss } from './styles.ts';

/** A view that can be saved as an image. */
export interface SavableImage {
  /** The file name, without extension. */
  readonly name: string;
  /** Returns a self-contained SVG document. */
  svg(): string | Promise<string>;
}

export type ImageFormat = 'svg' | 'png';

/** Downloads an image. @throws Error if the browser cannot render it. */
export async function saveImage({ name, svg }: SavableImage, type: ImageFormat): Promise<void> {
  const text = await svg();
  const blob = type === 'svg' ? new Blob([text], { type: 'image/svg+xml' }) : await pngOf(text);
  saveBlob(blob, `${name.replace(/[^\w.-]+/g, '-')}.${type}`);
}

/** PNG pixels per CSS pixel, for sharp images on high-density screens. */
const SCALE = 2;
/** The longest canvas side that browsers support, in pixels. */
const LONGEST = 16_000;

async function pngOf(svg: string): Promise<Blob> {
  const image = new Image();
  // A blob URL would taint the canvas: Chromium treats the embedded HTML as cross-origin.
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const scale = Math.min(SCALE, LONGEST / Math.max(image.width, image.height));
  const canvas = document.createElement('canvas');
  canvas.width = image.width * scale;
  canvas.height = image.height * scale;
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve, reject) => {
    canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error('the image is too large'))), 'image/png');
  });
}

const SVG = 'http://www.w3.org/2000/svg';

function createSvgElement(
  tag: string,
  attributes: Readonly<Record<string, string | number>>,
  ...inside: (Node | string)[]
): Element {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...inside);
  return element;
}

/** Captures part of the page as SVG with embedded HTML, which few programs other than browsers can display. */
export const captureElement = (part: HTMLElement, name: string): SavableImage => ({ name, svg: () => svgOfPart(part) });

function svgOfPart(part: HTMLElement): string {
  const { offsetWidth: width, offsetHeight: height } = part;
  const copy = staticClone(part);
  Object.assign(copy.style, { width: `${width}px`, height: `${height}px`, margin: '0', overflow: 'hidden' });
  const size = { width, height };
  const svg = createSvgElement(
    'svg',
    // The theme's rules select on the root element.
    { ...size, viewBox: `0 0 ${width} ${height}`, 'data-theme': theme.value },
    createSvgElement('style', {}, resolvedCss(), '\n* { animation: none !important; transition: none !important }'),
    createSvgElement('rect', { ...size, fill: backgroundOf(part) }),
    createSvgElement('foreignObject', size, within(part, copy)),
  );
  return `${replaceInvalidXml(new XMLSerializer().serializeToString(svg))}\n`;
}

/** Wraps the copy in empty clones of its ancestors, so that CSS selectors and inheritance still work. */
function within(part: Element, copy: Element): Element {
  let inner = copy;
  for (let outer = part.parentElement; outer && outer !== document.documentElement; outer = outer.parentElement) {
    const shell = outer.cloneNode(false) as HTMLElement;
    shell.style.display = 'contents';
    shell.append(inner);
    inner = shell;
  }
  return inner;
}

/** The effective background colour of an element. */
function backgroundOf(element: Element): string {
  for (let each: Element | null = element; each; each = each.parentElement) {
    const { backgroundColor } = getComputedStyle(each);
    if (!/^(transparent|rgba\(.*, 0\))$/.test(backgroundColor)) return backgroundColor;
  }
  return 'Canvas';
}
