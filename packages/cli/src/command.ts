import { endOnClosedPipe, exitCommand } from '@synod/terminal/stdout';
import { runCommandLine, runsModules } from './command-line.ts';

endOnClosedPipe();
const args = process.argv.slice(2);
await runCommandLine(args);
if (runsModules(args)) {
  // Flush pending output before exiting.
  for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write('', resolve));
  exitCommand();
}
