// `npm run api`: builds the package and updates the report of its API; `--check` compares and fails.
import { bootstrap } from './bootstrap.mjs';
import { run } from './run.mjs';

await bootstrap();
await import('./build-package.mjs');
const args = ['packages/docs/src/api-report/main.ts', ...process.argv.slice(2)];
process.exit(await run('packages/docs/node_modules/.bin/jiti', args, { tolerate: true }));
