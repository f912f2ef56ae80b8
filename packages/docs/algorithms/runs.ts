import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** A `<Run />` in a page. */
export interface RunTag {
  /** The protocol whose README has the tag. */
  readonly protocol: string;
  /** Names the run's file. */
  readonly name: string;
  /** The arguments of `synod`: `check`, `sim` with `--seed` and `--seconds`, or `inspect` with a model. */
  readonly of: string;
  /**
   * With `inspect`: the steps to take, separated by `;`. Each is a regular expression, and takes the first choice that
   * matches.
   */
  readonly steps?: string;
  /** Captions by step number, shown before the narrator's text: `4: n1 waits. | 5 7: n1 retries.` */
  readonly notes?: string;
  /** Explains the violation, where the narrator cannot. */
  readonly why?: string;
  /** The property that the run must violate. Without it, the run must violate none. */
  readonly violates?: string;
  /**
   * A regular expression that the narrator's text must match, so that a seeded run keeps showing what the page
   * describes.
   */
  readonly tells?: string;
}

const PROTOCOLS = new URL('../../../machines/src/', import.meta.url);
const readmeOf = (protocol: string) => new URL(`${protocol}/README.md`, PROTOCOLS);

/** The runs of all protocols, in the order of each README. */
export function runTags(): RunTag[] {
  const protocols = readdirSync(PROTOCOLS).filter((protocol) => existsSync(readmeOf(protocol)));
  return protocols.flatMap((protocol) =>
    [...readFileSync(readmeOf(protocol), 'utf8').matchAll(/^<Run (.*) \/>$/gm)].map(([, attributes = '']) => {
      const pairs = [...attributes.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]);
      return { protocol, ...Object.fromEntries(pairs) };
    }),
  );
}
