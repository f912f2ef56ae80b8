// The process that `TypeProcess` starts.
import module from 'node:module';
import { readExportTypes, type TypeRequest } from './exports.ts';
import { TypeScriptPrograms } from './project.ts';

const programs = new TypeScriptPrograms();
let last = Promise.resolve();
process.on('message', (request: TypeRequest) => {
  last = last.then(async () => {
    const answer = await readExportTypes(programs, request);
    // An error may have damaged the compiler, which later modules must not notice.
    if (answer.error) process.exit(1);
    Reflect.get(module, 'flushCompileCache')?.();
    process.send?.(answer);
  });
});
