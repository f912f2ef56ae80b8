import { parseErrorCatalog } from '@synod/terminal/catalog';
import { escapeMarkdown, sectionOf } from '../markdown.ts';
import { read } from '../pages.ts';
import { ERRORS_FILE } from '../paths.ts';
import { codesInSource } from './codes.ts';

const MOST_MESSAGES = 3;

/** Whether a message is a whole sentence, and not a fragment that the source combines with others. */
const isSentence = (message: string): boolean => /^[A-Z].*\.$/s.test(message);

/** The catalog of error codes with an anchor for each code, and with its messages as the source has them. */
export function errorsPage(): string {
  const catalog = read(ERRORS_FILE);
  const uses = codesInSource();
  const entries = parseErrorCatalog(catalog);
  const sections = entries.flatMap(({ code, group, meaning, remedy }, at) => {
    const messages = [...new Set(uses.get(code)?.flatMap(({ message }) => message ?? []))]
      .filter(isSentence)
      .slice(0, MOST_MESSAGES);
    return [
      ...(group === entries[at - 1]?.group ? [] : [`## ${group}`]),
      `### ${code} {#${code}}`,
      `${meaning}. **What to do:** ${remedy}.`,
      ...messages.map((message) => `> **Message:** ${escapeMarkdown(message)}`),
    ];
  });
  return [
    '---\noutline: 2\n---',
    '# Error codes',
    sectionOf(catalog),
    'Messages are quoted from the source; … stands for a value.',
    ...sections,
  ].join('\n\n');
}
