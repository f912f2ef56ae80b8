import { describe, expect, it } from 'vitest';
import { type Heading, headingsOf } from '../src/markdown.ts';
import { read } from '../src/pages.ts';
import { pageFiles } from '../src/paths.ts';

const pages = pageFiles().map((file) => ({ file, page: read(file) }));

/** Finds the measured figures in a page's prose: large numbers that are neither round nor a power of two. */
function figuresOf(page: string): string[] {
  const numbers = page.replace(/^```.*?^```$/gms, '').match(/\b\d{2,3}(,\d{3})+\b|\b\d(,\d{3}){2,}\b/g) ?? [];
  const isLimit = (number: number) => number % 10 === 0 || [number, number + 1].map(Math.log2).some(Number.isInteger);
  return [...new Set(numbers)].filter((number) => !isLimit(Number(number.replaceAll(',', ''))));
}

describe('a measured figure', () => {
  it('appears on only one page; others link or include it', () => {
    expect(figuresOf('50,816 states of at most 65,536 or 100,000\n```\n12,345\n```')).toEqual(['50,816']);
    const all = pages.flatMap(({ file, page }) => figuresOf(page).map((figure) => ({ figure, file })));
    expect(all.filter((one) => all.some((other) => other !== one && other.figure === one.figure))).toEqual([]);
  });

  it('of speed stands on one page, where each section names its command', () => {
    const speed = 'packages/docs/reference/speed.md';
    const isOnSpeed = ({ text }: Heading) => /^(Speed|Throughput|Performance|Measured|Measurements)$/.test(text);
    expect(pages.filter(({ page }) => headingsOf(page).some(isOnSpeed)).map(({ file }) => file)).toEqual([speed]);
    const sections = read(speed).split(/^## /m).slice(1);
    expect(sections.length).toBeGreaterThan(2);
    expect(sections.filter((text) => !text.includes('npm run bench --'))).toEqual([]);
  });
});
