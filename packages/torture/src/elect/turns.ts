import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { linesOf } from '@synod/files';
import * as v from 'valibot';

const moment = v.strictObject({ token: v.number(), at: v.number() });

/** From when to when a node did the job with one token. */
export interface Turn {
  readonly node: string;
  readonly token: number;
  readonly from: number;
  readonly to: number;
}

/** The turns of all nodes in the order in which they began. */
export function readTurns(directory: string, nodes: readonly string[]): Turn[] {
  const turns = nodes.flatMap((node) => {
    const file = join(directory, `${node}.jsonl`);
    return existsSync(file) ? turnsIn(linesOf(file), node) : [];
  });
  return turns.sort((a, b) => a.from - b.from);
}

function turnsIn(lines: Iterable<string>, node: string): Turn[] {
  const turns: Turn[] = [];
  for (const line of lines) {
    if (line === '') continue;
    const { token, at } = v.parse(moment, JSON.parse(line));
    const last = turns.at(-1);
    if (last?.token === token) turns[turns.length - 1] = { ...last, to: at };
    else turns.push({ node, token, from: at, to: at });
  }
  return turns;
}

/** What is wrong with the turns: two at a time, or a later one with a lower token. */
export function problemsIn(turns: readonly Turn[]): string[] {
  return turns.slice(1).flatMap((turn, at) => {
    const before = turns[at] as Turn;
    const both = `${before.node} (token ${before.token}) and ${turn.node} (token ${turn.token})`;
    if (turn.from <= before.to)
      return [`${both} did the job at the same time, for ${(before.to - turn.from).toFixed(1)} ms`];
    return turn.token > before.token ? [] : [`${both} did the job one after the other, but the token did not rise`];
  });
}

/** The longest time in which nobody did the job, in seconds. */
export const longestPause = (turns: readonly Turn[]): number =>
  Math.max(0, ...turns.slice(1).map(({ from }, at) => from - (turns[at] as Turn).to)) / 1_000;
