import { SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import type { AppOptions } from '@synod/testgen';
import type { PayloadSource } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { withDefaultEvidence } from '../diagnosis/app-evidence.ts';
import { loadPropertySource, type PropertySource, type PropertySourceOptions } from './property-source.ts';

export interface AppSource extends PropertySource {
  readonly options: AppOptions;
  /** Whether the export `cases` does not apply, because the module has several machines. */
  readonly ignoresCases: boolean;
}

/** Loads a machine with the options of its check: the exports `check`, `properties` and `cases`, and its types. */
export async function loadAppSource(reference: string, given: PropertySourceOptions): Promise<AppSource> {
  const source = await loadPropertySource(reference, 1, given);
  const { beside, properties, payloads } = source;
  const check: AppOptions = isPlainObject(beside.check) ? beside.check : {};
  const loaded = (payloads as PayloadSource).options;
  const cases = { ...check.cases, ...loaded };
  const ignoresCases =
    given.cases === undefined &&
    !source.casesFile?.exists &&
    Object.keys(asRecord(beside.cases)).some((key) => !(key in asRecord(loaded)));
  if (check.properties && beside.properties && check.properties !== beside.properties)
    throw new SynodError(
      'CHECK_OPTIONS',
      `${reference} exports "properties" and "check.properties"; join them in one list.`,
    );
  return {
    ...source,
    ignoresCases,
    options: {
      ...check,
      cases,
      properties: properties.length > 0 ? properties : withDefaultEvidence(check.properties ?? []),
    },
  };
}
