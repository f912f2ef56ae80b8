import type { Plugin } from 'vite';
import { INSPECTOR_PATH, mountInspector } from './mount.ts';
import { registerMachines } from './register-machines.ts';

/** The options of the Vite plugin. */
export interface SynodPluginOptions {
  /** The number of records kept for an inspector page that opens later. Default: 50,000. */
  readonly maxRecords?: number;
}

const CLIENT = '@synod/inspector/xstate';
const CONNECTED = '\0synod:connected';
const DISABLED = '\0synod:disabled';

const MODULES = new Map([
  [
    CONNECTED,
    `import { createSynodInspector as create } from '${CLIENT}';
const url = new URL(import.meta.url).origin.replace('http', 'ws') + '${INSPECTOR_PATH}publish';
export const createSynodInspector = (options) => create(options?.url ? options : { acceptEvents: true, ...options, url });`,
  ],
  [DISABLED, 'export const createSynodInspector = () => ({ next() {}, async stop() {} });'],
]);

/**
 * A Vite plugin that serves the inspector at `/__synod/` and connects `createSynodInspector()` to it. In builds and
 * tests, that function does nothing. The return type names no type of Vite, so that it fits each version.
 */
export function synod(options: SynodPluginOptions = {}): { readonly name: string }[] {
  let isEnabled = false;
  const plugins: Plugin[] = [
    {
      name: 'synod',
      enforce: 'pre',
      configResolved({ command, mode }) {
        isEnabled = command === 'serve' && mode !== 'test';
      },
      async configureServer(server) {
        if (isEnabled) await mountInspector(server, options);
      },
      resolveId(source, importer, how) {
        // Vite's scan must find the real module, or Vite would bundle it later and reload the page.
        if (source !== CLIENT || importer === CONNECTED || ('scan' in how && how.scan)) return null;
        return isEnabled && !how.ssr ? CONNECTED : DISABLED;
      },
      load: (id) => MODULES.get(id),
    },
    {
      name: 'synod:machines',
      enforce: 'post',
      transform(code, id, how) {
        if (!isEnabled || how?.ssr || id.includes('/node_modules/') || !code.includes('createMachine(')) return null;
        return { code: registerMachines(code, id.replace(/\?.*/, ''), this.parse(code)), map: null };
      },
    },
  ];
  return plugins;
}
