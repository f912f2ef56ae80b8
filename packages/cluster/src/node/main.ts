// The program of a launcher's child processes: `main.js node DIRECTORY` or `main.js members`.
// The directory identifies the process: see launcher/left-over.ts.
import { endOnClosedPipe } from '@synod/terminal/stdout';

endOnClosedPipe();
if (!process.send) {
  process.stderr.write('Only a launcher starts this program; use "synod run".\n');
  process.exitCode = 2;
} else if (process.argv[2] === 'members') {
  const { runMembersProcess } = await import('./members-process.ts');
  await runMembersProcess();
} else {
  const { runNodeProcess } = await import('./node-process.ts');
  await runNodeProcess();
}
