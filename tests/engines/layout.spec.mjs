// The app looks the same in Firefox and in WebKit as in Chromium. With RINGSIDE_PICTURES, that folder gets each screen.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { expect } from '@playwright/test';
import { Chromium } from './chromium.mjs';
import { clickByName, measureLayout, rejectedRules } from './measure.mjs';
import { test } from './other.mjs';
import { CLOSE, walks } from './screens.mjs';

const SIZES = { laptop: { width: 1366, height: 768 }, tablet: { width: 820, height: 1180 }, phone: { width: 390, height: 844 } };
/** The toolbar of WebKitGTK's browser allows no narrower window. */
const WEBKIT_MIN_PX = 460;

/** The share by which a box may differ from Chromium's. */
const TOLERANCE = 0.2;
/** A small box may differ by one line of text, which engines wrap at other words. */
const LINE_PX = 22;

/** The rules that an engine may reject: those for another engine, and those that have a fallback or only refine. */
const OPTIONAL = /-(moz|webkit)-|^(user-select|forced-color-adjust|scrollbar-color|text-wrap):/;

test.use({ storageState: { cookies: [], origins: [] } });
// Each test runs two browsers.
test.describe.configure({ mode: 'default' });

/** Waits until the screen has stopped changing, and measures it. */
async function settled(driver) {
  let last;
  const unrest = async () => {
    const before = last;
    last = await driver.evaluate(measureLayout);
    if (last.isBusy) return `Still busy, showing:\n${last.text}`;
    return isDeepStrictEqual(before, last) ? null : { before, last };
  };
  const message = `The screen keeps changing in ${driver.constructor.name}.`;
  await expect.poll(unrest, { intervals: [250], timeout: 90_000, message }).toBeNull();
  return last;
}

async function take(driver, step) {
  for (const name of step) {
    if (name === CLOSE) {
      await driver.evaluate(() => {
        document.querySelector(':modal .modal-header > button:last-child')?.click();
        document.querySelector(':popover-open')?.hidePopover();
      });
    } else if (name.text) {
      await driver.evaluate((text) => (document.querySelector('textarea').value = text), name.text);
    } else {
      await expect.poll(() => driver.evaluate(clickByName, name), `There is no “${name}”.`).toBe(true);
    }
  }
}

/** Lists the faults of either engine, and the parts that have another size or place in the other one. */
function differences(reference, seen, viewport) {
  const faults = [...new Set([...reference.faults, ...seen.faults])];
  for (const [part, expected] of Object.entries(reference.boxes)) {
    const box = seen.boxes[part];
    const scales = { ...expected, left: viewport.width, top: Math.max(viewport.height, Math.abs(expected.top)) };
    const differs = (side) => Math.abs(box[side] - expected[side]) > Math.max(LINE_PX, TOLERANCE * scales[side]);
    if (!box) faults.push(`${part} is missing`);
    else faults.push(...Object.keys(box).filter(differs).map((side) => `${part}: ${side} ${Math.round(box[side])}, not ${Math.round(expected[side])}`));
  }
  return faults;
}

/** Compares the engines. One of them may still be working, so a difference counts only if it lasts. */
async function compare(drivers, viewport) {
  const look = async () => differences(...(await Promise.all(drivers.map(settled))), viewport);
  if ((await look()).length === 0) return [];
  await wait(3_000);
  return look();
}

for (const [size, { width, height }] of Object.entries(SIZES)) {
  for (const [name, address, steps] of await walks(size)) {
    test(`${name} on a ${size}: nothing overflows, overlaps or differs from Chromium`, async ({ page, other, baseURL }, { project }) => {
      test.setTimeout(600_000);
      const viewport = { width: project.name === 'webkit' ? Math.max(width, WEBKIT_MIN_PX) : width, height };
      const drivers = [new Chromium(page), other];
      await Promise.all(drivers.map((driver) => driver.resize(viewport)));
      await Promise.all(drivers.map((driver) => driver.open(baseURL + address)));
      const firstSteps = {};
      for (const [index, step] of [[], ...steps].map((names) => [names].flat()).entries()) {
        const title = String(step.at(-1) ?? address.slice(-30));
        await test.step(title, async () => {
          await Promise.all(drivers.map((driver) => take(driver, step)));
          for (const fault of await compare(drivers, viewport)) firstSteps[fault] ??= title;
        });
        const folder = process.env.RINGSIDE_PICTURES;
        if (folder) writeFileSync(join(folder, `${project.name}-${size}-${name}-${index}.png`), await other.screenshot());
      }
      expect(firstSteps).toEqual({});
      expect(await other.errors()).toEqual([]);
    });
  }
}

test('no engine rejects a style rule', async ({ page, other, baseURL }) => {
  const folder = join(import.meta.dirname, '../../static');
  const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('.css'));
  const styles = files.map((file) => readFileSync(join(folder, file), 'utf8')).join('\n');
  const text = styles.replaceAll(/\/\*.*?\*\/|^@(supports|keyframes|page).*?^}/gms, '');
  const before = (end) => [...new Set(text.match(new RegExp(`[^{};]+(?=${end})`, 'g')).map((found) => found.trim()))];
  const rules = { selectors: before('{').filter((selector) => !selector.startsWith('@')), declarations: before(';') };
  expect(rules.declarations).toContain('box-sizing: border-box');
  for (const driver of [new Chromium(page), other]) {
    await driver.open(baseURL);
    expect((await driver.evaluate(rejectedRules, rules)).filter((rule) => !OPTIONAL.test(rule))).toEqual([]);
  }
});
