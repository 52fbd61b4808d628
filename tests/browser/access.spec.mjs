// Accessibility of every view of the app: axe finds nothing, targets are large enough, nothing is cut off at
// 390 px or at 200%, headings and landmarks are in order, and steps are announced.
import { violationsInBothThemes } from './axe.mjs';
import { expect, runFor, runUntilText, settle, test } from './clock.mjs';
import { RING_PICTURES, Ringside, VIEWS, show, unfold } from './ringside.mjs';

/** Opens the app with a key that has versions, a node that is down, and a partition. */
async function lively(page) {
  const ringside = await Ringside.open(page);
  await ringside.ask('Write', { value: 'blue', through: 'A' });
  await ringside.stepToTheEnd();
  await ringside.choose('A');
  await ringside.click('Partition');
  await ringside.actOn('A', 'Crash');
  await ringside.ask('Write', { value: 'red', through: 'B' });
  await ringside.stepToTheEnd();
  return ringside;
}

/** Shows every screen of the app in turn: the views, the mechanisms, the lists and the dialogs. */
async function* screens(ringside) {
  const { page } = ringside;
  for (const name of VIEWS) {
    await ringside.look(name);
    await expect(page.getByRole('tab', { selected: true })).toHaveText(name in RING_PICTURES ? 'Ring' : name);
    await ringside.viewIsComplete();
    yield name;
  }
  const panels = ['Request options', 'Guarantees', 'Log'];
  for (const name of [...panels, 'Cluster', 'Traffic', 'SLOs']) {
    await show(page, name);
    yield name;
  }
  await show(page, 'Network');
  await ringside.click('Rare faults');
  yield 'Network';
  await ringside.node('B').click();
  await ringside.click('Set clock');
  yield 'a node';
  await ringside.explain();
  await ringside.viewIsComplete();
  yield 'Why';
  await page.getByRole('button', { name: /^Message from/ }).first().click();
  await expect(page.getByRole('group', { name: /^Message from/ })).toBeFocused();
  yield 'a message';
  if (await ringside.button('All controls').isVisible()) await ringside.click('All controls');
  await page.getByRole('button', { name: /^Speed/ }).click();
  yield 'Speed';
  await page.keyboard.press('Escape');
  await ringside.showMechanisms();
  const groups = page.getByRole('region', { name: 'Mechanisms', exact: true });
  while ((await groups.locator('button[aria-expanded=false]').count()) > 0) {
    await groups.locator('button[aria-expanded=false]').first().click();
  }
  yield 'Mechanisms';
  await show(page, 'This run');
  yield 'This run';
  for (const [name, opener] of [['Runs', 'Runs'], ['Export a report or a file', 'Share'], ['Edit or open a scenario', 'Menu']]) {
    await ringside.click(name);
    const dialog = page.getByRole('dialog');
    await expect(dialog).toBeVisible();
    if (opener === 'Share') await unfold(dialog);
    yield name;
    await page.keyboard.press('Escape');
    await expect(dialog).toBeHidden();
    await expect(ringside.button(opener)).toBeFocused();
  }
  await ringside.rewindTo(0);
  await expect(ringside.clock).toHaveText(/^0\.000000/);
  await ringside.click('Write');
  await expect(ringside.button('Run 1')).toBeVisible();
  yield 'a branch';
}

/** The rules that axe leaves out unless they are named. */
const EXPERIMENTAL = { 'label-content-name-mismatch': { enabled: true } };

/**
 * Lists the buttons and tabs that show a word that is not in their name, so that voice control cannot find them by
 * it. The rule of axe ignores those whose name comes from hidden text. Run axe first: it stays in the document.
 */
const unspeakable = (page) =>
  page.evaluate(() => {
    const words = (text) => text.toLowerCase().match(/[\p{L}][\p{L}\p{N}]*/gu) ?? [];
    const found = [];
    globalThis.axe.setup(document);
    // What lies behind an open dialog has no name.
    const within = document.querySelector('dialog[open]') ?? document;
    for (const control of within.querySelectorAll('button, [role=tab], a[href]')) {
      if (!control.checkVisibility({ visibilityProperty: true })) continue;
      const name = globalThis.axe.commons.text.accessibleText(control).toLowerCase();
      const texts = document.createTreeWalker(control, NodeFilter.SHOW_TEXT);
      while (texts.nextNode()) {
        const around = texts.currentNode.parentElement;
        // The state of a switch is in its role.
        if (!around.checkVisibility() || around.closest('.visually-hidden, .switch-word')) continue;
        const missing = words(texts.currentNode.data).filter((word) => !name.includes(word));
        if (missing.length > 0) found.push(`${missing.join(' ')} in ${name.slice(0, 120)}`);
      }
    }
    globalThis.axe.teardown();
    return found;
  });

/** Lists the controls that are smaller than 24 by 24 px. */
const tooSmall = (page) =>
  page.evaluate(() => {
    const modal = document.querySelector('dialog[open]');
    const within = modal ?? document;
    const controls = within.querySelectorAll(
      'button, input, select, textarea, summary, a[href], [role=tab], [role=button], [tabindex="0"]',
    );
    const found = [];
    for (const control of controls) {
      const hidden = !control.checkVisibility({ visibilityProperty: true });
      if (hidden || (!modal && control.closest('dialog')) || control.closest('.visually-hidden')) continue;
      // The label of a control is part of its target.
      const target = control.closest('label') ?? control;
      let { width, height } = target.getBoundingClientRect();
      if (control.matches('.message')) {
        // The target of a moving message is its pseudo-element.
        const style = getComputedStyle(control, '::before');
        [width, height] = [style.width, style.height].map(Number.parseFloat);
      }
      if (width < 23.9 || height < 23.9) {
        found.push(`${Math.round(width)}x${Math.round(height)} ${control.outerHTML.slice(0, 140)}`);
      }
    }
    return found;
  });

/** Lists the elements that make the app scroll sideways, and those that are cut off and cannot be scrolled to. */
const cutOff = (page) =>
  page.evaluate(() => {
    const found = [];
    const root = document.documentElement;
    if (root.scrollWidth > root.clientWidth) {
      found.push(`the app is ${root.scrollWidth} px wide in ${root.clientWidth}`);
    }
    const modal = document.querySelector('dialog[open]');
    const controls = (modal ?? document).querySelectorAll('button, input, select, textarea, h2, h3, th');
    for (const control of controls) {
      const hidden = !control.checkVisibility({ visibilityProperty: true });
      if (hidden || (!modal && control.closest('dialog')) || control.closest('.visually-hidden')) continue;
      if (getComputedStyle(control).clipPath !== 'none') continue;
      const box = control.getBoundingClientRect();
      let scrolls = false;
      for (let around = control.parentElement; around; around = around.parentElement) {
        const { overflowX, overflowY } = getComputedStyle(around);
        const sides = around.getBoundingClientRect();
        if (/auto|scroll/.test(overflowX) && around.scrollWidth > around.clientWidth) scrolls = true;
        const clips = overflowX !== 'visible' && !/auto|scroll/.test(overflowX) && !scrolls;
        if (clips && (box.right > sides.right + 2 || box.left < sides.left - 2)) {
          found.push(`cut off sideways: ${control.outerHTML.slice(0, 120)}`);
          break;
        }
        if (overflowY === 'hidden' && (box.top > sides.bottom || box.bottom < sides.top) && around !== root) {
          found.push(`cut off above or below: ${control.outerHTML.slice(0, 120)}`);
          break;
        }
        if (/auto|scroll/.test(overflowY)) break;
      }
      if (!scrolls && (box.left < -2 || box.right > root.clientWidth + 2)) {
        found.push(`outside the window: ${control.outerHTML.slice(0, 120)}`);
      }
    }
    return found;
  });

/** Lists the sections without a name, the panels without a heading, and the headings that leap a level. */
const disordered = (page) =>
  page.evaluate(() => {
    const seen = (element) => element.checkVisibility();
    const nameless = [...document.querySelectorAll('section')].filter((section) => {
      const named = section.getAttribute('aria-labelledby') ?? '';
      const heading = named && document.getElementById(named);
      return seen(section) && !section.getAttribute('aria-label') && !heading?.textContent.trim();
    });
    const panels = [...document.querySelectorAll('.panel, .view-body section:not(.ring)')];
    const headless = panels.filter((panel) => seen(panel) && !panel.querySelector('h2, h3, h4'));
    const levels = [...document.querySelectorAll('h1, h2, h3, h4, h5')].filter((heading) => {
      return seen(heading) && !heading.closest('dialog:not([open])');
    });
    const leaps = levels.filter((heading, index) => {
      const level = (heading) => Number(heading.tagName[1]);
      return index > 0 && level(heading) > level(levels[index - 1]) + 1;
    });
    return [
      ...nameless.map((section) => `nameless: ${section.outerHTML.slice(0, 100)}`),
      ...headless.map((panel) => `without a heading: ${panel.outerHTML.slice(0, 100)}`),
      ...leaps.map((heading) => `leaps a level: ${heading.outerHTML.slice(0, 100)}`),
    ];
  });

/** Lists what axe finds in the open dialog or else in the app's main part, and what voice control can't find. */
async function axeFaults(page) {
  const part = (await page.locator('dialog[open]').count()) > 0 ? 'dialog[open]' : 'main';
  const found = await violationsInBothThemes(page, { part, rules: EXPERIMENTAL });
  return [...found, ...(await unspeakable(page)).map((words) => `words that are not in the name: ${words}`)];
}

// All questions are asked on one way through the screens, which takes longer than the questions.
for (const [words, viewport, questions, tag] of [
  ['a laptop', { width: 1366, height: 768 }, [tooSmall, cutOff, disordered, axeFaults], '@release'],
  ['a phone', { width: 390, height: 844 }, [tooSmall, cutOff, axeFaults], '@long'],
  // Here axe would check the same elements and colours again.
  ['a laptop at 200%', { width: 683, height: 384 }, [tooSmall, cutOff], '@long'],
]) {
  test(`every screen is accessible on ${words}`, { tag }, async ({ page }) => {
    test.setTimeout(240_000);
    await page.setViewportSize(viewport);
    const ringside = await lively(page);
    for (const landmark of ['banner', 'main']) await expect(page.getByRole(landmark)).toHaveCount(1);
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Ringside');
    const usesAxe = questions.includes(axeFaults);
    const wrong = usesAxe ? await violationsInBothThemes(page, { rules: EXPERIMENTAL }) : [];
    for await (const screen of screens(ringside)) {
      await settle(page);
      for (const question of questions) {
        wrong.push(...(await question(page)).map((fault) => `${screen}: ${fault}`));
      }
    }
    expect([...new Set(wrong)]).toEqual([]);
  });
}

test('steps are announced politely, and nothing is while time runs', async ({ page }) => {
  const ringside = await Ringside.open(page);
  const announced = page.getByRole('region', { name: 'Last step' }).getByRole('status');
  await ringside.ask('Write', { value: 'blue' });
  await runFor(page, 600);
  await expect(announced).toBeEmpty();
  await ringside.stepToTheEnd();
  await runUntilText(announced, /Ann: ok, stored/);
  await ringside.clickInSpeedMenu('Step back');
  await runUntilText(announced, /^Back at \d/);
  await ringside.look('Staleness');
  await ringside.click('Step');
  await runUntilText(announced, /Ann: ok, stored/);

  // Steps in quick succession are announced together, at the end.
  await page.evaluate(() => {
    globalThis.announcements = [];
    const region = document.querySelector('[aria-label="Last step"]');
    new MutationObserver(() => globalThis.announcements.push(region.textContent)).observe(region, {
      childList: true, characterData: true, subtree: true,
    });
  });
  const announcements = () => page.evaluate(() => globalThis.announcements.length);
  await ringside.workload.click();
  await runFor(page, 1_500);
  const before = await announcements();
  await runFor(page, 1_500);
  expect(await announcements()).toBe(before);
  await ringside.click('Pause');
  await runFor(page, 600);
  const paused = await announcements();
  await page.evaluate(() => {
    const step = [...document.querySelectorAll('button')].find((button) => button.textContent === 'Step');
    for (let clicks = 0; clicks < 8; clicks += 1) step.click();
  });
  await runFor(page, 900);
  expect((await announcements()) - paused).toBeLessThanOrEqual(2);
});

test('with reduced motion nothing slides, and time stands still at first', async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const ringside = await Ringside.open(page);
  const moving = await page.evaluate(() => {
    const long = (element) => {
      const { transitionDuration, animationName, animationDuration } = getComputedStyle(element);
      const seconds = (text) => Math.max(...text.split(',').map((part) => Number.parseFloat(part)));
      return seconds(transitionDuration) > 0.02 || (animationName !== 'none' && seconds(animationDuration) > 0.02);
    };
    return [...document.querySelectorAll('body *')].filter(long).map((element) => element.outerHTML.slice(0, 100));
  });
  expect(moving).toEqual([]);
  // Time stands still until Play is clicked.
  await runFor(page, 1_000);
  await expect(ringside.button('Play')).toBeVisible();
});

test('forced colours leave every state distinguishable', async ({ page }) => {
  await page.emulateMedia({ forcedColors: 'active' });
  const ringside = await lively(page);
  await expect(ringside.node('A')).toHaveAccessibleName(/down/);
  await expect(ringside.ring).toContainText('down');
  await expect(ringside.ring).toHaveAccessibleName(/partitioned/);

  // The selected tab differs from the others.
  const style = (locator, name) => locator.evaluate((element, name) => getComputedStyle(element)[name], name);
  const tab = (name) => page.getByRole('tab', { name });
  expect(await style(tab('Ring'), 'borderBottomWidth')).not.toBe(await style(tab('Messages'), 'borderBottomWidth'));

  // Tracks and bars are painted: the browser would drop a background that is a gradient.
  await ringside.workload.click();
  await show(page, 'Network');
  await ringside.click('Rare faults');
  for (const [what, panel, locator] of [
    ['the timeline', null, ringside.timeline],
    ['a slider', 'Network', page.getByRole('slider', { name: 'Duplication' })],
    ['a switch', 'Network', page.locator('.switch-track:visible').first()],
  ]) {
    await show(page, panel);
    const colours = await colourCount(page, await locator.screenshot());
    expect(colours, what).toBeGreaterThan(1);
  }
});

/** Counts the colours that cover more than a hundredth of a picture. */
const colourCount = (page, png) =>
  page.evaluate(async (data) => {
    // The app's security policy forbids fetching the picture.
    const png = Uint8Array.from(atob(data), (letter) => letter.charCodeAt(0));
    const picture = await createImageBitmap(new Blob([png], { type: 'image/png' }));
    const context = new OffscreenCanvas(picture.width, picture.height).getContext('2d');
    context.drawImage(picture, 0, 0);
    const { data: bytes } = context.getImageData(0, 0, picture.width, picture.height);
    const counts = new Map();
    for (let at = 0; at < bytes.length; at += 4) {
      const colour = bytes.subarray(at, at + 3).join();
      counts.set(colour, (counts.get(colour) ?? 0) + 1);
    }
    return [...counts.values()].filter((count) => count > bytes.length / 400).length;
  }, png.toString('base64'));

test('all keys are in sight at once on a laptop', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  const ringside = await Ringside.open(page);
  await ringside.click('Shortcuts');
  const dialog = page.getByRole('dialog', { name: 'Shortcuts' });
  await expect(dialog).toBeVisible();
  expect(await dialog.evaluate((element) => element.scrollHeight - element.clientHeight)).toBe(0);
});
