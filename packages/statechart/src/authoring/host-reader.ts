// The mark of `senderOf`, `receivedAt`, `addressOf` and `seedOf`, by which tools know them in any copy of Synod.

const READS = Symbol.for('synod.hostReader');

/** Marks a function that reads what a host has added to an `event`, or to `self`. */
export const markHostReader = <Read extends object>(of: 'event' | 'self', read: Read): Read =>
  Object.assign(read, { [READS]: of });

export const hostReadOf = (value: unknown): 'event' | 'self' | undefined =>
  typeof value === 'function' ? Object.getOwnPropertyDescriptor(value, READS)?.value : undefined;
