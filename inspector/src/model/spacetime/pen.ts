// The drawing interface, implemented for canvas and SVG. Lengths are in CSS pixels.

/** A colour, named by its CSS custom property or given as `#rrggbb`. */
export type ColourName =
  | 'ground'
  | 'panel'
  | 'raised'
  | 'line'
  | 'line-strong'
  | 'text'
  | 'quiet'
  | 'accent'
  | 'timer'
  | 'taken'
  | 'bad'
  | 'good'
  | 'edge'
  | 'span'
  | `hue-${string}`
  | `#${string}`;

/** A colour as a value in a style sheet. */
export const cssColourOf = (ink: ColourName): string => (ink.startsWith('#') ? ink : `var(--${ink})`);

export interface StrokeStyle {
  readonly ink: ColourName;
  /** Default 1. */
  readonly width?: number;
  /** Lengths of strokes and gaps. */
  readonly dash?: readonly number[];
  /** Default 1. */
  readonly alpha?: number;
}

export interface TextStyle {
  readonly ink: ColourName;
  readonly size: number;
  readonly bold?: boolean;
  readonly align?: 'left' | 'center' | 'right';
  /** The rotation in degrees, clockwise. */
  readonly turn?: number;
  /** The colour of an outline that separates the text from its background. */
  readonly halo?: ColourName;
  readonly alpha?: number;
}

/** Builds a path of lines and shapes. */
export interface PathBuilder {
  move(x: number, y: number): void;
  line(x: number, y: number): void;
  rect(x: number, y: number, width: number, height: number): void;
  circle(x: number, y: number, radius: number): void;
  close(): void;
}

export interface DrawingSurface {
  stroke(style: StrokeStyle, draw: (to: PathBuilder) => void): void;
  fill(ink: ColourName, alpha: number, draw: (to: PathBuilder) => void): void;
  /** Like `fill`, but only for rectangles, and much faster for many. */
  bars(ink: ColourName, alpha: number, draw: (bar: PathBuilder['rect']) => void): void;
  text(text: string, x: number, y: number, style: TextStyle): void;
  /** Clips drawing to a rectangle. */
  within(x: number, y: number, width: number, height: number, draw: () => void): void;
}

/** Resolves a colour name to a CSS colour. */
export type Palette = (ink: ColourName) => string;

export const FONT_FAMILY =
  'ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif';
