import { isPlainObject } from '@synod/protocol';
import { compose } from '../compose.ts';
import type { Lookup } from '../infer/lens.ts';
import type { Model } from '../infer/model.ts';
import { distinct } from '../plainness.ts';
import { propose } from '../propose.ts';
import { alike } from './alike.ts';
import { fits } from './fits.ts';
import { mend } from './mend.ts';
import { fill, samplesOf } from './samples.ts';
import type { Shape } from './shape.ts';

/** Values of a type whose fields are set to what conditions ask for. */
const BASES = 3;
/** More literals than these are not all tried. */
const NAMED = 16;
/** Of so many of them, two are taken together. */
const PAIRED = 6;

/** What a type alone tells of the values in one place. */
export interface Typed {
  readonly shape: Shape;
  readonly plain: unknown;
  /** Those that the type itself names, such as the members of `'up' | 'down'`: all are to be tried. */
  readonly named: readonly unknown[];
  readonly others: readonly unknown[];
}

/** Values of a type. Where it is open, there is what the machine's functions read. */
export function typedBy(shape: Shape, model: Model): Typed | undefined {
  const samples = samplesOf(shape, (path) => {
    const near = model.fields.filter((field) => meets(field.path, path));
    return near.find((field) => field.path.length === path.length) ?? (near.length > 0 ? {} : undefined);
  });
  if (!samples) return undefined;
  const [read] = propose(model, () => [], 0, 1);
  const filled = (value: unknown): unknown => fill(value, read?.value);
  const plain = filled(samples.plain);
  const named = samples.named.slice(0, NAMED).map(filled);
  const others = [...samples.named.slice(NAMED), ...samples.others].map(filled);
  return { shape, plain, named, others: [...pairsOf(plain, named).filter((value) => fits(value, shape)), ...others] };
}

/** Values of a type, and these with fields as conditions of the machine ask for them, as far as the type allows. */
export function ofType(
  { shape, plain, named, others }: Typed,
  model: Model,
  look: Lookup,
  { seed, most }: { readonly seed: number; readonly most: number },
): readonly unknown[] {
  const bases = [plain, ...named, ...others].slice(0, BASES);
  const sought = propose(model, look, seed, most).flatMap(({ chosen, value }) => {
    if (chosen.size === 0) return [];
    const changed = bases.map((base) =>
      typeof base === 'object' && base !== null
        ? compose(NOTHING, new Map([['', base], ...alike(chosen, base)]))
        : value,
    );
    return changed.map((each) => mend(each, shape)).filter((each) => fits(each, shape));
  });
  return distinct([plain, ...named, ...sought, ...others]);
}

/** What two values change, both at once: `{ mine: false, seen: false }`, where each was `true` beside the other. */
function pairsOf(plain: unknown, values: readonly unknown[]): readonly unknown[] {
  if (!isPlainObject(plain)) return [];
  const changes = values
    .slice(0, PAIRED)
    .map((value) => (isPlainObject(value) ? Object.entries(value).filter(([key, part]) => part !== plain[key]) : []));
  return changes.flatMap((one, index) =>
    changes.slice(index + 1).map((other) => ({ ...plain, ...Object.fromEntries([...other, ...one]) })),
  );
}

/** Whether one path leads to the other, or to something in it. `*` stands for all elements of a list, and keys of a record. */
const meets = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((key, index) => index >= b.length || key === b[index] || key === '*' || b[index] === '*');

const NOTHING = new Map([['', undefined]]);
