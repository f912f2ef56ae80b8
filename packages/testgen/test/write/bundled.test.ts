import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { writeTests } from '../../src/write/file.ts';
import { generated } from '../support/generated.ts';

const start = (context: { readonly logo: string }) =>
  generated(createMachine({ context, initial: 'shown', states: { shown: {} } }), ['states']);

it('a file without tests explains why and has an it.todo, since Vitest fails an empty file', () => {
  const { source } = writeTests(
    { ...start({ logo: '' }), tests: [], coverage: [] },
    { module: './page.ts', name: 'page' },
  );
  expect(source).toContain('// Covered: nothing, since');
  expect(source).toMatch(/\nimport \{ it \} from 'vitest';\n\nit\.todo\('.*'\);\n$/);
});

it('a generated file mocks its image imports and names its tsconfig', () => {
  const options = { module: './page.ts', name: 'page', empty: ['./logo.svg'], tsconfigs: ['../tsconfig.json'] };
  const { source } = writeTests(start({ logo: '' }), options);
  expect(source).toContain("import { describe, it, vi } from 'vitest';\n");
  expect(source).toContain("\nvi.mock('./logo.svg', () => ({ default: '' }));\n");
  expect(source).toContain('// Imports follow ../tsconfig.json.');
  expect(writeTests(start({ logo: 'Synod' }), options).source).not.toMatch(/\bvi\b/);
});

it('a generated file loads a .cts module with loadMachine', () => {
  const { source } = writeTests(start({ logo: '' }), { module: './page.cts', name: 'default' });
  expect(source).toContain("const { machine } = await loadMachine(new URL('./page.cts#default', import.meta.url));\n");
  expect(source).not.toMatch(/^import .*page/m);
});
