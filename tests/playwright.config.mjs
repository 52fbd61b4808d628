// The configuration of the browser tests. `cargo xtask test --only browser` builds the app, finds the
// browser and runs Playwright with its path in RINGSIDE_CHROMIUM; to run Playwright directly, set that
// variable, and name the projects to run.
import { defineConfig } from '@playwright/test';
import { freePort } from './browser/server.mjs';

const executablePath = process.env.RINGSIDE_CHROMIUM;
if (!executablePath) {
  throw new Error(
    'RINGSIDE_CHROMIUM is not set. Run `cargo xtask test --only browser`, or set it to the path ' +
      'of Chrome or Chromium.',
  );
}

// Each worker reads this file again, and all of them must use the same port.
process.env.RINGSIDE_PORT ??= String(await freePort());
const port = process.env.RINGSIDE_PORT;
const origin = `http://127.0.0.1:${port}`;

export default defineConfig({
  // engines/ has the smoke test, the comparison of layouts, and its own drivers for Firefox and WebKit, beside this Chromium.
  projects: [
    { name: 'chromium', testMatch: ['browser/*.spec.mjs', 'engines/engines.spec.mjs'] },
    // The build of `cargo xtask serve` has no lazy parts. Their tests have the tag @release, and long sweeps have @long.
    { name: 'served', testMatch: ['browser/*.spec.mjs', 'engines/engines.spec.mjs'], grepInvert: /@release|@long/ },
    { name: 'wide-font', testMatch: 'browser/{first,layout,stage,views,windows}.spec.mjs', use: { hasWideFont: true } },
    { name: 'download', testMatch: 'download/*.spec.mjs' },
    { name: 'firefox', testMatch: 'engines/*.spec.mjs' },
    { name: 'webkit', testMatch: 'engines/*.spec.mjs' },
  ],
  outputDir: 'results',
  // Texts, which are the same on every system.
  snapshotPathTemplate: '{testDir}/browser/heard/{arg}{ext}',
  reporter: 'list',
  // A test that passes only on the second attempt shows a fault in the test or in the app, and a retry would hide it.
  retries: 0,
  // Two processors are busy with three: a test waits now and then.
  workers: 3,
  fullyParallel: true,
  forbidOnly: true,
  // Twice what the slowest test takes on two cores.
  timeout: 120_000,
  // On a busy machine, loading a part of the app or waiting for a worker can take many seconds.
  expect: { timeout: 30_000 },
  use: {
    // A button that is missing after ten seconds will not appear.
    actionTimeout: 10_000,
    baseURL: `${origin}/`,
    // A regular user has chosen this fixed speed. Tests of a first
    // visit begin with an empty storage.
    storageState: {
      cookies: [],
      origins: [
        {
          origin,
          localStorage: [{ name: 'ringside.speed', value: '1-30' }],
        },
      ],
    },
    // In an ordinary browser, a click may copy.
    permissions: ['clipboard-read', 'clipboard-write'],
    // Opening a window for each test would take a third as long as loading the app. Between tests the storage, the emulation and the
    // scripts are set back; permissions and the history of the tab stay.
    reuseContext: true,
    // Each test would keep the whole site; offline.spec.mjs allows it.
    serviceWorkers: 'block',
    screenshot: 'only-on-failure',
    // Tracing slows every test down. To get the trace of a failed test, run that test again with `--trace on`.
    trace: 'off',
    launchOptions: {
      executablePath,
      // Chromium's sandbox refuses to run as root; other users keep it.
      chromiumSandbox: process.getuid?.() !== 0,
      args: [
        '--disable-gpu',
        '--disable-quic',
        '--no-first-run',
        '--disable-background-networking',
        '--disable-component-update',
        '--disable-sync',
      ],
    },
  },
  webServer: {
    command: `node browser/server.mjs ${port}`,
    url: `${origin}/`,
    // Never use the server of another program on the same port.
    reuseExistingServer: false,
    timeout: 10_000,
  },
});
