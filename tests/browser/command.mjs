// The command line of Ringside, for tests that compare it with the app.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** Runs `ringside` with these arguments, and returns what it prints. RINGSIDE_COMMAND names a program that is built. */
export async function ringside(...run) {
  const built = process.env.RINGSIDE_COMMAND;
  const [command, before] = built
    ? [built, []]
    : ['cargo', ['run', '--quiet', '-p', 'ringside-cli', '--']];
  const cwd = fileURLToPath(new URL('../..', import.meta.url));
  const { stdout } = await promisify(execFile)(command, [...before, ...run], { cwd });
  return stdout;
}
