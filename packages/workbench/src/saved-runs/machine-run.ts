import { inFile } from '@synod/files/internal';
import { installDom } from '@synod/files/internal/modules';
import type { AppOptions } from '@synod/testgen';
import {
  type PayloadSource,
  type PropertyRun,
  parseSavedRun,
  replayProperty,
  replayRun,
  withCaseSecrets,
} from '@synod/testgen/internal';
import { loadAppSource } from '../load/app-source.ts';
import { loadPropertySource } from '../load/property-source.ts';
import type { PropertyFile } from './run-file.ts';

export type MachineRun = Awaited<ReturnType<typeof loadMachineRun>>;

/**
 * Reads the saved run of a machine, and loads the machine with its properties.
 * `module` replaces the one that the file names.
 */
export async function loadMachineRun({ path, text }: PropertyFile, module: string | undefined) {
  const read = (options?: AppOptions) =>
    inFile(path, () => parseSavedRun(text, (json) => withCaseSecrets(json, options)));
  const origin = read();
  const app = origin.command === 'property' ? undefined : await loadAppSource(module ?? origin.module, origin);
  const source = app ?? (await loadPropertySource(module ?? origin.module, origin.seed, origin));
  if (origin.dom) await installDom(source.subjects.module);
  const subjects = { ...source.subjects, ...(origin.dom && { needsDom: true }) };
  const { subject, properties } = source;
  const values = (source.payloads as PayloadSource).options ?? {};
  const options: AppOptions = { cases: values, ...app?.options, ...origin.settings };
  const file = read(options);
  const run = { property: file.broken.property, input: file.input, steps: file.steps };
  const search = (rules = options.properties ?? []) =>
    replayRun(subject.machine, run, { ...options, properties: rules });
  const walk = (rules = properties) => replayProperty(subject, file as PropertyRun, { properties: rules, values });
  return { ...source, subjects, file, run, options, search, walk };
}
