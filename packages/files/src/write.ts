import { randomBytes } from 'node:crypto';
import {
  accessSync,
  chmodSync,
  constants,
  createWriteStream,
  mkdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, isAbsolute } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { SynodError } from '@synod/protocol';
import { unlessThrown } from '@synod/statechart/internal';
import { isSystemError, unwritable } from './files.ts';
import { isInput } from './inputs.ts';
import { type FileKind, isBlankOr } from './kinds.ts';

// All commands write their files through `beginWrite`. It replaces only a file of the kind that is written, and never
// one that the command has read. The content goes to a draft beside the file, which takes the file's place once it is
// complete. So a command that fails leaves an existing file as it was.

export interface WriteOptions {
  /** The kind of file that may be replaced. Without it, the file must be new. `anything` is for an app's own calls. */
  readonly replaces?: FileKind | 'anything' | undefined;
  /** Set if the content is an edit of the file itself, which the command has read for that. */
  readonly isEdit?: boolean;
  /** Whether only the owner can read the file. Otherwise a replaced file keeps its permissions. */
  readonly isPrivate?: boolean;
}

/** A file that is being written. */
export interface Draft {
  /** The path that takes the content. */
  readonly path: string;
  /** Puts the content in place. @throws SynodError as `beginWrite`. */
  commit(): void;
  /** Removes the content, unless it is in place. */
  discard(): void;
}

/**
 * Begins to write a file, and creates its directories.
 * A device or a pipe is written to directly. A symbolic link stays, and its target is written.
 * @throws SynodError `FILE_EXISTS`, `FILE_UNWRITABLE`.
 */
export function beginWrite(path: string, options: WriteOptions): Draft {
  return writing(path, () => {
    // A path such as "new/../order.ts" leads to its file only once its directories exist.
    mkdirSync(dirname(path), { recursive: true });
    const existing = checkWrite(path, options);
    if (existing && !existing.isFile()) return { path, commit() {}, discard() {} };
    const target = followLinks(path);
    const draft = `${target}.${randomBytes(4).toString('hex')}`;
    writeFileSync(draft, '', { flag: 'wx', mode: options.isPrivate || existing ? 0o600 : 0o666 });
    const commit = () => {
      // The command may have read the file meanwhile, or another process may have created it.
      const replaced = checkWrite(path, options);
      if (replaced && !options.isPrivate) chmodSync(draft, Number(replaced.mode) & 0o777);
      renameSync(draft, target);
    };
    return { path: draft, commit: () => writing(path, commit), discard: () => rmSync(draft, { force: true }) };
  });
}

/** Throws what `beginWrite` would throw for an existing file, so that a command can fail before its work. */
export function checkWrite(path: string, { replaces, isEdit }: WriteOptions) {
  return writing(path, () => {
    // This also refuses a loop of links, and a link that the system forbids to follow.
    const existing = statSync(path, { bigint: true, throwIfNoEntry: false });
    if (existing?.isDirectory()) throw unwritable(path, 'EISDIR');
    if (!existing?.isFile()) return existing;
    if (!replaces) throw refusal(`${path} already exists; choose another path, or replace it with --overwrite.`);
    if (!isEdit && isInput(existing)) throw refusal(`${path} is an input of this command; choose another path.`);
    if (replaces !== 'anything' && !isBlankOr(replaces, path))
      throw refusal(`${path} already exists, and is no ${replaces}; choose another path, or delete the file.`);
    accessSync(path, constants.W_OK);
    return existing;
  });
}

/** Writes a whole text or its bytes. @throws SynodError as `beginWrite`. */
export function writeText(path: string, text: string | Uint8Array, options: WriteOptions = {}): void {
  const draft = beginWrite(path, options);
  try {
    writing(path, () => writeFileSync(draft.path, text));
    draft.commit();
  } finally {
    draft.discard();
  }
}

/**
 * Writes a stream. The file appears only once it is on disk.
 * @throws SynodError as `beginWrite`, and any error that `chunks` throws.
 */
export async function writeChunks(
  path: string,
  chunks: Iterable<string> | AsyncIterable<Uint8Array>,
  { signal, ...options }: WriteOptions & { readonly signal?: AbortSignal },
): Promise<void> {
  const draft = beginWrite(path, options);
  try {
    // A stream that opens the draft itself could create it after a failure has removed it.
    const fd = await open(draft.path, 'w');
    await pipeline(chunks, createWriteStream(draft.path, { fd, flush: draft.path !== path }), { signal });
    draft.commit();
  } catch (cause) {
    throw isSystemError(cause) ? unwritable(path, cause) : cause;
  } finally {
    draft.discard();
  }
}

function writing<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw isSystemError(cause) ? unwritable(path, cause) : cause;
  }
}

/** Unlike `realpath`, accepts a target that does not exist yet. */
function followLinks(path: string): string {
  const link = unlessThrown(() => readlinkSync(path));
  if (link === undefined) return path;
  // The path is not normalised, because ".." may follow a linked directory.
  return followLinks(isAbsolute(link) ? link : `${dirname(path)}/${link}`);
}

const refusal = (message: string) => new SynodError('FILE_EXISTS', message);
