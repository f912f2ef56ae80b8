// Helpers for the scripts: running commands and printing progress.
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

/** The pnpm that installs the workspace; fetched by npx, since a fresh machine has none. */
export const PNPM = 'pnpm@12.21.0';

/** Names of local executables are looked up in the workspace's own node_modules; a path is relative to the root. */
const local = (name) => {
  if (name === 'node') return process.execPath;
  return name.includes('/') ? `${root}${name}` : `${root}node_modules/.bin/${name}`;
};

class Failed extends Error {
  constructor(code) {
    super(`exit code ${code}`);
    this.code = code;
  }
}

/**
 * Runs a command to its end. With `quiet`, its output is shown only if it fails.
 * Throws when it fails, unless `tolerate` is set; returns its exit code.
 */
export async function run(name, args, { quiet = false, tolerate = false, env = {}, cwd = root } = {}) {
  const child = spawn(name === 'npx' ? 'npx' : local(name), args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: quiet ? ['ignore', 'pipe', 'pipe'] : 'inherit',
    shell: false,
  });
  let output = '';
  for (const stream of quiet ? [child.stdout, child.stderr] : []) stream.on('data', (chunk) => (output += chunk));
  const forward = (signal) => child.kill(signal);
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, forward);
  // npm sends signals to its shell, which exits without forwarding them. Detect that by the change of parent process.
  const shell = process.ppid;
  const watch = setInterval(() => {
    if (process.env.npm_lifecycle_event && process.ppid !== shell) forward('SIGTERM');
  }, 500);
  const code = await new Promise((resolve) => {
    child.on('error', (error) => {
      output += `${error.message}\n`;
      resolve(127);
    });
    child.on('close', (status, signal) => resolve(status ?? (signal ? 130 : 1)));
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.off(signal, forward);
  clearInterval(watch);
  if (code !== 0 && quiet) process.stderr.write(process.stderr.isTTY ? `\n${output}` : output);
  if (code !== 0 && !tolerate) throw new Failed(code);
  return code;
}

const started = Date.now();
const seconds = (since) => `${((Date.now() - since) / 1000).toFixed(1)} s`;

/**
 * Runs one phase of a script, and prints its name and duration.
 * If one of its commands fails, this process exits with that command's exit code.
 */
export async function phase(name, work) {
  const since = Date.now();
  const terminal = process.stderr.isTTY;
  if (terminal) process.stderr.write(`  ${name} …`);
  const report = (result) =>
    process.stderr.write(`${terminal ? '\r\x1b[K' : ''}  ${name}${result} (${seconds(since)})\n`);
  try {
    await work();
    report('');
  } catch (error) {
    if (!(error instanceof Failed)) throw error;
    report(': FAILED, see above');
    process.exit(error.code);
  }
}

export const elapsed = () => seconds(started);
