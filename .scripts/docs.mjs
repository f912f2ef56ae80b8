// Fills the generated parts of the protocols' readmes: `node .scripts/docs.mjs` writes, `--check` compares and fails.
import { readFile, writeFile } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { mermaidChart } from '../inspector/dist/export/index.js';
import { MermaidIds } from '../inspector/dist/export/mermaid-text.js';
import { chartOf } from '../packages/protocol/dist/index.js';
import { specificationNames } from '../packages/workbench/dist/load/specifications.js';

const { check } = parseArgs({ options: { check: { type: 'boolean', default: false } } }).values;
const machines = new URL('../machines/', import.meta.url);

const overview = await readFile(new URL('README.md', machines), 'utf8');

let stale = 0;
for (const name of specificationNames()) {
  const folder = new URL(`src/${name}/`, machines);
  const { specification } = await import(new URL(`dist/${name}/index.js`, machines));
  const all = charts([
    ...Object.entries(specification.roles).map(([role, { machine }]) => [role, machine]),
    ...Object.entries(specification.charts ?? {}),
  ]);
  // The runtime runs the charts of a session, so they are in a package that it can import.
  const source = name === 'session' ? new URL('../packages/protocol/src/session/', machines) : folder;
  const messages = messageTable(await readFile(new URL('messages.ts', source), 'utf8'));
  checkListed(
    name,
    await write(new URL('README.md', folder), { ...all, messages, exercises: exerciseList(specification) }),
  );
}
if (check && stale > 0) process.exitCode = 1;

/**
 * Fills each `<!-- generated: PART, … -->` block of a readme (with `--check`, reports that one is stale), and returns
 * the new text. A readme chooses its parts, but must have a chart and the table of messages.
 */
async function write(readme, parts) {
  const before = await readFile(readme, 'utf8').catch(() => {
    throw new Error(`${readme.pathname} is missing; machines/ADD-A-PROTOCOL.md says what belongs in it`);
  });
  const blocks = /(<!-- generated: ([^,]+), [^>]*-->)[\s\S]*?(<!-- \/generated -->)/g;
  const shown = [...before.matchAll(blocks)].map(([, , part]) => part);
  if (!shown.some((part) => part.startsWith('chart '))) throw new Error(`${readme.pathname} has no place for a chart`);
  if (!shown.includes('messages')) throw new Error(`${readme.pathname} has no place for the table of messages`);
  const after = before.replace(blocks, (_, open, part, close) => {
    if (!parts[part]) throw new Error(`${readme.pathname}: "${part}" is none of ${Object.keys(parts).join(', ')}`);
    return `${open}\n${parts[part]}\n${close}`;
  });
  if (after === before) return after;
  stale++;
  if (check) process.stderr.write(`${readme.pathname} is out of date; run: npm run docs\n`);
  else await writeFile(readme, after);
  return after;
}

/** Throws unless machines/README.md links the protocol, in bold exactly if its readme says "For production". */
function checkListed(name, readme) {
  const [, purpose] = readme.match(/^\*\*For (production|study)\.\*\*/m) ?? [];
  if (!purpose) throw new Error(`${name}/README.md needs a paragraph "**For study.** …" or "**For production.** …"`);
  const link = `](src/${name}/README.md)`;
  if (!overview.includes(link) || overview.includes(`${link}**`) !== (purpose === 'production'))
    throw new Error(`machines/README.md must link src/${name}/README.md, in bold only if it is for production`);
}

/** The command that plays a protocol, and the things to try that its page shows. */
function exerciseList({ name, lesson }) {
  const items = (lesson?.exercises ?? []).map(
    ({ title, steps, outcome }) => `- **${title}.** ${steps.map(({ text }) => text).join(' ')}\n  ${outcome.text}`,
  );
  return [`\`npx synod run ${name} --play\` starts a small cluster, in which you can try this:`, '', ...items].join(
    '\n',
  );
}

/** Mermaid diagrams of the machines, keyed by the name of the generated part. */
function charts(machines) {
  return Object.fromEntries(
    machines.map(([name, machine]) => [
      `chart ${name}`,
      `\`\`\`mermaid\n${withShortIds(mermaidChart(chartOf(machine), { detail: 'compact' }))}\n\`\`\``,
    ]),
  );
}

/** Makes a state's name its id, if the name is unique and no keyword. An arrow in its own block then declares it. */
function withShortIds(diagram) {
  const states = [...diagram.matchAll(/^( *)state "(.*)" as (\w+)/gm)];
  const isUnique = (name) => states.filter(([, , ...names]) => names.includes(name)).length === 1;
  const isSafe = (name) => new MermaidIds().of(name) === name && !/^(click|href|scale)$/i.test(name);
  let text = diagram;
  for (const [, indent, name, id] of states.filter(([, , name]) => isUnique(name) && isSafe(name))) {
    text = text.replace(`"${name}" as ${id}`, name).replace(new RegExp(`\\b${id}\\b`, 'g'), name);
    const hasArrow = new RegExp(`^${indent}(\\S+ --> )?${name}\\b`, 'm').test(text);
    text = text.replace(`${indent}state ${name}\n`, hasArrow ? '' : `${indent}${name}\n`);
  }
  return text;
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
    const type = schema.match(/type: v\.literal\('([\w.]+)'\)/)?.[1];
    if (!type) continue;
    const text = comment.replace(/\s*\n?\s*\*\s?/g, ' ').trim();
    const [, sender, receiver, section] = text.match(/: (\S[^:→]*?) → (.+?) \(([^)]*)\)/) ?? [];
    if (!section) throw new Error(`messages.ts: the docstring of ${type} must say "…: sender → receiver (section)"`);
    rows.push(`| ${type} | ${sender} → ${receiver} | ${section} |`);
  }
  return ['| message | direction | source |', '|---|---|---|', ...rows].join('\n');
}
