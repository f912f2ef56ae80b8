// Hooks for Node's loader of ES modules. Node keeps a module for ever, but loads it again under another URL.
import type { InitializeHook, ResolveHook } from 'node:module';
import { isAbsolute } from 'node:path';

export interface ForgetHookData {
  /** Its one element counts the calls of `forgetModules`. */
  readonly generation: Int32Array;
  /** Matches the URLs of the modules that stay loaded. */
  readonly kept: RegExp;
}

const PARAMETER = 'synod-load';

let data: ForgetHookData;

export const initialize: InitializeHook<ForgetHookData> = (given) => {
  data = given;
};

export const resolve: ResolveHook = async (specifier, context, next) => {
  const resolved = await next(specifier, context);
  if (!resolved.url.startsWith('file:') || data.kept.test(resolved.url)) return resolved;
  // Synod imports its own dependencies by their names, and the user's modules by their paths.
  const isPath = specifier.startsWith('file:') || isAbsolute(specifier);
  if (!isPath && data.kept.test(context.parentURL ?? '')) return resolved;
  const url = new URL(resolved.url);
  url.searchParams.set(PARAMETER, String(Atomics.load(data.generation, 0)));
  return { ...resolved, url: url.href };
};
