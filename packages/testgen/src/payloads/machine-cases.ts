import type { AnyEventObject } from 'xstate';
import type { PayloadOptions, ValueSource } from './options.ts';

/** The cases of a machine, or of a function that returns one, with the types of its input and its events. */
export type MachineCases<T = unknown> = T extends MachineShape
  ? TypedCases<Parameters<T['getInitialSnapshot']>[1], EventsOf<T>>
  : T extends (...args: never) => infer TMachine
    ? MachineCases<TMachine>
    : PayloadOptions;

/** A machine may come from another copy of XState, and `tsc` cannot compare the whole types of two copies. */
type MachineShape = Record<'getInitialSnapshot' | 'provide' | 'transition', (...args: never) => unknown>;

interface TypedCases<TInput, TEvent extends AnyEventObject> extends Omit<PayloadOptions, 'inputs' | 'events'> {
  readonly inputs?: SourceOf<TInput>;
  readonly events?: { readonly [E in TEvent as E['type']]?: SourceOf<PayloadOf<TEvent, E['type']>> };
  readonly firstEvents?: readonly `${TEvent['type']}`[];
  readonly onlyAfter?: { readonly [E in TEvent as `${E['type']}`]?: string };
}

type SourceOf<T> = readonly Sample<T>[] | Exclude<ValueSource, readonly unknown[]>;

/** The events of a machine and of its descendants. Actors without types may take any. */
type EventsOf<T> = T extends MachineShape
  ? Extract<Parameters<T['transition']>[1], AnyEventObject> | EventsOfActors<Parameters<T['provide']>[0]>
  : never;
type EventsOfActors<T> = T extends { actors?: infer TActors }
  ? string extends keyof NonNullable<TActors>
    ? AnyEventObject
    : EventsOf<NonNullable<TActors>[keyof NonNullable<TActors>]>
  : never;

/** An untyped event stands only for the types that no machine declares. */
type PayloadOf<TEvent extends AnyEventObject, TType> = string extends TType
  ? unknown
  : TEvent extends unknown
    ? string extends TEvent['type']
      ? never
      : [TType & TEvent['type']] extends [never]
        ? never
        : Omit<TEvent, 'type'>
    : never;

/** A value as plain data: without enums and brands, with any test double for a service, and with further fields. */
type Sample<T> = T extends string
  ? keyof T extends keyof string
    ? `${T}`
    : string
  : T extends number
    ? keyof T extends keyof number
      ? T
      : number
    : T extends readonly unknown[]
      ? { readonly [K in keyof T]: Sample<T[K]> }
      : T extends Date | boolean | bigint | null | undefined
        ? T
        : [Extract<T | Known<T>, (...args: never) => unknown>] extends [never]
          ? FieldsOf<T>
          : unknown;

/** A value whose type is an interface fits only an index signature of `any`, which `AnyEventObject` has. */
type FieldsOf<T> = unknown extends T ? T : { readonly [K in keyof T]: Sample<T[K]> } & Omit<AnyEventObject, 'type'>;

/** The types of an object's fields, except `any`. */
type Known<T> = { [K in keyof T]-?: unknown extends T[K] ? never : T[K] }[keyof T];
