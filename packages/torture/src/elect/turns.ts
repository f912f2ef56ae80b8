import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { linesOf } from '@synod/files/internal';
import * as v from 'valibot';

const moment = v.strictObject({ token: v.number(), at: v.number() });

/** A period in which a node ran the job with one fencing token. */
export interface JobTurn {
  readonly node: string;
  readonly token: number;
  readonly from: number;
  readonly to: number;
}

/** The turns of all nodes in the order in which they began. */
export function readTurns(directory: string, nodes: readonly string[]): JobTurn[] {
  const turns = nodes.flatMap((node) => {
    const file = join(directory, `${node}.jsonl`);
    return existsSync(file) ? turnsIn(linesOf(file), node) : [];
  });
  return turns.sort((a, b) => a.from - b.from);
}

function turnsIn(lines: Iterable<string>, node: string): JobTurn[] {
  const turns: JobTurn[] = [];
  for (const line of lines) {
    if (line === '') continue;
    const { token, at } = v.parse(moment, JSON.parse(line));
    const last = turns.at(-1);
    if (last?.token === token) turns[turns.length - 1] = { ...last, to: at };
    else turns.push({ node, token, from: at, to: at });
  }
  return turns;
}

/** Reports turns that overlap, and tokens that do not increase. */
export function turnProblems(turns: readonly JobTurn[]): string[] {
  return turns.slice(1).flatMap((turn, at) => {
    const before = turns[at] as JobTurn;
    const both = `${before.node} (token ${before.token}) and ${turn.node} (token ${turn.token})`;
    if (turn.from <= before.to)
      return [`${both} did the job at the same time, for ${(before.to - turn.from).toFixed(1)} ms`];
    return turn.token > before.token ? [] : [`${both} did the job one after the other, but the token did not rise`];
  });
}

/** The longest time in which nobody did the job, in seconds. */
export const longestPause = (turns: readonly JobTurn[]): number =>
  Math.max(0, ...turns.slice(1).map(({ from }, at) => from - (turns[at] as JobTurn).to)) / 1_000;
