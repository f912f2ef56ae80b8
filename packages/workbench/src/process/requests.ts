// A machine's process asks its parent for types and compiled code. It blocks for the answer, as `require` must.
import type { ChildProcess } from 'node:child_process';
import { readSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { deserialize, serialize } from 'node:v8';
import { type CompileRequest, compileForOthers, remoteCompiler } from '@synod/files/internal/modules';
import { remoteTypes, type TypeProcess, type TypeRequest } from '@synod/testgen/internal/types';

type Request = CompileRequest | TypeRequest;

const PIPE_FD = 4;
const encode = (value: unknown): string => `${serialize(value).toString('base64')}\n`;
const decode = <T>(line: string): T => deserialize(Buffer.from(line, 'base64'));

/** Only Node is known to give a child a pipe that blocks. */
export const HAS_PIPE = !process.versions.bun && !process.versions.deno;

export function answerRequests(child: ChildProcess, types: Pick<TypeProcess, 'read'>, onAnswer: () => void): void {
  // The child may end at any time.
  const pipe = (child.stdio[PIPE_FD] as Duplex).on('error', () => {});
  const lines = createInterface(pipe).on('error', () => {});
  const answerTo = async (line: string) => {
    const request = decode<Request>(line);
    return 'source' in request ? compileForOthers(request) : types.read(request);
  };
  lines.on('line', async (line) => {
    pipe.write(encode(await answerTo(line).catch(() => undefined)));
    onAnswer();
  });
}

/** Prepares this process for a user's module. Returns the function that sends a message to the parent. */
export function connectToParent<Message>(): (message: Message) => void {
  const send = process.send?.bind(process) as (message: Message) => void;
  // Some modules report to their process manager if they seem to have one.
  Reflect.deleteProperty(process, 'send');
  // The parent handles Ctrl-C. As in the check of one machine, a module's background work may fail.
  for (const event of ['SIGINT', 'uncaughtException']) process.on(event, () => {});
  process.on('disconnect', () => process.exit());
  remoteCompiler.compile = askParent;
  remoteTypes.read = async (request) => askParent(request);
  return send;
}

let isOpen = HAS_PIPE;

/** Returns undefined once the pipe has failed. The child then does the work itself. */
function askParent<Answer>(request: Request): Answer | undefined {
  if (!isOpen) return undefined;
  try {
    writeFileSync(PIPE_FD, encode(request));
    const buffer = Buffer.allocUnsafe(65_536);
    let line = '';
    for (let length = readSync(PIPE_FD, buffer); length > 0; length = readSync(PIPE_FD, buffer)) {
      line += buffer.toString('latin1', 0, length);
      if (line.endsWith('\n')) return decode(line);
    }
  } catch {
    isOpen = false;
  }
  return undefined;
}
