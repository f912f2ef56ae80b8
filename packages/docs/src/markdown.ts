import { slug } from 'github-slugger';

const FENCED = /(^`{3,}.*\n[\s\S]*?^`{3,}$)/m;

/** Changes the text of a page, and leaves its fenced blocks alone. */
export const mapProse = (page: string, change: (prose: string) => string): string =>
  page
    .split(FENCED)
    .map((part, at) => (at % 2 === 0 ? change(part) : part))
    .join('');

/** Changes the targets of the links and images that lead to other files of the repository. */
export const mapLinks = (page: string, change: (path: string, anchor: string) => string): string =>
  mapProse(page, (prose) =>
    prose.replace(/`[^`\n]*`|\]\((?![a-z]+:|\/)([^)#\s]*)(#[^)\s]*)?\)/g, (whole, path?: string, anchor = '') =>
      path === undefined ? whole : `](${change(path, anchor)})`,
    ),
  );

export interface Heading {
  readonly level: number;
  readonly text: string;
  /** The same anchor as on GitHub, so that links work in both places. */
  readonly anchor: string;
  readonly start: number;
  readonly end: number;
}

export function headingsOf(page: string): Heading[] {
  return [...page.matchAll(/^```.*\n[\s\S]*?^```$|^(#+) (.+)$/gm)].flatMap(({ 0: line, 1: marks, 2: text, index }) =>
    marks && text ? [{ level: marks.length, text, anchor: slug(text), start: index, end: index + line.length }] : [],
  );
}

/**
 * The text under a heading, with its subsections. Without an anchor: the text between the title and the next heading.
 */
export function sectionOf(page: string, anchor?: string): string | undefined {
  const headings = headingsOf(page);
  const heading = headings.find((each) => anchor === undefined || each.anchor === anchor);
  if (!heading) return undefined;
  const next = headings.find(({ start, level }) => start > heading.start && (!anchor || level <= heading.level));
  return page.slice(heading.end, next?.start).trim();
}

export const codeBlock = (info: string, text: string): string => {
  const fence = text.includes('```') ? '````' : '```';
  return `${fence}${info}\n${text.trimEnd()}\n${fence}`;
};

/** Escapes text so that Markdown and Vue show it literally. */
export const escapeMarkdown = (text: string): string =>
  text.replace(/[&<>{}[\]*_`|\\]/g, (character) => `&#${character.charCodeAt(0)};`);
