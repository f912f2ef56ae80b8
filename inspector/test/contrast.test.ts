import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { MEANING_HUES, NEUTRAL_HUES } from '../src/model/chart/state-hues.ts';
import { MESSAGE_HUES, MORE_MESSAGE_HUES, messageHue } from '../src/model/spacetime/hues.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';

const css = readFileSync(new URL('../widgets/theme.css', import.meta.url), 'utf8');

/** The colours of a theme, by the name of their custom property. */
function coloursOf(theme: string): ReadonlyMap<string, string> {
  const block = css.split(`[data-theme="${theme}"] {`)[1]?.split('}')[0] ?? '';
  return new Map([...block.matchAll(/--([\w-]+): (#[0-9a-f]{6});/g)].map(([, name = '', hex = '']) => [name, hex]));
}

type Triple = readonly [number, number, number];

/** Converts a colour to linear RGB. */
const lightOf = (hex: string): Triple =>
  [1, 3, 5].map((at) => {
    const part = Number.parseInt(hex.slice(at, at + 2), 16) / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  }) as unknown as Triple;

/** Relative luminance, as WCAG 2.2 defines it. */
function luminance(hex: string): number {
  const [red, green, blue] = lightOf(hex);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(a: string, b: string): number {
  const [light = 0, dark = 0] = [luminance(a), luminance(b)].toSorted((x, y) => y - x);
  return (light + 0.05) / (dark + 0.05);
}

const times = (rows: readonly Triple[], [a, b, c]: Triple): Triple =>
  rows.map(([x, y, z]) => x * a + y * b + z * c) as unknown as Triple;

/** Matrices for normal vision, protanopia and deuteranopia (Machado, Oliveira and Fernandes, 2009). */
const EYES: Readonly<Record<string, readonly Triple[]>> = {
  all: [
    [1, 0, 0],
    [0, 1, 0],
    [0, 0, 1],
  ],
  protanopia: [
    [0.152286, 1.052583, -0.204868],
    [0.114503, 0.786281, 0.099216],
    [-0.003882, -0.048116, 1.051998],
  ],
  deuteranopia: [
    [0.367322, 0.860646, -0.227968],
    [0.280085, 0.672501, 0.047413],
    [-0.01182, 0.04294, 0.968881],
  ],
};

/** The Oklab distance between two colours, in hundredths. From 2, they are distinguishable. */
function apart(a: string, b: string, eye: readonly Triple[]): number {
  const [one, other] = [a, b].map((hex) => {
    const seen = times(eye, lightOf(hex)).map((part) => Math.min(1, Math.max(0, part))) as unknown as Triple;
    const cones: readonly Triple[] = [
      [0.4122214708, 0.5363325363, 0.0514459929],
      [0.2119034982, 0.6806995451, 0.1073969566],
      [0.0883024619, 0.2817188376, 0.6299787005],
    ];
    const lab: readonly Triple[] = [
      [0.2104542553, 0.793617785, -0.0040720468],
      [1.9779984951, -2.428592205, 0.4505937099],
      [0.0259040371, 0.7827717662, -0.808675766],
    ];
    return times(lab, times(cones, seen).map(Math.cbrt) as unknown as Triple);
  }) as [Triple, Triple];
  return 100 * Math.hypot(...one.map((part, at) => part - (other[at] as number)));
}

/** Text colours and their backgrounds. */
const WORDS = ['text', 'quiet', 'accent', 'guard', 'timer', 'taken', 'warn', 'bad', 'good', 'span'];
const HUES = Array.from({ length: 8 }, (_, at) => `hue-${at}`);
const MEANT = [...MEANING_HUES.values()].flat();
const GROUPS = Array.from({ length: 4 }, (_, at) => `group-${at}`);
const GROUNDS = ['ground', 'panel', 'raised'];

describe.for(['dark', 'light'])('the %s theme', (theme) => {
  const colours = coloursOf(theme);
  const ratio = (over: string, under: string): number => {
    const a = colours.get(over);
    const b = colours.get(under);
    expect([over, a, under, b]).not.toContain(undefined);
    return contrast(a as string, b as string);
  };

  it('has a text contrast of at least 4.5:1 on every background', () => {
    const pairs = [
      ...[...WORDS, ...HUES, ...MEANT, ...MORE_MESSAGE_HUES, ...GROUPS].flatMap((word) =>
        GROUNDS.map((ground) => [word, ground] as const),
      ),
      ['text', 'active-fill'] as const,
      ['text', 'taken-fill'] as const,
      ['taken', 'taken-fill'] as const,
      ['quiet', 'taken-fill'] as const,
      ...['text', 'warn', 'quiet'].map((word) => [word, 'warn-fill'] as const),
    ];
    const weak = pairs.flatMap(([over, under]) => {
      const found = ratio(over, under);
      return found < 4.5 ? [`${over} on ${under}: ${found.toFixed(2)}`] : [];
    });
    expect(weak).toEqual([]);
  });

  it.each(Object.keys(EYES))('has distinguishable message colours (%s)', (eye) => {
    const close = MESSAGE_HUES.flatMap((a, at) =>
      MESSAGE_HUES.slice(at + 1).flatMap((b) => {
        const one = colours.get(a) as string;
        const other = colours.get(b) as string;
        return apart(one, other, EYES[eye] as readonly Triple[]) < 3 ? [`${a} and ${b}`] : [];
      }),
    );
    expect(close).toEqual([]);
  });

  it('reserves amber and red for problems and for waiting', () => {
    const isWarm = (hex: string): boolean => {
      const [red, green, blue] = lightOf(hex);
      return red >= green && green >= 0.8 * blue && red > 1.5 * blue;
    };
    const warm = [...colours].filter(([, hex]) => isWarm(hex)).map(([name]) => name);
    // Fault periods and partition groups count as problems.
    expect(warm.filter((name) => !/^(warn-fill$|hue-bad-|hue-waiting-)/.test(name)).sort()).toEqual([
      'bad',
      'group-1',
      'group-3',
      'span',
      'warn',
    ]);
  });

  it('has a class and a distinguishable colour for each shade of a meaning', () => {
    const eye = EYES.all as readonly Triple[];
    const isClose = (a: string, b: string) => apart(colours.get(a) as string, colours.get(b) as string, eye) < 4;
    expect(MEANT.flatMap((a, at) => MEANT.slice(at + 1).flatMap((b) => (isClose(a, b) ? `${a}, ${b}` : [])))).toEqual(
      [],
    );
    expect([...MEANT, ...NEUTRAL_HUES].filter((hue) => !css.includes(`.${hue} {`))).toEqual([]);
  });

  it('gives no green, red or amber to a state without a meaning', () => {
    const saysSomething = (hue: string): boolean => {
      const [red, green, blue] = lightOf(colours.get(hue) as string);
      return blue <= green || red > 1.5 * blue;
    };
    expect(NEUTRAL_HUES.filter(saysSomething)).toEqual([]);
  });

  it('has a line contrast of at least 3:1 on diagram backgrounds', () => {
    const lines = ['edge', 'active-line', 'heat-4', 'taken'];
    const weak = lines.flatMap((line) =>
      GROUNDS.filter((ground) => ratio(line, ground) < 3).map((on) => `${line} on ${on}`),
    );
    expect(weak).toEqual([]);
  });
});

it('contrast follows WCAG: 21:1 for black on white, 1:1 for equal colours', () => {
  expect(contrast('#000000', '#ffffff')).toBe(21);
  expect(contrast('#5a6779', '#5a6779')).toBe(1);
});

it('no two message types share a colour, and generated colours stand out in both themes', () => {
  const trace = new TraceStore();
  const hues = Array.from({ length: 100 }, (_, at) => messageHue(trace, `Type${at}`));
  for (const colours of ['dark', 'light'].map(coloursOf)) {
    const drawn = hues.map((hue) => colours.get(hue) ?? hue);
    expect(new Set(drawn).size).toBe(hues.length);
    expect(Math.min(...drawn.map((hex) => contrast(hex, colours.get('panel') ?? '')))).toBeGreaterThan(3);
  }
});
