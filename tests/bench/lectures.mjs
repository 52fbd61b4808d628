// Times a lecture of 50 and of 500 steps, which is recorded through the app in parts of ten.
const button = (page, name) => page.getByRole('button', { name, exact: true });

async function record(page, steps) {
  await button(page, 'My lectures').click();
  await button(page, 'New lecture').click();
  for (let step = 0; step < steps; step += 1) {
    if (step % 10 === 0) {
      await button(page, 'New part').click();
    } else {
      await page.keyboard.press(step % 2 === 1 ? 'p' : 'e');
    }
    await button(page, 'Add step').click();
    await page.getByLabel('Your words').press('Enter');
  }
}

/** Returns the milliseconds from an action to the next painted frame, as the median of nine. */
async function untilPainted(page, act) {
  const times = [];
  for (let turn = 0; turn < 9; turn += 1) {
    const began = performance.now();
    await act();
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
    times.push(performance.now() - began);
  }
  return times.sort((one, other) => one - other)[4];
}

async function timed(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

export async function lectures(browser, base) {
  const rows = [];
  for (const steps of [50, 500]) {
    const context = await browser.newContext({ viewport: { width: 1366, height: 768 }, permissions: ['clipboard-read', 'clipboard-write'] });
    const page = await context.newPage();
    await page.goto(`${base}#?teach=all`);
    await record(page, steps);
    await page.getByLabel('Your words').focus();
    const save = await untilPainted(page, () => page.keyboard.press('x'));
    await button(page, 'Handout').click();
    const handout = await timed(() => Promise.all([page.waitForEvent('download', { timeout: 600_000 }), button(page, 'Make the handout').click()]));
    await button(page, 'Copy link').click();
    await button(page, 'Use the local address').click();
    const link = await page.evaluate(() => navigator.clipboard.readText());
    const student = await context.newPage();
    const open = await timed(() => student.goto(link).then(() => button(student, 'Next').waitFor()));
    const next = await untilPainted(student, () => student.keyboard.press('PageDown'));
    rows.push({ steps, link: link.length, open, save, next, handout });
    await context.close();
  }
  return rows;
}

/** Returns the processor time of one frame in milliseconds, for each page of a context, without painting. */
async function frameMs(context) {
  const sessions = await Promise.all(context.pages().map((page) => context.newCDPSession(page)));
  await Promise.all(sessions.map((session) => session.send('Performance.enable')));
  const work = async () => {
    const names = ['ScriptDuration', 'LayoutDuration', 'RecalcStyleDuration'];
    const metrics = await Promise.all(sessions.map((session) => session.send('Performance.getMetrics')));
    return metrics.flatMap((one) => one.metrics).reduce((sum, { name, value }) => sum + (names.includes(name) ? value : 0), 0);
  };
  const frames = 300;
  const before = await work();
  await context.pages()[0].evaluate(async (count) => {
    for (let frame = 0; frame < count; frame += 1) await new Promise(requestAnimationFrame);
  }, frames);
  return (1_000 * ((await work()) - before)) / frames;
}

/** Times a frame of All keys in a partition on Stage, alone and with the second window. */
export async function secondWindow(browser, base) {
  const context = await browser.newContext({ viewport: { width: 1366, height: 768 } });
  const page = await context.newPage();
  await page.goto(base);
  await page.getByRole('switch', { name: 'Traffic' }).click();
  await button(page, 'Partition').click();
  await page.keyboard.press('l');
  await page.waitForTimeout(3_000);
  const alone = await frameMs(context);
  await button(page, 'Menu').click();
  const [second] = await Promise.all([context.waitForEvent('page'), button(page, 'Second window').click()]);
  await second.locator('.copy .scene').first().waitFor();
  const copied = await frameMs(context);
  await context.close();
  return { alone, copied };
}
