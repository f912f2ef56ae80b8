import { type BigIntStats, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { unlessThrown } from '@synod/statechart/internal';

/** The files that the running command has read. It is undefined in an app, which may write what it has read. */
let inputs: Set<string> | undefined;

/** Starts the list of inputs for a command. */
export function trackInputs(): void {
  inputs = new Set();
}

export function noteInput(path: string): void {
  inputs?.add(resolve(path));
}

/** Whether the command has read a file, under any path or link. */
export const isInput = ({ dev, ino }: BigIntStats): boolean =>
  [...(inputs ?? [])].some((path) => {
    const input = unlessThrown(() => statSync(path, { bigint: true }));
    return input?.dev === dev && input.ino === ino;
  });
