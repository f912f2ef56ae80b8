import { canonical, stringLiteral } from '@synod/protocol/internal/values';

/** Returns 20 bits of the FNV-1a hash of a value. They reveal a change, and are too few to recover a key. */
export function fingerprintOf(value: unknown): string {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(canonical(value))) hash = Math.imul(hash ^ byte, 0x01000193);
  return (((hash >>> 20) ^ hash) & 0xfffff).toString(16).padStart(5, '0');
}

/** The value that a test or a saved run expects in place of a secret that the machine made. */
export class DerivedCredential {
  /** The value without its secrets. It is only for the reader. */
  readonly shown: string;
  readonly fingerprint: string;

  constructor(shown: string, fingerprint: string) {
    this.shown = shown;
    this.fingerprint = fingerprint;
  }

  /** The inverse of `label`. Returns undefined for any other text. */
  static ofLabel(text: string): DerivedCredential | undefined {
    const fingerprint = /^\(secret ([\da-f]{5})\)$/.exec(text)?.[1];
    return fingerprint === undefined ? undefined : new DerivedCredential(text, fingerprint);
  }

  /** Stands for the value where only a text can: in a saved run, and as an id of the model. */
  get label(): string {
    return `(secret ${this.fingerprint})`;
  }

  /** `callee` is the expression for the result of `credentialsOf`. */
  codeOf(callee = 'credential'): string {
    return `${callee}.derived(${stringLiteral(this.shown)}, ${stringLiteral(this.fingerprint)})`;
  }

  matches(actual: unknown): boolean {
    return actual === this.label || fingerprintOf(actual) === this.fingerprint;
  }
}
