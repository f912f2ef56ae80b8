import { describe, expect, it } from 'vitest';
import { appFiles } from '../src/new/app-files.ts';

async function textsOf(title: string, isMinimal: boolean): Promise<Record<string, string>> {
  return Object.fromEntries([...(await appFiles(title, isMinimal))].map(([file, content]) => [file, String(content)]));
}

describe.each([false, true])('a new app (minimal: %s)', (isMinimal) => {
  it.each([
    ['helpdesk', /^helpdesk$/, 'helpdesk'],
    ['My Café', /^my-cafe$/, 'My Café'],
    ['2027', /^2027$/, '2027'],
    ['.hidden_app', /^hidden-app$/, '.hidden&#95;app'],
    ["Ann's <b>$&", /^ann-s-b$/, "Ann's &#60;b&#62;&#36;&#38;"],
    ['茶店', /^app-[0-9a-f]{6}$/, '茶店'],
    ['茶店 2', /^2-[0-9a-f]{6}$/, '茶店 2'],
    ['---', /^app-[0-9a-f]{6}$/, '---'],
    ['x'.repeat(255), /^x{50}-[0-9a-f]{6}$/, 'x'.repeat(255)],
  ])('takes its name from the folder %s', async (folder, pattern, title) => {
    const files = await textsOf(folder, isMinimal);
    const { name } = JSON.parse(files['package.json'] ?? '');
    expect(name).toMatch(pattern);
    expect(files['setup.ts']).toContain(`\nconst cluster = '${name}';\n`);
    expect(files['compose.yaml']).toContain(`\nname: "${name}"\n`);
    expect(files['index.html']).toContain(`<title>${title}</title>`);
    expect(files['README.md']?.split('\n')[0]).toBe(`# ${title}`);
  });
});

it('the minimal app has the set-up of the shop, and no word of it', async () => {
  const [minimal, shop] = await Promise.all([textsOf('app', true), textsOf('app', false)]);
  for (const file of ['setup.ts', 'shutdown.ts', 'Dockerfile', 'compose.yaml', '.gitignore'])
    expect(minimal[file], file).toBe(shop[file] ?? expect.unreachable());
  expect(Object.values(minimal).join('\n')).not.toMatch(/shop|orders|playwright/i);
});
