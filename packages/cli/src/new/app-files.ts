import { createHash } from 'node:crypto';
import { assert } from '@synod/protocol';
import { manualFileOf } from '../manual.ts';
import { readTree } from './tarball.ts';

const SHOP = 'packages/examples/apps/shop';
const MINIMAL = 'packages/examples/minimal-app';

/** The files that the minimal app takes from the shop. */
const SHARED = [
  '.dockerignore',
  'Dockerfile',
  'compose.yaml',
  'dashboard.ts',
  'dev.ts',
  'operator.ts',
  'package.json',
  'setup.ts',
  'shutdown.ts',
  'tsconfig.json',
];

/** The names of files that are not part of the app. Running it in a clone, or installing Synod, creates them. */
const LEFTOVER = /^(node_modules|dist|data|test-results|package-lock\.json|synod.*|\.(?!dockerignore$).*)$/;

const MAX_NAME_LENGTH = 50;

/** The source files of a new app, by their paths. `title` is any text, and also gives the app its name. */
export async function appFiles(title: string, isMinimal: boolean): Promise<Map<string, Buffer>> {
  const files = await readTree(manualFileOf(SHOP), (file) =>
    isMinimal ? SHARED.includes(file) : !LEFTOVER.test(file),
  );
  if (isMinimal) for (const [file, content] of await readTree(manualFileOf(MINIMAL))) files.set(file, content);
  const textOf = (file: string) => String(files.get(file));
  function replace(file: string, pattern: RegExp, text: string): void {
    assert(pattern.test(textOf(file)), `${file} of the app has no place for its name`);
    files.set(file, Buffer.from(textOf(file).replace(pattern, () => text)));
  }

  const name = nameOf(title);
  const manifest = { ...JSON.parse(textOf('package.json')), name };
  if (isMinimal) removeShopTests(manifest);
  files.set('package.json', Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`));
  replace('setup.ts', /^const cluster = .*/m, `const cluster = '${name}';`);
  replace('compose.yaml', /^name: .*/m, `name: "${name}"`);
  replace('index.html', /<title>.*<\/title>/, `<title>${asMarkup(title)}</title>`);
  replace('README.md', /^# .*/, `# ${asMarkup(title)}`);
  // npm drops or renames a package's `.gitignore`. The app's has the same lines as this file.
  return files.set('.gitignore', Buffer.from(textOf('.dockerignore')));
}

/** A name that is valid for an npm package, a Compose project and a cluster. */
function nameOf(title: string): string {
  const plain = title.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const words = plain.slice(0, MAX_NAME_LENGTH).match(/[a-z0-9]+/g) ?? [];
  const name = words.join('-');
  if (name && name.replaceAll('-', '') === plain.replace(/[^\p{L}\p{N}]/gu, '')) return name;
  // Compose gives projects of the same name the same database, so a hash stands for the letters that are lost.
  return `${name || 'app'}-${createHash('sha256').update(title).digest('hex').slice(0, 6)}`;
}

/** Escapes a text for both HTML and Markdown. */
const asMarkup = (text: string): string =>
  text.replace(/[^\p{L}\p{M}\p{N} .,'-]/gu, (character) => `&#${character.codePointAt(0)};`);

function removeShopTests({ scripts, devDependencies }: Record<'scripts' | 'devDependencies', Record<string, string>>) {
  for (const script of ['generate', 'test:api', 'test:page']) delete scripts[script];
  scripts.test = 'npm run test:unit && npm run check';
  delete devDependencies['@playwright/test'];
}
