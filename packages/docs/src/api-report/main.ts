// Writes the API report. With `--check`, it prints the differences instead, and fails if there are any.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { read } from '../pages.ts';
import { DOCS, ROOT } from '../paths.ts';
import { apiReport } from './report.ts';

for (const [name, text] of Object.entries(apiReport(ROOT))) {
  const file = `${DOCS}/api-report/${name}`;
  if (!process.argv.includes('--check')) writeFileSync(join(ROOT, file), text);
  else if (read(file) !== text) {
    const args = ['--no-pager', 'diff', '--no-index', '--', file, '-'];
    spawnSync('git', args, { cwd: ROOT, input: text, stdio: ['pipe', 'inherit', 'inherit'] });
    process.stderr.write(`The API differs from ${file}. If you intend the change, run: npm run api\n`);
    process.exitCode = 1;
  }
}
