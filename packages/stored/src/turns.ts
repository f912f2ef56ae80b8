/**
 * A turn that lasts this long loses its place, at the latest after twice the time. Its query may hang, or its request
 * may have been cancelled, as on Cloudflare Workers. The revision still protects the row.
 */
const MAX_TURN_MS = 10_000;

export type EndOfTurn = () => void;

interface Line {
  /** The number of the current turn. */
  turn: number;
  readonly waiting: ((turn: number) => void)[];
}

/** Lets the calls to each row take their steps one after another, in the order of their arrival. */
export class Turns {
  readonly #lines = new Map<string, Line>();

  /** Returns the function that ends the caller's turn. If the caller must wait, a promise resolves with that. */
  take(key: string): EndOfTurn | Promise<EndOfTurn> {
    const busy = this.#lines.get(key);
    if (busy) return this.#wait(key, busy).then((turn) => () => this.#end(key, busy, turn));
    const line = { turn: 0, waiting: [] };
    this.#lines.set(key, line);
    return () => this.#end(key, line, 0);
  }

  /** Each caller has a timer of its own, because a platform may drop the timers of a cancelled request. */
  #wait(key: string, line: Line): Promise<number> {
    let timer: ReturnType<typeof setTimeout>;
    const watch = ({ turn }: Line) => {
      timer = setTimeout(() => {
        this.#end(key, line, turn);
        watch(line);
      }, MAX_TURN_MS);
    };
    watch(line);
    return new Promise<number>((begin) => line.waiting.push(begin)).finally(() => clearTimeout(timer));
  }

  #end(key: string, line: Line, turn: number): void {
    if (line.turn !== turn) return;
    line.turn++;
    const begin = line.waiting.shift();
    if (begin) begin(line.turn);
    else this.#lines.delete(key);
  }
}
