// Released names of `synod/machines/chord` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  ChordContext,
  /** @deprecated Internal. */
  ChordEmitted,
  /** @deprecated Internal. */
  KeyFailed,
  /** @deprecated Internal. */
  KeyFound,
} from './context.ts';
export {
  /** @deprecated Internal. */
  type Identifier,
  /** @deprecated Internal. */
  identifierOf,
  /** @deprecated Internal. */
  inRange,
} from './identifiers.ts';
export type {
  /** @deprecated Internal. */
  ChordEvent,
  /** @deprecated Internal. */
  ChordMessage,
  /** @deprecated Internal. */
  Item,
} from './messages.ts';
