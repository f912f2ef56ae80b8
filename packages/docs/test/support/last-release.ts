// The manual and the examples of the last release, as its commit has them.
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extractFiles, LAST_RELEASE, lacksOldBuild } from '@synod/test-support/old-build';
import { lacksPostgres } from '@synod/test-support/postgres';
import { afterAll, expect, it } from 'vitest';
import { DOCS, pageFiles, ROOT } from '../../src/paths.ts';
import type { Snippet } from '../../src/snippets.ts';
import { followPage, needsDatabase } from './play.ts';
import { uninstall } from './project.ts';
import { byFile } from './run-snippets.ts';

export const EXAMPLES = 'packages/examples';
const API_EXAMPLES = `${DOCS}/examples`;

/** The changelog's upgrade steps, as edits of the release's files that need them. */
const UPGRADE_STEPS: readonly { readonly files: readonly string[]; edit(text: string): string }[] = [
  {
    // These store a machine whose `context` is a function.
    files: [
      ...['first-entity', 'lists', 'operate-entities', 'repair-entities', 'sql', 'stored', 'timers'].map(
        (page) => `${DOCS}/book/${page}.md`,
      ),
      ...['agent/instance', 'nest/src/orders.service', 'shop/api'].map((file) => `${EXAMPLES}/apps/${file}.ts`),
    ],
    edit: (text) => text.replaceAll(/\b(entities|storedMachine)\(\{/g, '$& uncheckedShape: true,'),
  },
  {
    // This waits for a promise that has failed without `onError`.
    files: [`${DOCS}/book/operate-entities.md`],
    edit: (text) => text.replace('await order.waitFor(', 'await order.resume();\n$&'),
  },
];

function takeUpgradeSteps(checkout: string): void {
  for (const { files, edit } of UPGRADE_STEPS)
    for (const path of files.map((file) => join(checkout, file))) {
      const text = readFileSync(path, 'utf8');
      if (edit(text) === text) throw new Error(`${path} needs no upgrade step; remove it from UPGRADE_STEPS.`);
      writeFileSync(path, edit(text));
    }
}

/** The snippets of the pages in `checkout`. The release's own rules say how each is tested. */
async function snippetsOfRelease(checkout: string): Promise<Snippet[]> {
  const tools = mkdtempSync(join(tmpdir(), 'synod-release-'));
  extractFiles(LAST_RELEASE, [`${DOCS}/src`], tools);
  symlinkSync(join(ROOT, DOCS, 'node_modules'), join(tools, 'node_modules'));
  const { snippets } = await import(join(tools, DOCS, 'src/snippets.ts'));
  rmSync(tools, { recursive: true });
  return snippets(pageFiles(checkout), (file: string) => readFileSync(join(checkout, file), 'utf8'));
}

/** Extracts the files into `checkout`, until the test file ends. Without the git history, that folder stays empty. */
export async function lastRelease() {
  const checkout = mkdtempSync(join(tmpdir(), 'synod-release-'));
  afterAll(async () => {
    rmSync(checkout, { recursive: true });
    await uninstall();
  });
  if (!lacksOldBuild) {
    extractFiles(LAST_RELEASE, ['*.md', 'tsconfig.base.json', EXAMPLES, API_EXAMPLES], checkout);
    takeUpgradeSteps(checkout);
  }
  const all = lacksOldBuild ? [] : await snippetsOfRelease(checkout);
  const having = (how: Snippet['how']) => all.filter((each) => each.how === how);
  return { checkout, all, having };
}

const runsTool = ({ language, text }: Snippet) => language === 'sh' && /npx (synod|vitest)/.test(text);

/** Removes the expected output of tools, whose wording may change. Their exit statuses still count. */
function withoutToolOutput(blocks: readonly Snippet[]): Snippet[] {
  let isOfTool = false;
  return blocks.filter((block) => {
    if (block.language === 'sh') isOfTool = runsTool(block);
    return block.language !== 'text' || !isOfTool;
  });
}

/** Declares a test for each walkthrough that runs the command `synod`, or for each that does not. */
export function followPages(
  { checkout, having }: Awaited<ReturnType<typeof lastRelease>>,
  { withCommand }: { withCommand: boolean },
  counts: { 'snippets run': number },
): void {
  for (const [file, blocks] of byFile(having('played'))) {
    if (blocks.some(({ text }) => text.includes('npx synod')) !== withCommand) continue;
    it.skipIf(lacksPostgres && needsDatabase(blocks))(`follows ${file}`, async () => {
      await followPage(file, withoutToolOutput(blocks), checkout);
      counts['snippets run'] += blocks.filter(({ language }) => language !== 'text').length;
    });
  }
}

/** Declares the last test of a file, which prints the counts, and fails if one is zero. */
export function reportCounts(counts: Readonly<Record<string, number>>): void {
  it.skipIf(lacksOldBuild)('has tested something of each kind', () => {
    const summary = Object.entries(counts).map(([what, count]) => `${count} ${what}`);
    process.stdout.write(`Of ${LAST_RELEASE.version}: ${summary.join(', ')}.\n`);
    expect(Object.values(counts)).not.toContain(0);
  });
}
