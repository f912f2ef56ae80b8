/** Approximate size of plain data in a message, in bytes. Counts a character as a byte. */
export function sizeOf(value: unknown): number {
  if (typeof value === 'string') return 3 + value.length;
  if (typeof value !== 'object' || value === null) return 8;
  if (value instanceof Uint8Array) return 3 + value.length;
  if (Array.isArray(value)) return value.reduce((sum: number, item) => sum + sizeOf(item), 3);
  return Object.entries(value).reduce((sum, [key, item]) => sum + key.length + 1 + sizeOf(item), 3);
}
