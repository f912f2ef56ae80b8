import { canonical } from '@synod/protocol/internal/values';
import { type Id, type IdFields, keyOfId, type ValuePath } from './id-fields.ts';

export interface Binding {
  readonly kind: string;
  readonly model: Id;
  readonly system: Id;
  /**
   * `key`: seen only as the key of a record, so its type is unknown.
   * `invented`: sent in place of an id that the system has not made.
   */
  readonly origin: 'value' | 'key' | 'invented';
}

/** Bindings that nothing has told apart so far. Any pairing of their ids explains all that the system has shown. */
export type Tie = readonly Binding[];

/** Keeps two bindings together if swapping them does not change `shown`, which has the model's ids. */
export function splitTie(tie: Tie, fields: IdFields, shown: unknown, path: ValuePath): Tie[] {
  const textWith = (swaps: Record<string, Id>) =>
    canonical(fields.map(shown, path, (id, kind) => `${swaps[keyOfId(id, kind)] ?? id}`));
  const text = textWith({});
  const parts: [Binding, ...Binding[]][] = [];
  for (const binding of tie) {
    const { kind, model } = binding;
    const part = parts.find(
      ([other]) =>
        other.kind === kind &&
        textWith({ [keyOfId(model, kind)]: other.model, [keyOfId(other.model, kind)]: model }) === text,
    );
    if (part) part.push(binding);
    else parts.push([binding]);
  }
  return parts.filter((part) => part.length > 1);
}

export const tieOf = (ties: readonly Tie[], binding: Binding, side: 'model' | 'system'): Tie | undefined =>
  ties.find((tie) => tie.some((each) => each.kind === binding.kind && `${each[side]}` === `${binding[side]}`));
