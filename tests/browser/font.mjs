// Noto Sans in place of the app's own font. It is wider and taller, so it shows whether the layout has slack.
import { readFileSync } from 'node:fs';

/** Runs in the browser. The app's first choice is Arial, so the font takes that name. */
function installFont(faces) {
  for (const [weight, base64] of faces) {
    const text = atob(base64);
    const bytes = new Uint8Array(text.length).map((_, index) => text.charCodeAt(index));
    document.fonts.add(new FontFace('Arial', bytes, { weight }));
  }
}

/** Makes all pages of a context use the font in RINGSIDE_NOTO_SANS, and the bold face beside it. */
export async function useWideFont(context) {
  const regular = process.env.RINGSIDE_NOTO_SANS;
  if (!regular) throw new Error('Set RINGSIDE_NOTO_SANS to the path of NotoSans-Regular.ttf.');
  const files = [['400', regular], ['700', regular.replace(/Regular(?=\.\w+$)/, 'Bold')]];
  await context.addInitScript(installFont, files.map(([weight, path]) => [weight, readFileSync(path, 'base64')]));
}
