// Playwright's `test`, with the driver of the engine that is compared with Chromium.
import { test as base } from '@playwright/test';
import { Firefox } from './firefox.mjs';
import { WebKit } from './webkit.mjs';

/** The engines other than Chromium, by their project: the driver's class, and the variable with the program's path. */
const OTHERS = {
  firefox: { Driver: Firefox, variable: 'RINGSIDE_FIREFOX' },
  webkit: { Driver: WebKit, variable: 'RINGSIDE_WEBKIT' },
};

export const test = base.extend({
  /** The driver of the project's engine, or undefined for Chromium. */
  other: async ({}, use, { project }) => {
    const engine = OTHERS[project.name];
    const program = engine && process.env[engine.variable];
    if (engine && !program) throw new Error(`${engine.variable} is not set.`);
    const driver = await engine?.Driver.start(program);
    try {
      await use(driver);
    } finally {
      // Also after a test that has taken too long.
      await driver?.close();
    }
  },
});
