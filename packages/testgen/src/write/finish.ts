import { syntaxOfFile } from '@synod/files/internal/modules';
import { escapeSource } from '@synod/protocol/internal/values';
import { tokenizer } from 'acorn';
import type { FileOptions } from './options.ts';

/** Escapes the text of a generated file, and replaces the literals that its project cannot compile. */
export function finishFile(source: string, { file }: Pick<FileOptions, 'file'>): string {
  let text = escapeSource(source);
  if (syntaxOfFile(file).hasBigIntLiterals) return text;
  for (const { start, end } of [...tokenizer(text, { ecmaVersion: 'latest' })].reverse())
    if (/^\d+n$/.test(text.slice(start, end)))
      text = `${text.slice(0, start)}BigInt('${text.slice(start, end - 1)}')${text.slice(end)}`;
  return text;
}
