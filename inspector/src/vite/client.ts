import type { ConfigEnv, Plugin, UserConfig } from 'vite';

// Decides which module an import of `createSynodInspector` gets, in each way in which Vite loads code.

export const CLIENT = '@synod/inspector/xstate';
export const CONNECTED = '\0synod:connected';
const DISABLED = '\0disabled:synod';
/** An import that Vite cannot leave to Node. */
const ON_SERVER = 'virtual:synod-disabled';
const REQUIRED = 'synod-required';
const CLIENT_IMPORT = new RegExp(`(?<=\\b(?:from|import\\s*\\()\\s*['"])${CLIENT}(?=['"])`, 'g');

/**
 * Whether Vite serves an app to a developer. Vitest runs in any mode, and is recognised by its plugins. The variable
 * `VITEST` would also match a dev server that a test starts.
 */
export function isDevelopment({ plugins = [] }: UserConfig, { command, mode }: ConfigEnv): boolean {
  const isVitest = (plugins as unknown[]).flat(Infinity).some((each) => /^vitest(:|$)/.test(Object(each).name));
  return command === 'serve' && mode !== 'test' && !isVitest;
}

/** Resolves the app's imports of the inspector to `target`. On a server, the inspector is always disabled. */
const resolverPlugin = (name: string, target: string): Plugin => ({
  name,
  enforce: 'pre',
  resolveId(source, importer, how) {
    if (source === ON_SERVER) return DISABLED;
    // Vite's scan must find the real module, or Vite would bundle it later and reload the page.
    if (source !== CLIENT || importer?.startsWith('\0synod:') || ('scan' in how && how.scan)) return null;
    return how.ssr ? DISABLED : target;
  },
  load: (id) =>
    id === DISABLED ? 'export const createSynodInspector = () => ({ next() {}, async stop() {} });' : null,
});

/** Keeps a dependency's import of the inspector out of its pre-bundled file, so that the resolver sees it. */
function optimizerConfig(isRolldown: boolean): UserConfig {
  const isDependency = (importer = '') => /[\\/]node_modules[\\/]/.test(importer) || importer.endsWith(REQUIRED);
  // A browser cannot load what `require` leaves out, so `require` gets a module that imports it.
  const contents = `export { createSynodInspector } from '${CLIENT}';`;
  const name = 'synod:dependencies';
  if (isRolldown) {
    const resolveId = (id: string, importer: string | undefined, { kind }: { kind?: string }) => {
      if (id !== CLIENT || !isDependency(importer)) return null;
      return kind?.includes('import') ? { id, external: true } : `\0${REQUIRED}`;
    };
    const load = (id: string) => (id === `\0${REQUIRED}` ? contents : null);
    return { optimizeDeps: { rolldownOptions: { plugins: [{ name, resolveId, load }] } } };
  }
  type Hook<T> = (options: { filter: RegExp; namespace?: string }, handle: (found: T) => object | null) => void;
  const setup = (build: { onResolve: Hook<{ importer: string; kind: string }>; onLoad: Hook<unknown> }) => {
    build.onResolve({ filter: new RegExp(`^${CLIENT}$`) }, ({ importer, kind }) => {
      if (!isDependency(importer)) return null;
      return kind.includes('import') ? { path: CLIENT, external: true } : { path: REQUIRED, namespace: REQUIRED };
    });
    build.onLoad({ filter: /./, namespace: REQUIRED }, () => ({ contents }));
  };
  return { optimizeDeps: { esbuildOptions: { plugins: [{ name, setup }] } } };
}

/** The plugins that connect the inspector in development, and disable it everywhere else. */
export const clientPlugins = (): Plugin[] => [
  { ...resolverPlugin('synod:connected', CONNECTED), apply: isDevelopment },
  { ...resolverPlugin('synod:disabled', DISABLED), apply: (config, env) => !isDevelopment(config, env) },
  {
    name: 'synod:workers',
    apply: 'build',
    // Vite builds each worker without the config's `plugins`.
    config: () => ({ worker: { plugins: () => [resolverPlugin('synod:disabled', DISABLED)] } }),
  },
  {
    name: 'synod:imports',
    apply: 'serve',
    enforce: 'post',
    config() {
      // Before Vite 7, this hook has no context.
      return optimizerConfig(this?.meta?.rolldownVersion !== undefined);
    },
    // On a server, Vite leaves the import of an installed package to Node, and asks no resolver.
    transform: (code, _, how) =>
      how?.ssr && code.includes(CLIENT) ? { code: code.replace(CLIENT_IMPORT, ON_SERVER), map: null } : null,
  },
];
