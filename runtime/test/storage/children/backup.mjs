// Backs up a data directory, and prints the code of the error.
import { backUpDirectory } from '../../../dist/storage/backup.js';

const [directory, to] = process.argv.slice(2);
const failure = await backUpDirectory({ directory, signal: new AbortController().signal }, to).catch((error) => error);
process.stdout.write(`${failure?.code}\n`);
