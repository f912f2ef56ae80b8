import { resolve } from 'node:path';

export interface GlobalsOptions {
  readonly setup?: string | undefined;
  readonly dom?: boolean | undefined;
}

export async function defineGlobals({ setup, dom }: GlobalsOptions): Promise<void> {
  if (setup === undefined && !dom) return;
  const { installDom, loadSetup } = await import('@synod/testgen/load');
  if (dom) await installDom(resolve('package.json'));
  if (setup !== undefined) await loadSetup(setup);
}
