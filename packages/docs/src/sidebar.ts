import { posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { headingsOf } from './markdown.ts';
import { DOCS, SECTIONS, siteUrlOf } from './paths.ts';

type Pages = ReadonlyMap<string, string>;
type Item = DefaultTheme.SidebarItem;

/** The groups of the manual. A page is in the first one that matches its file. */
const MANUAL: readonly (readonly [string, RegExp])[] = [
  ['Synod', /^[^/]+$/],
  ['Your app', /^(runtime|packages\/(replicated|transactions|rpc|nats|ntp))\//],
  ['Entities', /^packages\/entities\//],
  ['The key-value store', /^packages\/kv\//],
  ['Check, test, inspect', /^(inspector|packages\/(cli|checker|simulator|testgen|validator))\//],
  ['Write a protocol', /^machines\/(README|ADD-A-PROTOCOL)\.md/],
  ['Experiments', /^packages\/experiments\//],
  ['Protocols', /^machines\//],
  ['Examples', /^packages\/examples\//],
  ['Other packages', /^/],
];

/** A link to a page, with the bar before it if it begins a table row. */
const LINK = /(^\| )?\[([^\]]+)\]\((\S+?\.md)\)/gm;

/** The sidebars for these pages, keyed by URL prefix. */
export function sidebarOf(pages: Pages): DefaultTheme.SidebarMulti {
  const item = (file: string): Item => ({ text: titleOf(pages.get(file) ?? ''), link: siteUrlOf(file) });
  const readmesFirst = [...pages.keys()].sort((a, b) => (key(a) < key(b) ? -1 : 1));
  const readmes = readmesFirst.filter((file) => siteUrlOf(file).startsWith('/manual/'));
  const manual = MANUAL.map((group) => ({
    text: group[0],
    collapsed: true,
    items: readmes.filter((file) => MANUAL.find(([, files]) => files.test(file)) === group).map(item),
  }));
  const own = Object.entries({ ...SECTIONS, reference: 'Reference' })
    .filter(([folder]) => pages.has(`${DOCS}/${folder}/index.md`))
    .map(([folder, text]) => ({ text, link: `/${folder}/`, collapsed: false, items: listedIn(folder, pages) }));
  const modules = readmesFirst.filter((file) => file.startsWith(`${DOCS}/reference/api/`)).map(item);
  const reference = own.filter(({ link }) => link === '/reference/');
  return {
    '/reference/api': [...reference, { text: 'Modules', items: modules }],
    '/reference/': reference,
    '/manual/': manual,
    '/source/': manual,
    '/': own,
  };
}

const key = (file: string): string => siteUrlOf(file).replace(/(synod)?\.html$/, '');

const titleOf = (page: string): string => headingsOf(page)[0]?.text.replace(/[`\\]/g, '') ?? '';

/**
 * A folder's sidebar items: the links of its `index.md`, in a group for each heading. A link to another folder counts
 * only at the start of a table row.
 */
function listedIn(folder: string, pages: Pages): Item[] {
  const index = `${DOCS}/${folder}/index.md`;
  const page = pages.get(index) ?? '';
  const headings = headingsOf(page).filter(({ level }) => level === 2);
  const listed = new Set<string>();
  const groups = new Map<string | undefined, Item[]>();
  for (const { 1: row, 2: text = '', 3: name = '', index: at } of page.matchAll(LINK)) {
    const file = posix.join(DOCS, folder, name);
    if (listed.has(file) || (row === undefined && name.includes('../'))) continue;
    listed.add(file);
    const heading = headings.findLast(({ start }) => start < at)?.text;
    groups.set(heading, [...(groups.get(heading) ?? []), { text: text.replaceAll('`', ''), link: siteUrlOf(file) }]);
  }
  for (const file of pages.keys())
    if (new RegExp(`^${DOCS}/${folder}/[^/]+$`).test(file) && file !== index && !listed.has(file))
      throw new Error(`${index} does not link ${file}; add a link, which also puts the page into the sidebar`);
  return [...groups].flatMap(([text, items]) => (text === undefined ? items : [{ text, collapsed: true, items }]));
}
