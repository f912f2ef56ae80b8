import { checkWrite, type FileKind } from '@synod/files/internal';
import { parseFilePath } from '@synod/terminal/options';

/** Parses the path of a file that is written after a long search. It refuses a file of another kind at once. */
export const outputPath =
  (replaces: FileKind) =>
  (text: string): string => {
    checkWrite(parseFilePath(text), { replaces });
    return text;
  };
