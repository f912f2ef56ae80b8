/** @module-tag slow */

import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it, onTestFinished } from 'vitest';
import { loadTypes } from '../../src/payloads/types/machine.ts';
import { TypeProcess } from '../../src/payloads/types/process.ts';

const moduleWith = (field: string) => `import { createMachine } from 'xstate';
declare global { interface Payload { ${field} } }
export const app = createMachine({ types: { events: {} as { type: 'GO' } & Payload } });`;

it('reads the types of a module as loadTypes does, after a stop and after another module', async () => {
  const folder = appFolder({ 'a.ts': moduleWith('a: string'), 'b.ts': moduleWith('b: 1n | undefined') });
  const types = new TypeProcess();
  onTestFinished(() => types.stop());
  const read = (file: string) => types.read({ of: 'machine', file: join(folder, file), name: 'app' });
  const stopped = read('a.ts');
  types.stop();
  expect(await stopped).toBeUndefined();
  const [a, b] = await Promise.all([read('a.ts'), read('b.ts')]);
  expect(a?.types.events.get('GO')).toMatchObject({ fields: new Map([['a', { shape: { kind: 'string' } }]]) });
  expect(b?.types).toEqual(await loadTypes(join(folder, 'b.ts')));
});
