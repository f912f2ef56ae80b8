import { isPlainObject } from '@synod/protocol';
import type { AppOptions, PayloadSource } from '@synod/testgen';
import { loadPropertySource, type PropertySource, type PropertySourceOptions } from '../property/source.ts';

/** Loads a machine with the options of its check: the exports `check`, `properties` and `cases`, and the machine's types. */
export async function loadAppSource(
  reference: string,
  given: PropertySourceOptions,
): Promise<PropertySource & { readonly options: AppOptions }> {
  const source = await loadPropertySource(reference, 1, given);
  const { beside, properties, payloads } = source;
  const check: AppOptions = isPlainObject(beside.check) ? beside.check : {};
  const cases = { ...check.cases, ...(payloads as PayloadSource).options };
  return { ...source, options: { ...check, cases, ...(properties.length !== 0 && { properties }) } };
}
