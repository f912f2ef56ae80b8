import { assert } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { checkOptions } from '@synod/statechart/internal';
import type { Plugin } from 'vite';
import { assertAppOptions } from '../record/options.ts';
import { CLIENT, CONNECTED, clientPlugins, isDevelopment } from './client.ts';
import { inspectAllPlugin } from './inspect-all.ts';
import { INSPECTOR_PATH, mountInspector } from './mount.ts';
import { registerMachines } from './register-machines.ts';
import { registerPlaces } from './register-places.ts';
import { watchLoad } from './watch-load.ts';

export { serveApp } from './serve-app.ts';

/** The options of the Vite plugin. */
export interface SynodPluginOptions {
  /** The number of records kept for an inspector page that opens later. Default: 50,000. */
  readonly maxRecords?: number;
  /**
   * Shows every actor without a change to the app, including those that libraries create. An object sets these options
   * of `createSynodInspector`. An actor to which the app passes its own inspector keeps that one. Default: false.
   */
  readonly inspectAll?:
    | boolean
    | { readonly name?: string; readonly redact?: readonly string[]; readonly url?: string };
}

const FRAMEWORK = 'virtual:synod-framework';

const DEPENDENCY = /^(?!\0).*\/node_modules\/.*\.m?[jt]sx?(\?v=\w+)?$/;
/** Tells a module from a classic script, whose top-level names are global. */
const MODULE_SYNTAX = /(^|[;}])(import|export)\b(?!\()/m;

/** A module that was not loaded over HTTP has no dev server to connect to, and so no `url`. */
const PRELUDE = `import { createSynodInspector as create } from '${CLIENT}';
import { untrack } from '${FRAMEWORK}';
const url = /^https?:[/][/][^/]+/.exec(import.meta.url)?.[0].replace('http', 'ws').concat('${INSPECTOR_PATH}publish');
const connected = (options) => ({ untrack, ...(options?.url ? options : { acceptEvents: true, ...options, url }) });`;

const CONNECTED_CODE = `${PRELUDE}\nexport const createSynodInspector = (options) => create(connected(options));`;

/**
 * A Vite plugin that serves the inspector at `/__synod/` and connects `createSynodInspector()` to it. In builds and
 * tests, that function does nothing. The return type names no type of Vite, so that it fits each version.
 */
export function synod(options: SynodPluginOptions = {}): { readonly name: string }[] {
  checkNodeOptions('synod', options, 'inspectAll maxRecords');
  const development: Plugin[] = [
    {
      name: 'synod',
      enforce: 'pre',
      configureServer: (server) => mountInspector(server, options),
      load: (id) => (id === CONNECTED ? CONNECTED_CODE : null),
    },
    {
      name: 'synod:machines',
      enforce: 'post',
      transform(code, id, how) {
        if (how?.ssr || id.includes('/node_modules/')) return null;
        const file = id.replace(/\?.*/, '');
        if (code.includes('createMachine(')) {
          const placed = registerPlaces(code, file, this.parse(code), this.getCombinedSourcemap());
          return { code: watchLoad(registerMachines(placed, file, this.parse(placed)), file, id), map: null };
        }
        // A machine may import what another module of the app has drawn.
        const isImportable = /^[^\0]*\.m?[jt]sx?$/.test(id) && MODULE_SYNTAX.test(code);
        return isImportable ? { code: watchLoad(code, file, id), map: null } : null;
      },
    },
    {
      // Vite hashes the names of plugins into the URLs of dependencies, so a browser drops its unwatched copies.
      name: 'synod:loading-dependencies',
      enforce: 'post',
      transform(code, id, how) {
        const isWatched = !how?.ssr && DEPENDENCY.test(id) && !id.includes('/vite/dist/') && MODULE_SYNTAX.test(code);
        return isWatched ? { code: watchLoad(code, id.replace(/\?.*/, '')), map: null } : null;
      },
    },
    frameworkPlugin(),
  ];
  if (options.inspectAll) development.push(inspectAllPlugin(CLIENT, PRELUDE, checkInspectAll(options.inspectAll)));
  return [...development.map((plugin) => ({ ...plugin, apply: isDevelopment })), ...clientPlugins()];
}

/** Supplies Svelte's `untrack` to an app that uses Svelte. Svelte 4 has none, and needs none. */
function frameworkPlugin(): Plugin {
  let code = 'export const untrack = undefined;';
  return {
    name: 'synod:framework',
    configResolved({ plugins }) {
      if (plugins.some(({ name }) => name.startsWith('vite-plugin-svelte')))
        code = "import * as svelte from 'svelte';\nexport const { untrack } = svelte;";
    },
    resolveId: (source) => (source === FRAMEWORK ? `\0${FRAMEWORK}` : null),
    load: (id) => (id === `\0${FRAMEWORK}` ? code : null),
  };
}

/** The options reach the browser as JSON, which would silently lose a function. */
function checkInspectAll(inspectAll: SynodPluginOptions['inspectAll']): object {
  const options = typeof inspectAll === 'object' ? inspectAll : {};
  const { redact = [], url } = options;
  checkOptions('inspectAll', options, 'name redact url');
  assert(
    Array.isArray(redact) && redact.every((field) => typeof field === 'string'),
    'inspectAll.redact must be a list of field names',
  );
  assert(url === undefined || URL.canParse(url), 'inspectAll.url must be a URL');
  assertAppOptions(options);
  return options;
}
