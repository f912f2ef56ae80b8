// Writes the modules that export deprecated names, from the table in `packages/compat`.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

const TABLE = 'packages/compat/deprecated-names.txt';
const NOTICE = `// Generated from ${TABLE}. Edit that table, not this file.`;

const COMMENT = /^\s*(#|$)/;
const SECTION = /^synod[^:]*: (?<file>(?:\S+[/-])?deprecated\.ts)$/;
const ROW = /^ +(?<module>\S+) +(?<kind>value|type) +(?<names>\*|\w[\w ,]*\w|\w)(?: +\| (?<advice>.+))?$/;

/** The lines of a row's export statement. */
function statementOf({ module, kind, names, advice = 'Internal.' }) {
  const start = kind === 'type' ? 'export type' : 'export';
  if (names === '*') return [`${start} * from '${module}';`];
  // TypeScript ignores the tag before the whole statement. Before a name, it marks imports but not the declaration.
  const marked = names.split(/, */).flatMap((name) => [`  /** @deprecated ${advice} */`, `  ${name},`]);
  return [`${start} {`, ...marked, `} from '${module}';`];
}

/** The lines of each generated file. Each has its `text`, and the number of the table's `row` that it comes from. */
function filesOf(table) {
  const files = new Map();
  let lines;
  for (const [index, text] of table.split('\n').entries()) {
    if (COMMENT.test(text)) continue;
    const row = index + 1;
    const file = SECTION.exec(text)?.groups.file;
    const cells = ROW.exec(text)?.groups;
    if (file && !files.has(file)) {
      lines = [{ text: NOTICE, row }];
      files.set(file, lines);
    } else if (cells && lines) lines.push(...statementOf(cells).map((text) => ({ text, row })));
    else throw new Error(`${TABLE}:${row}: expected a row, or the heading of a new file, but found: ${text.trim()}`);
  }
  return files;
}

/**
 * Writes the table's files below `root`. Removes those of `sources` that an earlier table generated.
 * Returns a function that rewrites the compiler's output, so that an error in a generated file names the table's row.
 */
export async function writeDeprecatedFiles(root, sources = []) {
  const read = (file) => readFile(join(root, file), 'utf8').catch(() => '');
  const files = filesOf(await readFile(join(root, TABLE), 'utf8'));
  for (const file of sources.filter((each) => each.endsWith('deprecated.ts') && !files.has(each)))
    if ((await read(file)).startsWith(NOTICE)) await rm(join(root, file), { force: true });
  for (const [file, lines] of files) {
    const text = lines.map((line) => `${line.text}\n`).join('');
    // An unchanged file keeps its modification time, which decides whether to build again.
    if (text === (await read(file))) continue;
    await mkdir(dirname(join(root, file)), { recursive: true });
    await writeFile(join(root, file), text);
  }
  return (output) =>
    output.replace(/^(\S+)\((\d+),\d+\)/gm, (place, file, line) =>
      files.has(file) ? `${TABLE}:${files.get(file)[line - 1].row}` : place,
    );
}
