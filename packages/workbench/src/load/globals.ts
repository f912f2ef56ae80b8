import { resolve } from 'node:path';

export interface GlobalsOptions {
  readonly setup?: string | undefined;
  readonly dom?: boolean | undefined;
}

export async function defineGlobals({ setup, dom }: GlobalsOptions): Promise<void> {
  if (setup === undefined && !dom) return;
  const { installDom, loadModule } = await import('@synod/files/internal/modules');
  if (dom) await installDom(resolve('package.json'));
  if (setup !== undefined) await loadModule(resolve(setup));
}
