// `npm run fuzz`: the long run of the fuzz tests. Arguments name test files; by default all `*.fuzz.test.ts`.
import { randomInt } from 'node:crypto';
import { bootstrap } from './bootstrap.mjs';
import { run } from './run.mjs';

const filters = process.argv.length > 2 ? process.argv.slice(2) : ['.fuzz.test'];
process.env.FUZZ ??= '50';
process.env.FUZZ_SEED ??= String(randomInt(2 ** 31));

await bootstrap();
process.stderr.write(`To repeat this run: FUZZ=${process.env.FUZZ} FUZZ_SEED=${process.env.FUZZ_SEED} npm run fuzz\n`);
const args = ['run', '--config=vitest.all.config.mjs', '--testTimeout=0', ...filters];
process.exit(await run('vitest', args, { tolerate: true }));
