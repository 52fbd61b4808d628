// Teach: an assignment, a worksheet, a lesson file, and the grades of a class. submissions.zip is made up, in Moodle's layout.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expectNoViolations } from './axe.mjs';
import { expect, runUntilText, test } from './clock.mjs';
import { dropFile } from './files.mjs';

const ZIP = fileURLToPath(new URL('submissions.zip', import.meta.url));
const button = (scope, name) => scope.getByRole('button', { name, exact: true });

async function saved(page, control) {
  const [download] = await Promise.all([page.waitForEvent('download'), control.click()]);
  return readFileSync(await download.path());
}

test('a ZIP file gets the table of the command, after a byte order mark', async ({ page }) => {
  await page.goto('./');
  await button(page, 'Teach').click();
  await button(page, 'Grade a class').click();
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(page, 'Add files').click()]);
  await chooser.setFiles(ZIP);
  await runUntilText(page.getByRole('main'), 'Of 4 students, 2 pass, 0 fail, and 2 need your look.');
  await expect(page.getByRole('rowheader')).toHaveText(['Student 3 (13)', 'Student 4 (14)', '=<b>Zoë, 2 (12)', 'Student 1 (11)']);
  await expectNoViolations(page);
  const question = page.waitForEvent('dialog').then((dialog) => dialog.dismiss().then(() => dialog.message()));
  await button(page, 'Forget this class').click();
  expect(await question).toContain('not saved');
  await button(page, 'Save as CSV').click();
  await expect(page.getByRole('group', { name: /^Was this group work/ })).toBeFocused();
  await button(page, 'No, single students').click();
  const printed = spawnSync(process.env.RINGSIDE_COMMAND, ['grade', 'quorums', ZIP, '--csv']).stdout;
  expect(await saved(page, button(page, 'Save as CSV'))).toEqual(Buffer.concat([Buffer.from('\ufeff'), printed]));

  await button(page, 'Remove files').click();
  await expectNoViolations(page);
  await page.getByRole('button', { name: /^Remove .*Student 3/ }).first().dblclick();
  await runUntilText(page.getByRole('main'), 'Of 3 students');

  const [run] = await Promise.all([page.context().waitForEvent('page'), page.getByRole('link', { name: 'Watch' }).last().click()]);
  await expect(run.getByRole('main')).toBeVisible();
  await runUntilText(run.getByRole('main'), 'Solved!');
  await expect(run.getByRole('banner')).toContainText('Handed in by Student 1 (11)');
  expect(run.url()).not.toMatch(/student/i);
  expect(await run.evaluate(() => JSON.stringify(localStorage))).not.toMatch(/quorums|Student/);
  await run.close();
});

test('a lesson has its assignment, its file, and a worksheet that prints alone', async ({ page }) => {
  await page.goto('./#?teach=all');
  const row = page.getByRole('row', { name: /^Two sets that must meet/ });
  await button(row, 'Copy the assignment').click();
  await page.getByLabel('Public address').fill('https://example.org/');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('main')).toContainText('https://example.org/#?lesson=quorums~challenge');
  await expect(page.getByText('Download the app')).toHaveCount(0);
  await expectNoViolations(page);
  expect(JSON.parse(await saved(page, button(row, 'Save this lesson'))).name).toBe('my-quorums');

  await button(row, 'Worksheet').click();
  await expect(page.getByRole('article')).toContainText('A, B and C are the replicas.');
  await expect(page.getByRole('article')).not.toContainText('To remember');
  await page.getByText('With the answer key').click();
  await expect(page.getByRole('article')).toContainText('To remember');
  await expectNoViolations(page);
  await page.emulateMedia({ media: 'print' });
  await expect(page.getByRole('button')).toHaveCount(0);
});

test('the address of an own lesson asks for its file, and Teach then lists it', async ({ page }) => {
  await page.goto('./#?teach=all');
  const buffer = await saved(page, button(page, 'Save this lesson').first());
  await page.setViewportSize({ width: 390, height: 760 });
  await page.goto('./#?lesson=my-replicas~challenge');
  await expect(button(page, 'Choose its file')).toBeInViewport();
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(page, 'Choose its file').click()]);
  await chooser.setFiles({ name: 'my-replicas.json', mimeType: 'application/json', buffer });
  await expect(button(page, 'Check and copy the link')).toBeVisible();
  await page.goto('./#?teach=all');
  await expect(page.getByRole('row', { name: /Your lesson my-replicas/ })).toContainText('Why replicate?');

  const lesson = JSON.parse(buffer);
  lesson.challenge.solution = [];
  await dropFile(page, 'mine.json', JSON.stringify(lesson));
  await expect(page.getByText(/mine.json is open, but has 1 flaw/)).toBeVisible();
});
