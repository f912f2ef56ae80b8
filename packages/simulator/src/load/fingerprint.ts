import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { importedFile } from '@synod/files/internal/modules';
import { resolveModuleFile, type SpecificationReference } from './specification.ts';

/** A regular expression suffices: it handles TypeScript and CommonJS, and a match in a comment only adds a file. */
const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\s]+)['"]/g;

interface Source {
  readonly digest: string;
  readonly specifiers: readonly string[];
  /** The resolved file of each import specifier followed so far. */
  readonly imports: Map<string, string | undefined>;
}

/**
 * Caches each file on its first read. Modules are also loaded only once, so a fingerprint matches the code that this
 * thread runs.
 */
const sources = new Map<string, Source>();

/**
 * Hashes a module and its transitive imports. Paths are not hashed, so the result is the same on every computer.
 * `follows` selects the imports to include. Files that a module reads, or imports by a computed name, do not count.
 */
export function fingerprintOf(
  reference: SpecificationReference,
  follows: (specifier: string) => boolean = () => true,
): string {
  const hash = createHash('sha256');
  // The set is the work queue: iteration also visits the files added during the loop.
  const files = new Set([resolveModuleFile(reference)]);
  for (const file of files) {
    const { digest, specifiers, imports } = sourceOf(file);
    hash.update(digest);
    for (const specifier of specifiers.filter(follows)) {
      if (!imports.has(specifier)) imports.set(specifier, targetOf(specifier, file));
      const imported = imports.get(specifier);
      if (imported !== undefined) files.add(imported);
    }
  }
  return hash.digest('hex');
}

function sourceOf(file: string): Source {
  const known = sources.get(file);
  if (known) return known;
  // Git may convert line endings on Windows.
  const text = readFileSync(file, 'latin1').replaceAll('\r\n', '\n');
  const names = [...text.matchAll(IMPORT)].map(([, name = '']) => Buffer.from(name, 'latin1').toString());
  const specifiers = [...new Set(names)].filter((name) => !isBuiltin(name));
  const source = { digest: createHash('sha256').update(text).digest('hex'), specifiers, imports: new Map() };
  sources.set(file, source);
  return source;
}

function targetOf(specifier: string, importer: string): string | undefined {
  // Try the literal path first. It fits most imports, and the compiler's resolver takes about a second per protocol.
  const exact = specifier.startsWith('.') ? existing(resolve(dirname(importer), specifier)) : undefined;
  return exact === undefined ? existing(importedFile(specifier, importer)) : realpathSync.native(exact);
}

const existing = (path: string | undefined): string | undefined =>
  path !== undefined && existsSync(path) && statSync(path).isFile() ? path : undefined;
