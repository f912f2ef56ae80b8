import { existsSync, type Stats } from 'node:fs';
import { resolve } from 'node:path';
import { SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { describeError } from '@synod/statechart/internal';
import type { Plugin, ViteDevServer } from 'vite';
import { isDevelopment } from './client.ts';
import { ShapeFollower } from './update-shapes.ts';

/** Vite drops its own list when a config has one, so the plugin repeats it. */
const DENIED_BY_VITE = ['.env', '.env.*', '*.{crt,pem,key,p12,pfx,cer,der}', '.npmrc', '.yarnrc.yml', '**/.git/**'];

/** The files of a data directory. Vite would exit if it tried to read the socket. */
const STORAGE_FILES = ['*.mdb', '*.mdb-lock', '*.sock', 'redo.log', 'lock', 'witness'];

const isOfStorage = (path: string, stats?: Stats): boolean =>
  !!stats && !stats.isDirectory() && (stats.isSocket() || /(\.mdb(-lock)?|[\\/](redo\.log|witness))$/.test(path));

/** The servers whose last load of an app has failed. */
const failed = new WeakSet<ViteDevServer>();

const shapesOf = new WeakMap<ViteDevServer, ShapeFollower>();

/**
 * Vite keeps a module's error until its file changes, although the cause may lie elsewhere.
 * Only the failed modules run again, because the others may have opened pools or ports.
 */
async function loadModule(server: ViteDevServer, file: string) {
  await shapesOf.get(server)?.upToDate();
  if (failed.delete(server)) {
    const { moduleGraph } = server;
    const modules = [...moduleGraph.idToModuleMap.values()].filter(({ ssrError }) => ssrError);
    for (const module of modules) moduleGraph.invalidateModule(module);
  }
  try {
    return await server.ssrLoadModule(file);
  } catch (error) {
    failed.add(server);
    throw error;
  }
}

async function loadApp(server: ViteDevServer, file: string): Promise<(request: Request, env: object) => Response> {
  const exported = await loadModule(server, file);
  const app = exported.app ?? exported.default;
  if (typeof app?.fetch === 'function') return (request, env) => app.fetch(request, env);
  if (typeof app === 'function') return (request) => app(request);
  const text = `${file} must export "app" or a default: an object with fetch, or a function from Request to Response.`;
  throw new SynodError('EXPORT_NOT_FOUND', text);
}

/**
 * A Vite plugin that runs an app's server inside the dev server. `path` names a module, relative to Vite's root. Its
 * export `app` or its default export answers each request whose URL begins with `prefix`, by default `/api/`.
 * The module loads at the start and after each edit, so timers do not wait for a request. Before that, the plugin
 * records each change of a machine's shape that asks nothing. It does nothing in builds and under Vitest.
 */
export function serveApp(path: string, options: { readonly prefix?: string } = {}): { readonly name: string } {
  checkNodeOptions('serveApp', options, 'prefix');
  const { prefix = '/api/' } = options;
  if (typeof path !== 'string') throw new SynodError('OPTION_INVALID', 'serveApp needs the path of a module.');
  if (typeof prefix !== 'string' || !prefix.startsWith('/'))
    throw new SynodError('OPTION_INVALID', 'The prefix of serveApp must begin with "/".');
  // Vite logs a module's own failure. A throw would also cover the page with an error that outlasts its repair.
  const preload = (server: ViteDevServer) =>
    loadApp(server, resolve(server.config.root, path)).catch((error) => {
      if (error?.code === 'EXPORT_NOT_FOUND') server.config.logger.error(describeError(error));
    });
  const plugin: Plugin = {
    name: 'synod:app',
    apply: isDevelopment,
    config: ({ server }) => ({
      server: {
        fs: { deny: [...(server?.fs?.deny ? [] : DENIED_BY_VITE), ...STORAGE_FILES] },
        ...(server?.watch !== null && { watch: { ignored: [isOfStorage] } }),
      },
    }),
    async configureServer(server) {
      const file = resolve(server.config.root, path);
      if (!existsSync(file)) throw new SynodError('MODULE_NOT_FOUND', `serveApp cannot find the module ${file}.`);
      shapesOf.set(server, new ShapeFollower(server, file));
      const { getRequestListener } = await import('@hono/node-server');
      const answer = async ({ url, method, headers, body, signal }: Request, env: object) => {
        // The adapter's request is an imitation, which Node's `fetch` and `new Request` refuse.
        const init = { method, headers, body, signal, duplex: 'half' } as const;
        return (await loadApp(server, file))(new Request(url, init), env);
      };
      const errorHandler = (error: unknown) => {
        server.config.logger.error(describeError(error));
        return new Response(describeError(error), { status: 500 });
      };
      const handle = getRequestListener(answer, { errorHandler, overrideGlobalObjects: false });
      server.middlewares.use((req, res, next) => (req.url?.startsWith(prefix) ? handle(req, res) : next()));
      if (server.httpServer) server.httpServer.once('listening', () => preload(server));
      // In middleware mode, Vite has no HTTP server.
      else setImmediate(preload, server);
    },
    handleHotUpdate: async ({ server }) => void (await preload(server)),
  };
  return plugin;
}
