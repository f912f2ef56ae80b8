import { read } from '../pages.ts';
import { DOCS } from '../paths.ts';

/** The names of each import path that has some, from the API report. */
export function namesByImport(): Map<string, string[]> {
  const found = new Map<string, string[]>();
  const lines = read(`${DOCS}/api-report/names.txt`).matchAll(/^(synod[\w/-]*) \w+ (\w+)\S*(?: # \w*[A-Z$][\w$]*)?$/gm);
  for (const [, path = '', name = ''] of lines) found.set(path, [...new Set([...(found.get(path) ?? []), name])]);
  return found;
}

/** Replaces the workspace's import paths with those of the installed package. */
export const withInstalledImports = (code: string): string =>
  code
    .replace(/(['`])@synod\/protocol(\/cron)?\1/g, '$1synod$2$1')
    .replace(/(['`])@synod\/inspector\/vite\1/g, '$1synod/vite$1')
    .replace(/(['`])@synod\//g, '$1synod/');

/** The name of an import path's page and example, without an extension. */
export const slugOf = (path: string): string => path.replace('synod/', '').replaceAll('/', '-');
