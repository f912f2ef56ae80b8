import { exceededJsonLimit } from './limits.ts';

/** A kind of file, and advice on which command reads it. */
export interface FileFormat {
  readonly name: string;
  readonly use: string;
}

/** Formats by the value of the field `format`. */
const FORMATS: Readonly<Record<string, FileFormat>> = {
  'synod-trace': { name: 'trace', use: 'open it with synod inspect, or check it with synod validate' },
  'synod-replay': { name: 'replay file', use: 'run it again with synod replay' },
  'synod-property-replay': { name: 'replay file of a machine', use: 'run it again with synod replay' },
  'synod-counterexample': { name: 'counterexample', use: 'open it with synod replay' },
  'synod-behaviour': { name: 'record of behaviour', use: 'keep it beside the tests of synod generate' },
  'synod-kv-backup': { name: 'backup', use: 'found a cluster with it with synod restore' },
  'synod-entities': { name: 'backup of entities', use: 'load it with synod entities import' },
  'synod-torture': { name: 'history', use: 'check it with synod torture kv --judge' },
};

/** Formats without a `format` field, recognised by their first characters. */
const BEGINNINGS: readonly (readonly [RegExp, FileFormat])[] = [
  [/^\s*<(!doctype|html)/i, { name: 'web page', use: 'open it in a browser' }],
  [/^\s*\[\s*\{[^}]*"(atMs|forMs)"/, { name: 'fault schedule', use: 'use it with synod sim --schedule' }],
  [/^\s*\{\s*"lines"\s*:\s*\[/, { name: 'mapping', use: 'use it with synod validate --map' }],
];

/** Finds out what kind of file a text is. Undefined if Synod does not know it. */
export function formatOf(text: string): FileFormat | undefined {
  const beginning = text.slice(0, 1_000);
  const [, name = nameIn(text)] = /"format"\s*:\s*"([a-z-]+)"/.exec(beginning) ?? [];
  return FORMATS[name] ?? BEGINNINGS.find(([pattern]) => pattern.test(beginning))?.[1];
}

/** The field `format` of a JSON text, or of its first line. Unlike `formatOf`, it takes no quotation for one. */
export const formatFieldOf = (text: string): string =>
  /^\{\s*"format"\s*:\s*"([a-z-]+)"/.exec(text)?.[1] ?? (nameIn(text) || nameIn(text.split('\n', 1).join()));

/** Finds the field `format` anywhere in the object, since tools may reorder fields. */
function nameIn(text: string): string {
  if (!/^\s*\{/.test(text) || exceededJsonLimit(text)) return '';
  try {
    return String((JSON.parse(text) as { readonly format?: unknown }).format);
  } catch {
    return '';
  }
}
