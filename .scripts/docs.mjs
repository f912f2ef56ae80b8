// Fills the generated parts of the protocols' readmes and their tables in machines/README.md: `node .scripts/docs.mjs`
// writes, `--check` compares and fails.
import { readFile, writeFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { parseArgs } from 'node:util';
import { mermaidChart } from '../inspector/dist/export/index.js';
import { chartOf } from '../packages/protocol/dist/index.js';
import { specificationNames } from '../packages/workbench/dist/load/specifications.js';

const { check } = parseArgs({ options: { check: { type: 'boolean', default: false } } }).values;
const machines = new URL('../machines/', import.meta.url);

let stale = 0;
const protocols = [];
for (const name of specificationNames()) {
  const folder = new URL(`src/${name}/`, machines);
  const { specification } = await import(new URL(`dist/${name}/index.js`, machines));
  const readme = await write(new URL('README.md', folder), {
    ...charts(Object.entries(specification.roles).map(([role, { machine }]) => [role, machine])),
    ...charts(Object.entries(specification.charts ?? {})),
    messages: messageTable(await readFile(new URL('messages.ts', folder), 'utf8')),
  });
  if (name === 'entity-activation')
    await write(new URL('../packages/entities/DESIGN.md', machines), charts(Object.entries(specification.charts)));
  protocols.push({ name, title: specification.title, readme });
}
await write(new URL('README.md', machines), protocolTables(protocols));
if (check && stale > 0) process.exitCode = 1;

/** Updates the generated parts of a readme (with `--check`, reports that they are stale). Returns the updated text. */
async function write(readme, parts) {
  const before = await readFile(readme, 'utf8').catch(() => {
    throw new Error(`${readme.pathname} is missing; machines/ADD-A-PROTOCOL.md says what belongs in it`);
  });
  let after = before;
  for (const [part, text] of Object.entries(parts)) after = fill(after, part, text, readme);
  if (after === before) return after;
  stale++;
  if (check) process.stderr.write(`${readme.pathname} is out of date; run: npm run docs\n`);
  else await writeFile(readme, after);
  return after;
}

/** Builds the tables of protocols for production and for study. */
function protocolTables(protocols) {
  const rows = protocols.map(protocolRow);
  const table = (purpose, heading) =>
    [
      `| protocol | name | problem | ${heading} |`,
      '| --- | --- | --- | --- |',
      ...rows.filter((row) => row.purpose === purpose).map((row) => row.text),
    ].join('\n');
  return { production: table('production', 'use in Synod'), study: table('study', 'why not for production') };
}

/** Reads a protocol's row from the first paragraphs of its readme. The problem is cut at its first colon. */
function protocolRow({ name, title, readme }) {
  const [, problem] = readme.match(/\*\*Problem\.\*\* (.+?)(?::\s|\.\n\n)/s) ?? [];
  const [, purpose, reason] = readme.match(/\*\*For (production|study)\.\*\* (.+?)\.\n\n/s) ?? [];
  const [, paper] = readme.match(/\*\*Papers?\.\*\* .*?(_.+?_)/s) ?? [];
  if (!problem || !purpose || !paper)
    throw new Error(
      `${name}/README.md: begin with "**Problem.** …", "**For study.** …" or "**For production.** …", and "**Paper.** …, _title_"`,
    );
  const text = `| [${title}](./README.md) | \`${name}\` | ${problem} | ${reason} |`
    .replaceAll('\n', ' ')
    .replace(/(?<=\]\()\.[^)]+/g, (link) => posix.join('src', name, link));
  return { purpose, text };
}

/** Mermaid diagrams of the machines, keyed by the name of the generated part. */
function charts(machines) {
  return Object.fromEntries(
    machines.map(([name, machine]) => [
      `chart ${name}`,
      `\`\`\`mermaid\n${mermaidChart(chartOf(machine), { detail: 'compact' })}\n\`\`\``,
    ]),
  );
}

/** Replaces the content of the `<!-- generated: PART -->` block with `text`. */
function fill(document, part, text, file) {
  const marks = new RegExp(`(<!-- generated: ${part}, [^>]*-->)[\\s\\S]*?(<!-- /generated -->)`);
  if (!marks.test(document)) throw new Error(`${file.pathname} has no place for the generated part "${part}"`);
  return document.replace(marks, (_, open, close) => `${open}\n${text}\n${close}`);
}

/**
 * The messages of a protocol, read from `messages.ts`: each exported schema whose docstring begins
 * "Name …: sender → receiver (section)".
 */
function messageTable(source) {
  const rows = [];
  const declaration =
    /\/\*\*((?:(?!\*\/)[\s\S])*?)\*\/\s*export const (\w+) =([\s\S]*?)(?=\n\/\*\*|\nexport type|\nconst )/g;
  for (const [, comment, , schema] of source.matchAll(declaration)) {
    const type = schema.match(/type: v\.literal\('(\w+)'\)/)?.[1];
    if (!type) continue;
    const text = comment.replace(/\s*\n?\s*\*\s?/g, ' ').trim();
    const [, sender, receiver, section] = text.match(/: (\S[^:→]*?) → (.+?) \(([^)]*)\)/) ?? [];
    if (!section) throw new Error(`messages.ts: the docstring of ${type} must say "…: sender → receiver (section)"`);
    const named = [
      ...schema.matchAll(/(\w+): (?:count|address|entry|time|span|v\.)|^\s*(command),$|, (tag|key|row)(?=,| \})/gm),
    ].map(([, a, b, c]) => a ?? b ?? c);
    const fields = [...new Set(named)].filter((field) => field !== 'type');
    rows.push(
      `| ${type} | ${sender} | ${receiver} | ${fields.map((field) => `\`${field}\``).join(', ') || '–'} | ${section} |`,
    );
  }
  return ['| message | sender | receiver | fields | source |', '| --- | --- | --- | --- | --- |', ...rows].join('\n');
}
