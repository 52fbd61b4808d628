// The smoke test of the app in three engines: each shows what Chromium shows, moment by moment, and has the
// digests of the command line, where no browser is involved.
import { expect } from '@playwright/test';
import { ringside } from '../browser/command.mjs';
import { Chromium } from './chromium.mjs';
import { test } from './other.mjs';
import { play } from './story.mjs';

/** Plays the story, and compares its end with the command line; returns the moments before the end. */
async function checked(driver, address) {
  const { moments, link, last } = await play(driver, address);
  const summary = JSON.parse(await ringside('run', link, '--json'));
  expect(summary.virtual_time_ms).toBeCloseTo(last.us / 1000, 3);
  expect(summary.digest).toBe(last.digest);
  expect(await driver.errors()).toEqual([]);
  return moments;
}

test('the app works, and its run is that of Chromium and of the command line', { tag: '@quick' }, async ({
  page,
  other,
  baseURL,
}) => {
  // Everything has a limit of its own; this one is for a machine that is busy.
  test.setTimeout(240_000);
  // The app in one file has an address of its own.
  const address = process.env.RINGSIDE_PAGE ?? baseURL;
  const reference = await checked(new Chromium(page), address);
  if (other) expect(await checked(other, address)).toEqual(reference);
});
