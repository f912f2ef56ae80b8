import { ambientState } from './current.ts';
import { expirePoolAfterStep } from './pool.ts';
import { fillRandomBytes, seededUuid } from './random.ts';

type Crypto = typeof import('node:crypto');

/**
 * Patches the random functions of `node:crypto`.
 * Unlike the globals, they are never restored, because importers keep references to them.
 * Outside a step, or with a callback, they call the originals.
 */
export function replaceNodeCrypto(): void {
  const { process } = globalThis as { process?: Partial<NodeJS.Process> };
  const crypto = process?.getBuiltinModule?.('node:crypto');
  if (!crypto) return;
  Object.assign(crypto, virtual({ ...crypto }));
  process?.getBuiltinModule?.('node:module').syncBuiltinESMExports();
}

const virtual = (own: Crypto): Partial<Record<keyof Crypto, unknown>> => ({
  randomUUID: (options?: object) =>
    ambientState.environment ? seededUuid(ambientState.environment) : own.randomUUID(options),
  randomBytes: (size: number, done?: () => void) =>
    ambientState.environment && !done
      ? fillRandomBytes(Buffer.alloc(size), () => {})
      : own.randomBytes(size, done as never),
  randomInt: (...args: readonly [number, number?]) => {
    const { environment } = ambientState;
    if (!environment || args.some((arg) => typeof arg === 'function'))
      return own.randomInt(...(args as [number, number]));
    const [low, high] = args[1] === undefined ? [0, args[0]] : [args[0], args[1]];
    return low + Math.floor(environment.random() * (high - low));
  },
  randomFillSync: (view: NodeJS.ArrayBufferView, ...range: number[]) => {
    if (range.length > 0) return own.randomFillSync(view, ...range);
    fillRandomBytes(view, () => void own.randomFillSync(view));
    expirePoolAfterStep(view);
    return view;
  },
});
