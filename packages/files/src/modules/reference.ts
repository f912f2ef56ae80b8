import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A module, and an export of it. */
export interface ExportReference {
  /** The absolute path. */
  readonly file: string;
  /** The export's name, if one was given. */
  readonly name: string | undefined;
}

/**
 * Splits `./checkout.ts#checkoutMachine` into file and export.
 * The path of an existing file is not split, even if it contains `#`.
 */
export function referenceOf(text: string, from = process.cwd()): ExportReference {
  const at = text.lastIndexOf('#');
  const whole = resolve(from, text);
  return at < 0 || existsSync(whole)
    ? { file: whole, name: undefined }
    : { file: resolve(from, text.slice(0, at)), name: text.slice(at + 1) };
}

/** Converts a URL to a path that ends in its `#name`. */
export const referenceText = (from: string | URL): string =>
  typeof from === 'string' ? from : `${fileURLToPath(from)}${decodeURIComponent(from.hash)}`;
