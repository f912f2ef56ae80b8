import { type FencedBlock, fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { COMMANDS_TESTED_ELSEWHERE } from './exceptions.ts';
import { read } from './pages.ts';
import { DOCS, pageFiles } from './paths.ts';

/** A block of code, or one command of a readme's block, and what a test does with it. */
export interface Snippet extends FencedBlock {
  readonly file: string;
  /**
   * - `played`: the page is followed from top to bottom in an empty project.
   * - `evaluated`: the code runs with the variables that test/support/settings.ts defines for its page.
   * - `command`: the command runs, with small bounds.
   * - `cluster`: the command starts or uses a cluster, and runs in its own network namespace.
   * - `elsewhere`: the test that `note` names runs it.
   * - `copied`: the block is a part of the source file that `note` names.
   */
  readonly how: 'played' | 'evaluated' | 'command' | 'cluster' | 'elsewhere' | 'copied' | 'untested';
  readonly note: string;
}

/** Whether a block is one step of a walkthrough in the reader's app. */
function isPlayed(file: string, page: string, { info, text }: FencedBlock): boolean {
  if (page.includes('<!-- no walkthrough -->')) return false;
  if (file.startsWith(`${DOCS}/book/`) || page.includes('<!-- walkthrough -->')) return true;
  return file === 'README.md' && (info !== '' || text.startsWith('npx '));
}

const FOR_CLUSTER = /^(secrets|otel\.mjs)$/;
const WITH_CLUSTER = [
  /^synod (run|stop|status|kv|fault|torture|history|validate traces)\b/,
  /^(curl|nats-server) |nats:\/\/| synod kv node /,
];

/** The commands of a script, each on one line, without comments, and with `synod` for all ways to call it. */
const commandsOf = (script: string): string[] =>
  script
    .replaceAll('\\\n', ' ')
    .split('\n')
    .map((line) =>
      line
        .replace(/(^|\s+)# .*/, '')
        .replace(/^(npm run synod --|npx synod) /, 'synod ')
        .replace(/^npm start$/, 'synod run kv')
        .trim(),
    )
    .filter(Boolean);

/** All snippets of the Markdown files, except diagrams. */
export const snippets = (files = pageFiles(), textOf = read): Snippet[] =>
  files.flatMap((file) => {
    const page = textOf(file);
    return fencedBlocksOf(page)
      .filter(({ language }) => language !== 'mermaid')
      .flatMap((block) => classified(file, page, block));
  });

function classified(file: string, page: string, block: FencedBlock): Snippet[] {
  const { language, info, text, line } = block;
  const as = (how: Snippet['how'], note = '', part = text): Snippet => ({ ...block, file, how, note, text: part });
  const above = page.split('\n')[line - 2] ?? '';
  const [, source] = /^<!-- source: (\S+) -->$/.exec(above) ?? [];
  if (source) return [as('copied', source)];
  const [, test] = /^<!-- test: (\S+) -->$/.exec(above) ?? /^<!-- test of this page: (\S+) -->$/m.exec(page) ?? [];
  if (test) return [as('elsewhere', test)];
  if (isPlayed(file, page, block) && /^(npm install|pnpm add).*\n$/.test(text))
    return [as('elsewhere', 'packages/cli/test/install.test.ts')];
  if (isPlayed(file, page, block))
    return [as(info !== '' || language === 'sh' || language === 'text' ? 'played' : 'untested')];
  // A block with a name is a file, or a script, that the commands of its page need.
  if (info !== '') return [as(FOR_CLUSTER.test(info) ? 'cluster' : 'command')];
  if (language === 'ts' || language === 'js') return [as('evaluated')];
  if (language !== 'sh') return [as('untested')];
  return commandsOf(text).map((command) => {
    const [, test] = COMMANDS_TESTED_ELSEWHERE.find(([commands]) => commands.test(command)) ?? [];
    if (test) return as('elsewhere', test, command);
    const how = WITH_CLUSTER.some((pattern) => pattern.test(command)) ? 'cluster' : 'command';
    const isKnown = how === 'cluster' || /^(synod|node) /.test(command);
    return as(isKnown ? how : 'untested', '', command);
  });
}
