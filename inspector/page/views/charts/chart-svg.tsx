import { type ComponentChild, h } from 'preact';
import type { Drawing } from '../../../src/model/chart/drawing.ts';
import { chartSvgTree, type SvgNode } from '../../../src/model/chart/picture.ts';

export const ChartSvg = ({ drawing, label }: { drawing: Drawing; label: string }) => (
  <SvgPart part={chartSvgTree(drawing, label)} />
);

export const SvgPart = ({ part: { tag, attributes, children } }: { part: SvgNode }) =>
  h(
    tag,
    attributes,
    ...children.map((child): ComponentChild => (typeof child === 'string' ? child : SvgPart({ part: child }))),
  );
