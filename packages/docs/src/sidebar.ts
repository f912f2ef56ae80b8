import { posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { headingsOf, mapLinks, sectionOf } from './markdown.ts';
import { PARTS, sitePath, siteUrlOf } from './paths.ts';

type Pages = ReadonlyMap<string, string>;
type Item = DefaultTheme.SidebarItem;

const isModule = (file: string): boolean => sitePath(file)?.startsWith('reference/api/') === true;

function itemOf(file: string, pages: Pages): Item {
  const text = headingsOf(pages.get(file) ?? '')[0]?.text.replace(/[`\\]/g, '') ?? '';
  return { text, link: siteUrlOf(file) as string };
}

/** The sidebars for these pages, keyed by URL prefix. */
export function sidebarOf(pages: Pages): DefaultTheme.SidebarMulti {
  const of = (folder: keyof typeof PARTS) => listedIn(folder, pages);
  const modules = [...pages.keys()].filter(isModule).map((file) => itemOf(file, pages));
  return {
    '/book/': of('book'),
    '/protocols/': of('protocols'),
    '/reference/api': [...of('reference'), { text: 'Modules', items: modules }],
    '/reference/': of('reference'),
  };
}

/** A part's index, and a group for each of its headings, with the pages of the part that are first linked there. */
function listedIn(folder: keyof typeof PARTS, pages: Pages): Item[] {
  const { index } = PARTS[folder];
  const page = pages.get(index) ?? '';
  const isOwn = (file: string) => file !== index && sitePath(file)?.startsWith(`${folder}/`) && !isModule(file);
  const unlisted = new Set([...pages.keys()].filter(isOwn));
  const groups = headingsOf(page)
    .filter(({ level }) => level === 2)
    .map(({ text, anchor }) => {
      const items: Item[] = [];
      mapLinks(sectionOf(page, anchor) ?? '', (path) => {
        const file = posix.join(posix.dirname(index), path);
        if (unlisted.delete(file)) items.push(itemOf(file, pages));
        return path;
      });
      return { text, collapsed: false, items };
    });
  if (unlisted.size > 0)
    throw new Error(`${index} does not link ${[...unlisted].join(', ')}; a link also puts a page into the sidebar`);
  return [itemOf(index, pages), ...groups.filter(({ items }) => items.length > 0)];
}
