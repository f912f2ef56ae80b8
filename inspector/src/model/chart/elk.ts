import type { Point } from './drawing.ts';

// Types of ELK's input and output. ELK's own declarations would force apps to use `skipLibCheck`.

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
