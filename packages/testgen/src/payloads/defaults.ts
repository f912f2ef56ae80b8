import { ActorStandIn } from '@synod/statechart/internal';
import { memoizeWeak } from '../values/memoize.ts';
import { SAMPLE_NUMBERS } from './infer/candidate.ts';
import { type InferredType, kindOf } from './infer/facts.ts';
import type { PayloadModel } from './infer/model.ts';
import { lastFieldName, numbersForName, stringsForName } from './names.ts';

type Field = PayloadModel['fields'][number];

/** Common string formats, for validators that cannot be analysed. */
export const FORMATS: readonly string[] = [
  'a@example.com',
  '1',
  '123',
  '4242424242424242',
  '2030-01-01',
  '12/30',
  'https://example.com',
  '+41441234567',
  'Aa1!aaaaaaaa',
  'a'.repeat(20),
];

const DATES = ['2030-01-15', '1970-01-01', '2000-01-01'].map((day) => new Date(`${day}T00:00:00Z`));

/** Fields with these names get only small numbers, because writing to a large index creates a huge array. */
const PLACE_NAME = /(index|slot|row|column|col|cell)$/i;

/** Returns sample values for a field's type and name, simplest first. */
function valuesOf(kind: InferredType, name: string): readonly unknown[] {
  const [text = 'a', other = 'b'] = stringsForName(name);
  switch (kind) {
    case 'string':
      return [text, '', other, ...FORMATS];
    case 'digits':
      return ['1', '0', '2', '', 'a', '-1', '100'];
    case 'number':
      return [
        ...numbersForName(name),
        ...(PLACE_NAME.test(name) ? SAMPLE_NUMBERS.filter((value) => value <= 100) : SAMPLE_NUMBERS),
      ];
    case 'boolean':
      return [true, false];
    case 'bigint':
      return [1n, 0n, 2n, -1n, 1_000n];
    case 'list':
      return [[text], [], [text, other]];
    case 'date':
      return DATES;
    case 'actor':
      return [new ActorStandIn(name || 'actor')];
  }
}

const NUMBER_NAME =
  /^(count|amount|qty|quantity|price|cost|total|balance|age|year|index|level|floor|position|delta|time|now|duration|by|ms|seconds|minutes|percent|progress|rating|speed|weight|x|y|clientX|clientY|width|height|score|points|at|volume)$|(Ms|Count|Index|Amount|Time|Price|Seconds|Minutes)$/;
const BOOLEAN_NAME = /^(is|has|can|should)[A-Z]|^(ok|enabled|checked|valid|active|accepted|success)$/;

/** Returns values for an unconstrained field: first the constants from the code, then values that suit its name. */
export const defaultFieldValues = memoizeWeak((field: Field): readonly unknown[] => {
  const { kinds, path, shown = [] } = field;
  const name = lastFieldName(path);
  const values = kinds.size > 0 ? [...kinds].flatMap((kind) => valuesOf(kind, name)) : ofUnknownType(name);
  return [...new Set([...[...shown].filter((value) => matchesInferredType(value, field)), ...values])];
});

function ofUnknownType(name: string): readonly unknown[] {
  if (BOOLEAN_NAME.test(name)) return valuesOf('boolean', name);
  if (NUMBER_NAME.test(name)) return valuesOf('number', name);
  const [text = 'a', other = 'b'] = stringsForName(name);
  return [text, '', 1, 0, true, false, other, 1_000, ...FORMATS];
}

/** Whether a value matches an inferred type of the field. Absent values, stubs and `USE_DEFAULT_VALUE` match any. */
export function matchesInferredType(value: unknown, { kinds }: Field): boolean {
  const kind = kindOf(value);
  if (kinds.size === 0) return true;
  if (!kind) return typeof value !== 'object' || value === null;
  return kinds.has(kind) || (kinds.has('digits') && (kind === 'string' || kind === 'number'));
}
