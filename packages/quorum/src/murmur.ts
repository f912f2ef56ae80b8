// The hash is implemented here, so that no update of a library can move a key on the ring.

const encoder = new TextEncoder();
/** A reusable buffer, because allocating one takes longer than hashing the text. */
const scratch = new Uint8Array(1024);

const rotate = (word: number, by: number): number => (word << by) | (word >>> (32 - by));
const scramble = (word: number): number => Math.imul(rotate(Math.imul(word, 0xcc9e2d51), 15), 0x1b873593);

/** Appleby's MurmurHash3 (x86, 32 bits, seed 0) of the text in UTF-8, as an unsigned integer. */
export function murmur3(text: string): number {
  const bytes = 3 * text.length <= scratch.length ? scratch : new Uint8Array(3 * text.length);
  const { written } = encoder.encodeInto(text, bytes);
  let hash = 0;
  let word = 0;
  for (let at = 0; at < written; at++) {
    word |= (bytes[at] as number) << (8 * (at & 3));
    if ((at & 3) < 3) continue;
    hash = (Math.imul(rotate(hash ^ scramble(word), 13), 5) + 0xe6546b64) | 0;
    word = 0;
  }
  hash ^= scramble(word) ^ written;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
