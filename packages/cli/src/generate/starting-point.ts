import { readJson } from '@synod/files/internal';
import { loadExportBesideMachine } from '@synod/files/internal/modules';
import type { GenerateOptions } from '@synod/testgen';

/** Loads what `--from` names, from a JSON file or a module. The search validates it. */
export async function loadStartingPoint(reference: string | undefined): Promise<Pick<GenerateOptions, 'from'>> {
  if (reference === undefined) return {};
  const from = /\.jsonc?$/i.test(reference)
    ? readJson(reference, 'starting point', 'START_INVALID', (value) => value)
    : await loadExportBesideMachine(reference);
  return { from: (from ?? null) as NonNullable<GenerateOptions['from']> };
}
