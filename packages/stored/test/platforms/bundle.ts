import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

/** Bundles a worker of this folder into `folder`, and returns its path. */
export async function bundleInto(folder: string, name: string): Promise<string> {
  const file = join(folder, `${name}.mjs`);
  const build = await rolldown({
    input: fileURLToPath(new URL(`${name}.ts`, import.meta.url)),
    platform: 'browser',
    external: ['cloudflare:workers'],
    checks: { pluginTimings: false },
  });
  await build.write({ file });
  await build.close();
  return file;
}
