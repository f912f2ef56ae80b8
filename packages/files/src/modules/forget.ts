import nodeModule from 'node:module';
import { pathToFileURL } from 'node:url';
import { types } from 'node:util';
import { forgetAliases } from './aliases.ts';
import { forgetAppImports } from './app-imports.ts';
import { forgetAssets } from './compiler.ts';
import type { ForgetHookData } from './forget-hooks.ts';

/** Matches the URLs of Synod's built modules, in a checkout or a package, and those of XState. */
function keptUrls(): RegExp {
  const synod = import.meta.url.split('/').slice(0, -5).join('/');
  const quoted = synod.replaceAll(/[^\w/]/g, '\\$&');
  return new RegExp(`^${quoted}/(packages/|\\.package/)?[\\w-]+/dist/|/node_modules/xstate/`);
}

let hooks: ForgetHookData | undefined;

/**
 * Makes the next import of each module run it again, except for Synod and XState. Libraries run again too, because a
 * module can configure them. Returns false if that is impossible.
 */
export function forgetModules(): boolean {
  if (!hooks) {
    hooks = { generation: new Int32Array(new SharedArrayBuffer(4)), kept: keptUrls() };
    nodeModule.register(new URL('./forget-hooks.js', import.meta.url), { data: hooks });
  }
  const { cache } = nodeModule.createRequire(import.meta.url);
  for (const [file, loaded] of Object.entries(cache)) {
    if (hooks.kept.test(pathToFileURL(file).href)) continue;
    // An addon cannot be unloaded, and `require` finds an ES module without the hooks.
    if (file.endsWith('.node') || types.isModuleNamespaceObject(loaded?.exports)) return false;
    delete cache[file];
  }
  Atomics.add(hooks.generation, 0, 1);
  forgetAssets();
  forgetAliases();
  forgetAppImports();
  return true;
}
