import { isPlainObject } from '@synod/protocol/internal/values';
import type { AppOptions } from '@synod/testgen';
import type { PayloadSource } from '@synod/testgen/internal';
import { loadPropertySource, type PropertySource, type PropertySourceOptions } from './property-source.ts';

export interface AppSource extends PropertySource {
  readonly options: AppOptions;
}

/** Loads a machine with the options of its check: the exports `check`, `properties` and `cases`, and its types. */
export async function loadAppSource(reference: string, given: PropertySourceOptions): Promise<AppSource> {
  return appSourceOf(await loadPropertySource(reference, 1, given));
}

export function appSourceOf(source: PropertySource): AppSource {
  const { beside, properties, payloads } = source;
  const check: AppOptions = isPlainObject(beside.check) ? beside.check : {};
  return { ...source, options: { ...check, cases: (payloads as PayloadSource).options ?? {}, properties } };
}
