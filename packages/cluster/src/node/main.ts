// The program of a launcher's child processes: `main.js node|protocol DIRECTORY` or `main.js members`.
// The directory identifies the process: see launcher/left-over.ts.
import { endOnClosedPipe } from '@synod/terminal/stdout';
import { runNodeProcess } from './launched.ts';

endOnClosedPipe();
if (!process.send) {
  process.stderr.write('Only a launcher starts this program; use "synod run".\n');
  process.exitCode = 2;
} else if (process.argv[2] === 'members') {
  const { runMembersProcess } = await import('./members-process.ts');
  await runMembersProcess();
} else if (process.argv[2] === 'protocol') {
  const { runProtocolNode } = await import('./protocol-node.ts');
  await runNodeProcess(runProtocolNode);
  // The user's modules may have left timers or servers running.
  process.exit();
} else {
  const { runStoreNode } = await import('./node-process.ts');
  await runNodeProcess(runStoreNode);
}
