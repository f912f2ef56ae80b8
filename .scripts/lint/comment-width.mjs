// Reports each line that has a comment and is wider than the formatter's limit. Biome does not measure comments.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync } from 'rolldown/utils';
import { root } from '../run.mjs';

const read = (path) => readFileSync(join(root, path), 'utf8');

const LIMIT = JSON.parse(read('biome.json')).formatter.lineWidth;
const SOURCE = /\.(?:[cm]?[jt]s|[jt]sx|css)$/;
/** Installed and generated files, users' own examples, and the programs of earlier releases. */
const SKIPPED = [
  /(?:^|\/)(?:node_modules|dist|coverage)\/$/,
  /(?:^|\/)\.(?!scripts\/|vitepress\/)[^/]+\/$/,
  /^packages\/examples\/mine[^/]*\/$/,
  /\.generated\./,
  /^packages\/cli\/test\/fixtures\/released\//,
];
const CSS_STRING_OR_COMMENT = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|\/\*[\s\S]*?\*\//g;

/** The source files below a folder. Its path is relative to the root and ends with `/`, or is empty. */
function sourcesBelow(folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`;
    if (SKIPPED.some((pattern) => pattern.test(path))) return [];
    if (entry.isDirectory()) return sourcesBelow(path);
    return entry.isFile() && SOURCE.test(path) ? [path] : [];
  });
}

/** The offsets at which the comments of a file start and end. */
function commentsOf(path, text) {
  if (!path.endsWith('.css')) return parseSync(path, text).comments;
  return [...text.matchAll(CSS_STRING_OR_COMMENT)]
    .filter(([token]) => token.startsWith('/*'))
    .map((match) => ({ start: match.index, end: match.index + match[0].length }));
}

/** One message for each line of a file that has a comment and is too wide. */
function problemsOf(path) {
  const text = read(path);
  const wideLines = [...text.matchAll(new RegExp(`^.{${LIMIT + 1},}`, 'gmu'))];
  if (wideLines.length === 0) return [];
  const comments = commentsOf(path, text);
  return wideLines
    .filter((line) => comments.some(({ start, end }) => start < line.index + line[0].length && end > line.index))
    .map((line) => {
      const number = text.slice(0, line.index).split('\n').length;
      return `${path}:${number}: This line has a comment and ${[...line[0]].length} columns. The limit is ${LIMIT}.\n`;
    });
}

const sources = sourcesBelow('');
const problems = sources.flatMap(problemsOf);
process.stderr.write(problems.join(''));
process.stdout.write(`Checked the width of comments in ${sources.length} files. Lines too wide: ${problems.length}.\n`);
if (problems.length > 0) process.exitCode = 1;
