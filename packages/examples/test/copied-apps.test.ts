import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const APPS = fileURLToPath(new URL('../apps', import.meta.url));

it("the shop's .dockerignore, from which synod new makes its .gitignore, has the same lines", () => {
  const read = (file: string) => readFileSync(join(APPS, 'shop', file), 'utf8');
  expect(read('.dockerignore')).toBe(read('.gitignore'));
  expect(read('.dockerignore')).toMatch(/^\.env$/m);
});

describe.each(readdirSync(APPS))('a copy of the app %s', (name) => {
  const read = (file: string) => readFileSync(join(APPS, name, file), 'utf8');

  it('keeps packages, builds and stored data out of git', () => {
    expect(read('.gitignore').split('\n')).toEqual(expect.arrayContaining(['node_modules/', '/dist/', '/data/']));
  });

  it('has each file that its readme links to', () => {
    const links = [...read('README.md').matchAll(/(?:\]\(|(?:src|srcset|href)=")(?!https:)([^)"#]+)/g)];
    const isDead = (path: string) => path.includes('..') || !existsSync(join(APPS, name, path));
    expect(links.map(([, path = '']) => path).filter(isDead)).toEqual([]);
  });

  it('takes Synod from a file, because the name in the npm registry is not ours', () => {
    const { dependencies, devDependencies } = JSON.parse(read('package.json'));
    const ours = Object.entries({ ...dependencies, ...devDependencies }).filter(([key]) => key.includes('synod'));
    expect(ours).toEqual([['synod', 'file:synod.tgz']]);
    expect(read('README.md')).toContain('`synod.tgz`');
  });
});
