import type { AnyStateMachine, InputFrom, StateMachine } from 'xstate';

// Compares a machine's types with those that `synod shape` has recorded, so that the app's own type check fails for an
// outdated module. It mirrors how the command reads a type: an enum is its values, a brand is its primitive, an object
// with functions is `object`, and `any` matches anything. The command compares at any depth, and this at five levels.

// biome-ignore-start lint/suspicious/noExplicitAny: only `any` matches each type argument

/**
 * `true` if a machine, or a function that returns one, has the recorded types. Otherwise it is a text that says what to
 * do. The module that `synod shape` writes assigns `true` to it.
 */
export type MatchesShape<TSource, TTypes, TStates = any> = false extends
  | SameMachine<MachineOf<TSource>, TTypes>
  | Same<StatesOf<MachineOf<TSource>>, TStates>
  ? 'The machine differs from its recorded shape. Run: npx synod shape'
  : true;

type MachineOf<T> = T extends (...args: any) => infer Result ? Awaited<Result> : T;

type StatesOf<M> = M extends { resolveState(config: any): { value: infer Value } } ? Value : any;

type SameMachine<M, Recorded> =
  M extends StateMachine<infer Context, infer Event, any, infer Actor, any, any, any, any, any, any, any, any, any, any>
    ?
        | Same<Context, Part<Recorded, 'context'>>
        | Same<InputFrom<M>, Part<Recorded, 'input'>>
        | (string extends Event['type'] ? true : Same<EventPayloads<Event>, Part<Recorded, 'events'>>)
        | SameActor<Actor, Part<Recorded, 'actors'>>
    : true;

type Part<Recorded, Name> = Name extends keyof Recorded ? Recorded[Name] : any;

type EventPayloads<Event extends { type: string }> = { [Each in Event as Literal<Each['type']>]: Omit<Each, 'type'> };

type SameActor<Actor, Recorded> = Actor extends { src: infer Name extends keyof Recorded; logic: infer Logic }
  ? unknown extends Recorded | Logic
    ? true
    : Logic extends AnyStateMachine
      ? SameMachine<Logic, Recorded[Name]>
      : Same<InputFrom<Logic>, Part<Recorded[Name], 'input'>>
  : true;

type Primitive = string | number | bigint | boolean | null | undefined;

/** Leaves out the types that stand for many values, such as `string` and `id-${number}`. */
type Literal<T> = T extends string | number ? (object extends Record<T, 1> ? never : T) : T;

/** A union of results, which has `false` if the types differ. */
type Same<Actual, Recorded, Depth extends readonly 1[] = []> = Depth['length'] extends 5
  ? true
  : unknown extends Actual | Recorded
    ? true
    : IsUntyped<Actual> extends true
      ? true
      :
          | (Extract<Actual, Primitive> extends Recorded ? true : false)
          | HasPrimitive<Actual, Extract<Recorded, Primitive>>
          | SameObjects<Extract<Actual, object>, Extract<Recorded, object>, [...Depth, 1]>;

/** XState gives these types to an input and a context that the app has not declared. */
type IsUntyped<T> = [string | object] extends [T]
  ? true
  : [string] extends [keyof T]
    ? unknown extends T[keyof T]
      ? true
      : false
    : false;

type HasPrimitive<Actual, Recorded> = Recorded extends undefined
  ? true
  : true extends (Actual extends Recorded ? ([Literal<Recorded>] extends [never] ? IsWide<Actual> : true) : false)
    ? true
    : false;

type IsWide<T> = [Literal<T>] extends [never] ? true : false;

/** Each member of one union has its equal in the other. */
type SameObjects<Actual, Recorded, Depth extends readonly 1[]> =
  HasEqual<Exclude<Actual, Primitive>, Recorded, Depth> | IsEqualled<Recorded, Exclude<Actual, Primitive>, Depth>;

type HasEqual<Actual, Recorded, Depth extends readonly 1[]> = Actual extends unknown
  ? Some<Recorded extends unknown ? All<SameObject<Actual, Recorded, Depth>> : never>
  : never;

type IsEqualled<Recorded, Actual, Depth extends readonly 1[]> = Recorded extends unknown
  ? Some<Actual extends unknown ? All<SameObject<Actual, Recorded, Depth>> : never>
  : never;

type Some<Results> = true extends Results ? true : false;
type All<Results> = false extends Results ? false : true;

type SameObject<Actual, Recorded, Depth extends readonly 1[]> = Recorded extends readonly (infer Item)[]
  ? Actual extends readonly (infer Own)[]
    ? Same<Own, Item, Depth>
    : false
  : Recorded extends ReadonlyMap<infer Key, infer Item>
    ? Actual extends ReadonlyMap<infer OwnKey, infer Own>
      ? Same<OwnKey, Key, Depth> | Same<Own, Item, Depth>
      : false
    : Recorded extends ReadonlySet<infer Item>
      ? Actual extends ReadonlySet<infer Own>
        ? Same<Own, Item, Depth>
        : false
      : Recorded extends Date
        ? Some<Actual extends Date ? true : false>
        : Recorded extends { readonly [Symbol.toStringTag]: infer Tag extends `Temporal.${string}` }
          ? Some<Actual extends { readonly [Symbol.toStringTag]: Tag } ? true : false>
          : [keyof Recorded] extends [never]
            ? Some<string extends Recorded ? ([keyof BoxedFields<Actual>] extends [never] ? true : false) : true>
            : SameFields<BoxedFields<Actual>, BoxedFields<Recorded>, Depth>;

type BoxedFields<T> = { [Key in keyof T as Key extends string | number ? `${Key}` : never]-?: [T[Key]] };

type SameFields<Actual, Recorded, Depth extends readonly 1[]> = string extends keyof Recorded
  ? Same<Boxed<Actual[keyof Actual]>, Boxed<Recorded[keyof Recorded]>, Depth>
  : [Exclude<keyof Actual, keyof Recorded> | Exclude<keyof Recorded, keyof Actual>] extends [never]
    ? { [Key in keyof Recorded]: Same<Boxed<Part<Actual, Key>>, Boxed<Recorded[Key]>, Depth> }[keyof Recorded]
    : false;

type Boxed<T> = T extends [infer Value] ? Value : never;

// biome-ignore-end lint/suspicious/noExplicitAny: see above
