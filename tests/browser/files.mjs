// Files that are dropped on the app.
import { expect } from '@playwright/test';
import { idle } from './clock.mjs';

/** Drops a file on the app. */
export async function dropFile(page, name, text) {
  // The first input loads the code that takes files.
  await page.dispatchEvent('main', 'pointermove');
  await idle(page);
  const transfer = await page.evaluateHandle(
    ([name, text]) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([text], name, { type: 'application/json' }));
      return transfer;
    },
    [name, text],
  );
  const hint = page.getByText('Drop a scenario, lesson, lecture, class list or latency file to open it');
  await page.dispatchEvent('main', 'dragenter', { dataTransfer: transfer });
  await page.dispatchEvent('main', 'dragover', { dataTransfer: transfer });
  await expect(hint).toBeVisible();
  await page.dispatchEvent('main', 'drop', { dataTransfer: transfer });
  await expect(hint).toHaveCount(0);
}
