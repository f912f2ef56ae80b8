import { inFile } from '@synod/files/internal';
import { installDom } from '@synod/files/internal/modules';
import type { AppOptions } from '@synod/testgen';
import {
  type PayloadSource,
  type PropertyRun,
  parseSavedRun,
  replayProperty,
  replayRun,
} from '@synod/testgen/internal';
import { loadAppSource } from '../app/source.ts';
import { loadPropertySource } from '../property/source.ts';
import type { PropertyFile } from './run-file.ts';

export type MachineRun = Awaited<ReturnType<typeof loadMachineRun>>;

/**
 * Reads the saved run of a machine, and loads the machine with its properties.
 * `module` replaces the one that the file names.
 */
export async function loadMachineRun({ path, text }: PropertyFile, module: string | undefined) {
  const file = inFile(path, () => parseSavedRun(text));
  const app = file.command === 'property' ? undefined : await loadAppSource(module ?? file.module, file);
  const source = app ?? (await loadPropertySource(module ?? file.module, file.seed, file));
  if (file.dom) await installDom(source.subjects.module);
  const subjects = { ...source.subjects, ...(file.dom && { needsDom: true }) };
  const { subject, properties } = source;
  const values = (source.payloads as PayloadSource).options ?? {};
  const options: AppOptions = { cases: values, ...app?.options, ...file.settings };
  const run = { property: file.broken.property, input: file.input, steps: file.steps };
  const search = (rules = options.properties ?? []) =>
    replayRun(subject.machine, run, { ...options, properties: rules });
  const walk = (rules = properties) => replayProperty(subject, file as PropertyRun, { properties: rules, values });
  return { ...source, subjects, file, run, options, search, walk };
}
