import { SourceMap, type SourceMapPayload } from 'node:module';
import { posix } from 'node:path';
import { unescape as decodePath } from 'node:querystring';
import type { SourcePosition } from '@synod/protocol/internal/trace';
import type { ModuleNode, ViteDevServer } from 'vite';
import type { AppSources } from '../server/app-records.ts';

/** Maps positions with the source maps of the modules that Vite has served. */
export function viteSources(server: ViteDevServer): AppSources {
  const { root, base } = server.config;
  const maps = new WeakMap<object, SourceMap>();
  /** Vite discards a module's result when one of its imports changes, although the page may still run it. */
  const served = new Map<string, NonNullable<ModuleNode['transformResult']>>();
  const found = new Map<string, SourcePosition | undefined>();
  server.watcher.on('change', () => found.clear());

  const mapped = ({ file, url, transformResult }: ModuleNode, line: number, column: number) => {
    const result = transformResult ?? served.get(url);
    if (!file || !result) return undefined;
    served.set(url, result);
    if (!result.map?.mappings) return { file, line, column };
    const map = maps.get(result) ?? new SourceMap(result.map as unknown as SourceMapPayload);
    maps.set(result, map);
    const entry = map.findEntry(line - 1, column - 1);
    return 'originalLine' in entry
      ? { file, line: entry.originalLine + 1, column: entry.originalColumn + 1 }
      : undefined;
  };

  const search = (code: string, file: string | undefined): SourcePosition | undefined => {
    const places = [...server.moduleGraph.idToModuleMap.values()].flatMap((module) => {
      if (module.file?.includes('/node_modules/')) return [];
      const parts = module.transformResult?.code.split(code) ?? [];
      return parts
        .slice(0, -1)
        .flatMap((before, at) =>
          /\w/.test(before.slice(-1)) ? [] : { module, before: () => parts.slice(0, at + 1).join(code) },
        );
    });
    const inFile = places.filter(({ module }) => module.file === file);
    const [place, another] = inFile.length > 0 ? inFile : places;
    if (!place || another) return undefined;
    const lines = place.before().split('\n');
    return mapped(place.module, lines.length, (lines.at(-1)?.length ?? 0) + 1);
  };

  return {
    about: { root, editor: posix.join(base, '__open-in-editor') },
    original(position) {
      if (!URL.canParse(position.file)) return position;
      const { pathname, search: query } = new URL(position.file);
      const url = decodePath(pathname.slice(base.length - 1)) + query.replace(/\bt=\d+&?/, '').replace(/[?&]$/, '');
      const module = server.moduleGraph.urlToModuleMap.get(url);
      return { ...position, ...(module && mapped(module, position.line, position.column)) };
    },
    filesOf(file) {
      const modules = new Set(server.moduleGraph.getModulesByFile(file));
      for (const { importedModules } of modules) for (const each of importedModules) modules.add(each);
      return [file, ...[...modules].flatMap((each) => each.file ?? [])];
    },
    find(code, file) {
      const key = `${file}\n${code}`;
      if (!found.has(key)) found.set(key, search(code, file));
      return found.get(key);
    },
  };
}
