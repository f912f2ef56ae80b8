import { describeError, hasActorOfXState6, hookActorConstructor, xstate6Error } from '@synod/statechart/internal';
import type { Plugin } from 'vite';
import { ATTACH } from '../record/all-actors.ts';

const MODULE = 'virtual:synod-inspect-all';
const KEY = `Symbol.for('${ATTACH}')`;
const XSTATE_IMPORT = /(?:^|;)import\b[^'"]*['"]@?xstate['"/]/m;

/** The inspector imports XState, so XState cannot import it statically. */
const HOOK = `
function __synodAttach(actor) {
  if (globalThis[${KEY}]) globalThis[${KEY}](actor);
  else import('${MODULE}').then(() => globalThis[${KEY}](actor), console.warn);
  return actor;
}
`;

/**
 * Makes each copy of XState that the dev server serves report its actors. `prelude` declares `create` and `connected`.
 *
 * The plugin has its own name because Vite hashes the names into the URLs of dependencies, which browsers cache.
 */
export function inspectAllPlugin(client: string, prelude: string, options: object): Plugin {
  let base = '/';
  return {
    name: 'synod:inspect-all',
    enforce: 'post',
    config: () => ({ optimizeDeps: { include: [client] } }),
    configResolved(config) {
      base = config.base;
    },
    resolveId: (source) => (source === MODULE ? '\0synod:all' : null),
    load: (id) =>
      id === '\0synod:all'
        ? `${prelude}\nglobalThis[${KEY}] = create[${KEY}](connected(${JSON.stringify(options)}));`
        : null,
    transformIndexHtml: () => [{ tag: 'script', attrs: { type: 'module', src: `${base}@id/__x00__synod:all` } }],
    transform(code, id, how) {
      if (how?.ssr) return null;
      const hooked = hookActorConstructor(code, '__synodAttach');
      if (hooked !== code && hasActorOfXState6(code)) {
        const warning = describeError(xstate6Error('inspectAll cannot show all actors. A part of the app'));
        this.warn(warning);
        return { code: `${hooked}${HOOK}console.warn(${JSON.stringify(warning)});\n`, map: null };
      }
      if (hooked !== code) return { code: hooked + HOOK, map: null };
      // Vite does not see the HTML of a back end or a framework, and a worker has none.
      if (id.includes('/node_modules/') || !XSTATE_IMPORT.test(code)) return null;
      return { code: `${code}\nimport '${MODULE}';\n`, map: null };
    },
  };
}
