import { isDeepStrictEqual } from 'node:util';
import { TypeProcess, type TypeRequest } from '@synod/testgen/internal/types';

type Answer = Awaited<ReturnType<TypeProcess['read']>>;

const keyOf = ({ of, file, name }: TypeRequest): string => JSON.stringify([of, file, name]);

/** The types of a machine. Reading them takes longer than a redraw may, so a redraw uses those from before the save. */
export class TypeCache {
  /** Whether the saved code has other types than those that `earlier` gave. */
  hasChanged = false;
  readonly #process = new TypeProcess();
  readonly #known = new Map<string, Answer>();
  readonly #fresh = new Map<string, Promise<Answer>>();

  readonly earlier: Pick<TypeProcess, 'read'> = {
    read: async (request: TypeRequest) => this.#known.get(keyOf(request)) ?? this.read(request),
  };

  /** Reads the types of the saved code. */
  read(request: TypeRequest): Promise<Answer> {
    const key = keyOf(request);
    const reading =
      this.#fresh.get(key) ??
      this.#process.read(request).then((answer) => {
        if (!answer) return undefined;
        this.hasChanged ||= this.#known.has(key) && !isDeepStrictEqual(this.#known.get(key), answer);
        this.#known.set(key, answer);
        return answer;
      });
    this.#fresh.set(key, reading);
    return reading;
  }

  /** Ends the compiler, which holds the text of the files. */
  reset(): void {
    this.#process.stop();
    this.#fresh.clear();
    this.hasChanged = false;
  }
}
