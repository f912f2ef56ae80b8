import type { SvgNode } from '../src/model/chart/picture.ts';

export function setAttributes(element: Element, attributes: SvgNode['attributes']): void {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
}

export function createElement<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Readonly<Record<string, string>> = {},
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  setAttributes(element, attributes);
  for (const child of children) element.append(child);
  return element;
}

/** Converts an SVG tree to DOM elements. */
export function svgElement({ tag, attributes: { xmlns: _, ...attributes }, children }: SvgNode): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  setAttributes(element, attributes);
  element.append(...children.map((child) => (typeof child === 'string' ? child : svgElement(child))));
  return element;
}
