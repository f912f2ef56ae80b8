import type { Point } from './drawing.ts';

// What is asked of ELK, and what it answers. Its own declarations do not compile without `skipLibCheck`, and apps would read them.

export type LayoutOptions = Record<string, string>;

interface Shape {
  readonly id?: string;
  readonly text?: string;
  readonly x?: number;
  readonly y?: number;
  readonly width?: number;
  readonly height?: number;
  readonly layoutOptions?: LayoutOptions;
}

export interface ElkEdge {
  readonly id: string;
  readonly sources: string[];
  readonly targets: string[];
  readonly labels?: Shape[];
  readonly layoutOptions?: LayoutOptions;
  readonly sections?: { readonly startPoint: Point; readonly bendPoints?: Point[]; readonly endPoint: Point }[];
}

export interface ElkNode extends Shape {
  readonly id: string;
  readonly children?: ElkNode[];
  readonly edges?: ElkEdge[];
}

export interface Elk {
  layout(graph: ElkNode): Promise<ElkNode>;
}
