// Finds the exports that are meant for a check, but lack the name under which it looks for them.
import { isPlainObject } from '@synod/protocol/internal/values';
import { APP_OPTIONS, type ModuleExports, PAYLOAD_OPTIONS } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { AnyStateMachine } from 'xstate';
import { SETTING_EXPORTS } from './cases-file.ts';

type Setting = (typeof SETTING_EXPORTS)[number];

/** Whether a value is an object with some of the options that `names` lists, and with no other key. */
export const hasOnlyKeys = (value: unknown, names: string): boolean =>
  isPlainObject(value) &&
  Object.keys(value).length > 0 &&
  Object.keys(value).every((key) => names.split(/\s+/).includes(key));

/** The properties of a protocol have a `source`, and belong to its specification. */
function isRule(value: unknown): boolean {
  const { name, holds, source } = asRecord(value);
  return typeof name === 'string' && typeof holds === 'function' && source === undefined;
}

const areRules = (value: unknown): boolean => [value].flat().some(isRule);

/** Whether a value has a part that only cases have. An app's own objects also have keys such as `actors`. */
function areSurelyCases(machine: AnyStateMachine, value: unknown): boolean {
  const { events, actors, firstEvents, onlyAfter } = asRecord(value);
  return (
    (firstEvents ?? onlyAfter) !== undefined ||
    Object.entries(asRecord(events)).some(
      ([type, list]) => machine.events.includes(type) && Array.isArray(list) && list.some(isPlainObject),
    ) ||
    Object.values(asRecord(actors)).some(
      (each) => hasOnlyKeys(each, 'done fail relay') && Object.values(asRecord(each)).every(Array.isArray),
    )
  );
}

function isSurelyCheck(machine: AnyStateMachine, value: unknown): boolean {
  const { properties, cases, outside, deploy } = asRecord(value);
  return (
    areRules(properties) ||
    areSurelyCases(machine, cases) ||
    (Array.isArray(outside) && outside.every((type) => machine.events.includes(type))) ||
    (Array.isArray(deploy) && deploy.some((each) => hasOnlyKeys(each, 'address entity id machine input persist cases')))
  );
}

/**
 * Describes the exports of a file that have the form of a setting which is `lacking`.
 * `isOfCases` is set for a file of cases, which has no exports of an app.
 */
export function ignoredExportsOf(
  machine: AnyStateMachine,
  { file, exports, isOfCases }: { readonly file: string; readonly exports: ModuleExports; readonly isOfCases: boolean },
  lacking: readonly Setting[],
): readonly string[] {
  const forms = {
    properties: areRules,
    cases: (value: unknown) => hasOnlyKeys(value, PAYLOAD_OPTIONS) && (isOfCases || areSurelyCases(machine, value)),
    check: (value: unknown) => hasOnlyKeys(value, APP_OPTIONS) && (isOfCases || isSurelyCheck(machine, value)),
  };
  return Object.keys(exports).flatMap((name) => {
    const meant = !SETTING_EXPORTS.includes(name as Setting) && lacking.find((each) => forms[each](exports[name]));
    return meant ? `${file} exports "${name}", which no command uses; name it "${meant}".` : [];
  });
}
