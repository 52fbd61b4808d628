// The keys: the help lists what they do, they can be switched off, and all controls can be reached.
import { expect, runFor, runUntil, test } from './clock.mjs';
import { Ringside, sentenceIn, show } from './ringside.mjs';
import { Time } from './time.mjs';

const map = (page) => page.getByRole('dialog', { name: 'Shortcuts', exact: true });

/** Returns everything in the app that a key can change. */
async function state(ringside) {
  const { page } = ringside;
  // An open dialog hides the rest.
  const role = (name, options = {}) => page.getByRole(name, { includeHidden: true, ...options });
  return JSON.stringify([
    await role('timer', { name: 'Virtual time' }).innerText(),
    await role('tab', { selected: true }).allInnerTexts(),
    await page.evaluate(() => localStorage.getItem('ringside.speed')),
    await role('button', { name: /^(Play|Pause)$/ }).getAttribute('aria-label'),
    await role('region', { name: 'Mechanisms', exact: true }).count(),
    await role('button', { name: /^Node /, pressed: true }).count(),
    await page.getByText('No (earlier|later) marks').allInnerTexts(),
    await page.getByText('No link is cut').allInnerTexts(),
    await page.getByRole('dialog').allInnerTexts(),
    await page.locator('.line-runs').innerText(),
    await page.getByText(/^cut: /).count(),
    await role('region', { name: 'Your requests' }).textContent(),
    await sentenceIn(page).innerText(),
  ]);
}

/** Returns the browser's name of a key, given its printed name. */
function named(printed) {
  const names = {
    '←': 'ArrowLeft', '→': 'ArrowRight', '↑': 'ArrowUp', '↓': 'ArrowDown',
    PgUp: 'PageUp', PgDn: 'PageDown', Esc: 'Escape', '−': '-',
  };
  const parts = printed.split(' ').map((part) => names[part] ?? part);
  // Letters are pressed without Shift.
  return parts.length === 1 && /^[A-Z]$/.test(printed) ? printed.toLowerCase() : parts.join('+');
}

test('the listed keys reach the app, and none does when switched off', async ({ page }) => {
  const ringside = await Time.open(page);
  await page.keyboard.press('?');
  await expect(map(page)).toBeVisible();
  const groups = map(page).getByRole('region');
  await expect(groups).toHaveCount(4);
  const byGroup = [];
  for (const name of ['Time', 'Views', 'Actions']) {
    byGroup.push(await groups.and(page.getByLabel(name)).locator('kbd').allInnerTexts());
  }
  // A key with Ctrl is not a single key, so it always works.
  const keys = byGroup.flat().filter((printed) => !printed.startsWith('Ctrl'));
  const tabs = await page.getByRole('tablist', { name: 'View' }).getByRole('tab', { includeHidden: true }).count();
  expect(keys.length).toBeGreaterThan(13 + tabs);
  await page.keyboard.press('Escape');
  await expect(map(page)).toBeHidden();

  await ringside.ask('Write', { value: 'blue' });
  await ringside.step(6);
  /** A part of the run lies ahead and a part behind, and a node is chosen. */
  const started = async () => {
    await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog')).toHaveCount(0);
    await ringside.pause();
    await ringside.showMechanisms(false);
    await ringside.look('Ring');
    await ringside.rewindTo(0);
    await ringside.step(3);
    await ringside.choose('E');
    await ringside.sentence.click();
  };
  // Native tests check the message of every key, and what it does.
  for (const [printed] of byGroup) {
    await started();
    const before = await state(ringside);
    await page.keyboard.press(named(printed));
    await expect.poll(() => state(ringside), { message: printed }).not.toBe(before);
  }
  await started();

  await ringside.click('Shortcuts');
  await map(page).getByRole('checkbox', { name: 'Use single keys as shortcuts' }).uncheck();
  await expect(map(page)).toContainText('(switched off)');
  await page.keyboard.press('Escape');
  await started();
  // The notice of an earlier key disappears by itself.
  const notices = page.getByText(/^(No (earlier|later) marks|No link is cut)/);
  await runUntil(page, async () => (await notices.count()) === 0, { timeout: 20_000 });
  const before = await state(ringside);
  for (const printed of keys) await page.keyboard.press(named(printed));
  await runFor(page, 100);
  expect(await state(ringside)).toBe(before);

  // The setting is remembered, and can be switched on again.
  await page.reload();
  await ringside.pause();
  await ringside.click('Shortcuts');
  const single = map(page).getByRole('checkbox', { name: 'Use single keys as shortcuts' });
  await expect(single).not.toBeChecked();
  await single.check();
  await page.reload();
  await ringside.pause();
  await page.keyboard.press('?');
  await expect(map(page)).toBeVisible();
});

test('a presenter’s remote steps, on request also where the app can scroll', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.sentence.click();
  const first = await ringside.digestText();
  await page.keyboard.press('PageDown');
  await show(page, 'Log');
  await expect(ringside.digest).not.toHaveText(first);
  await page.keyboard.press('PageUp');
  await expect(ringside.digest).toHaveText(first);

  await page.setViewportSize({ width: 800, height: 540 });
  await page.keyboard.press('PageDown');
  await expect.poll(() => page.evaluate(() => scrollY)).toBeGreaterThan(0);
  await expect(ringside.digest).toHaveText(first);
  await page.evaluate(() => scrollTo(0, 0));
  await ringside.click('Shortcuts');
  await map(page).getByRole('checkbox', { name: /PgUp and PgDn step instead of scrolling/ }).check();
  await page.keyboard.press('Escape');
  // The focus leaves a closed dialog with the next frame, and until then the keys are the dialog's.
  await expect(page.locator(':is(dialog, [popover]):focus-within')).toHaveCount(0);
  await expect(map(page)).toBeHidden();
  await page.keyboard.press('PageDown');
  await show(page, 'Log');
  await expect(ringside.digest).not.toHaveText(first);
});

test('arrow keys lead through tabs and lines', async ({ page }) => {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  await page.getByRole('tab', { name: 'Ring', exact: true }).focus();
  const views = page.getByRole('tablist', { name: 'View' }).getByRole('tab');
  const [count, time] = [await views.count(), await ringside.clock.innerText()];
  for (let tab = 1; tab < count; tab += 1) {
    await page.keyboard.press('ArrowRight');
    await expect(views.nth(tab)).toBeFocused();
    await expect(views.nth(tab)).toHaveAttribute('aria-selected', 'true');
  }
  await page.keyboard.press('Home');
  await expect(views.first()).toBeFocused();
  await page.keyboard.press('End');
  await expect(views.last()).toBeFocused();
  await page.keyboard.press('Home');
  await expect(views.first()).toBeFocused();
  await expect(ringside.clock).toHaveText(time);

  await show(page, 'Log');
  const times = ringside.log.getByRole('button', { name: /^\d/ });
  await times.last().focus();
  await page.keyboard.press('ArrowUp');
  await expect(times.nth(-2)).toBeFocused();
  await page.keyboard.press('Home');
  await expect(times.first()).toBeFocused();
  await page.keyboard.press('End');
  await expect(times.last()).toBeFocused();
});

test('every control can be reached by Tab, and shows its focus', { tag: '@long' }, async ({ page }) => {
  test.setTimeout(120_000);
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue' });
  await ringside.stepToTheEnd();
  await show(page, 'Network');
  await ringside.click('Rare faults');
  const tabs = await page.getByRole('tablist', { name: 'View' }).getByRole('tab').evaluateAll((tabs) => tabs.map((tab) => tab.firstChild.textContent));
  for (const tab of tabs) {
    await ringside.look(tab);
    await ringside.viewIsComplete();
    // Every control is marked, and Tab must reach all of them but those inside a group in which arrow keys
    // move the focus.
    const expected = await page.evaluate(() => {
      const wanted = 'button, input, select, textarea, summary, a[href], [tabindex]';
      const all = [...document.querySelectorAll(wanted)].filter((control) => {
        const seen = control.checkVisibility({ visibilityProperty: true }) && !control.closest('dialog, [inert]');
        const moved = control.matches('[role=tab], [type=radio]') || control.closest('[role=log], [role=grid]');
        return seen && !control.disabled && !moved && !control.matches('[tabindex="-1"]:not(button, input, select)');
      });
      all.forEach((control, index) => control.setAttribute('data-reach', index));
      return all.map((control) => control.outerHTML.slice(0, 90));
    });
    await page.evaluate(() => {
      document.activeElement?.blur();
      getSelection().removeAllRanges();
    });
    await ringside.sentence.click();
    const reached = new Set();
    const unseen = [];
    for (let press = 0; press < expected.length + 60 && reached.size < expected.length; press += 1) {
      await page.keyboard.press('Tab');
      const [place, html, shown] = await page.evaluate(() => {
        const control = document.activeElement;
        const style = getComputedStyle(control);
        const label = control.closest('label, .segment, li');
        const around = label ? getComputedStyle(label).outlineStyle : 'none';
        const frame = getComputedStyle(control.parentElement ?? control, '::after');
        const framed = frame.content !== 'none' && frame.borderTopStyle !== 'none';
        const shown =
          style.outlineStyle !== 'none' || style.boxShadow !== 'none' || around !== 'none' || framed;
        return [control.getAttribute('data-reach'), control.outerHTML.slice(0, 90), shown];
      });
      if (place !== null) reached.add(Number(place));
      if (place !== null && !shown) unseen.push(html);
    }
    const missed = expected.filter((_, index) => !reached.has(index));
    expect(missed, `${tab}: not reached by Tab`).toEqual([]);
    expect(unseen, `${tab}: no sign of the focus`).toEqual([]);
    await page.evaluate(() => {
      document.querySelectorAll('[data-reach]').forEach((control) => control.removeAttribute('data-reach'));
    });
  }
});
