import { ActorStandIn } from '@synod/statechart/internal';
import { isStub, returns, type StubCalls } from '../../values/returns.ts';
import { matchesType } from './fits.ts';
import { fillUnknownParts, interleaveLists, MAX_SAMPLES, samplesOfType } from './samples.ts';
import { type BuiltInClassName, type TypeShape, temporalSamples } from './shape.ts';

const ELSEWHERE = 'https://example.org/other';
const OTHER: Partial<Record<BuiltInClassName, () => unknown>> = {
  Date: () => new Date('2000-01-01T00:00:00Z'),
  ...temporalSamples('2000-02-02', 30),
  URL: () => new URL(ELSEWHERE),
};

/** Hints for varying a value, taken from the machine's code and from one run. */
export interface VariantHints {
  /** Only fields with these names are changed. */
  readonly used: ReadonlySet<string>;
  readonly bytes: readonly Uint8Array[];
  readonly calls: StubCalls;
  /** The strings used in the run. A guard may need the same string in two places. */
  readonly texts: readonly string[];
}

/** Returns values of a type that differ from `value` in one place. `name` is the field's name. */
export function valueVariants(value: unknown, shape: TypeShape, hints: VariantHints, name = ''): readonly unknown[] {
  const { used, bytes, calls } = hints;
  const of = (part: unknown, inner: TypeShape, key = name) => valueVariants(part, inner, hints, key);
  if (shape.kind === 'union') return interleaveLists(shape.members.map((member) => of(value, member)));
  if (!matchesType(value, shape)) {
    const samples = samplesOfType(shape, () => undefined, [name]);
    return samples ? [fillUnknownParts(samples.plain)] : [];
  }
  switch (shape.kind) {
    case 'function': {
      if (!shape.result || !isStub(value)) return [];
      const { result, except } = value;
      const texts = [...(calls.get(value) ?? [])];
      return of(result, shape.result).flatMap((other) => [
        returns(other, except),
        ...texts.map((text) => returns(result, { ...except, [text]: other })),
      ]);
    }
    case 'actor': {
      const { id, context } = value as ActorStandIn;
      return shape.context ? of(context, shape.context).map((each) => new ActorStandIn(id, each)) : [];
    }
    case 'instance':
      return shape.of === 'Uint8Array' ? bytes : [OTHER[shape.of]?.() ?? []].flat();
    case 'list': {
      const [head, ...rest] = value as readonly unknown[];
      const lengths = head === undefined ? [] : [rest, [head, ...rest, head]];
      return [...lengths, ...of(head, shape.item).map((item) => [item, ...rest])];
    }
    case 'object':
      return interleaveLists(
        [...shape.fields].map(([key, field]) => {
          if (!used.has(key)) return [];
          const { [key]: part, ...without } = value as Readonly<Record<string, unknown>>;
          const parts = new Set([
            ...(field.optional && part !== undefined ? [undefined] : []),
            ...of(part, field.shape, key),
          ]);
          return [...parts].map((each) => (each === undefined ? without : { ...(value as object), [key]: each }));
        }),
      );
    case 'unknown':
      return value === undefined ? [{}] : [];
    default: {
      const samples = samplesOfType(shape, undefined, [name]);
      const all = samples ? [samples.plain, ...samples.named.slice(0, MAX_SAMPLES), ...samples.others] : [];
      if (shape.kind === 'string') all.push(ELSEWHERE, ...hints.texts);
      return [...new Set(all)].map((each) => fillUnknownParts(each)).filter((each) => each !== value);
    }
  }
}
