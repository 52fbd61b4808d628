// The manual's colours, its search, and its examples. The text can be read without this script.
// The build puts search.js before this file.

const MANUAL = new URL('.', document.currentScript.src);
const MAX_RESULTS = 30;
/** The width that the app needs in a frame, in pixels. */
const FRAME_WIDTH = 640;

const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

/** Takes the colours that the reader has chosen in the app, or else those of their system. */
function chooseTheme() {
  let theme = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  try {
    theme = localStorage.getItem('ringside.theme') ?? theme;
  } catch {
    // The browser may refuse access to its storage.
  }
  document.documentElement.dataset.theme = theme;
}

function resultOf({ section: { title, heading, address }, excerpt }) {
  const item = create('li');
  item.append(
    create('a', { href: new URL(address, MANUAL), textContent: title === heading ? title : `${title}: ${heading}` }),
    create('p', { textContent: excerpt }),
  );
  return item;
}

function startSearch() {
  const field = document.querySelector('[type=search]');
  const results = document.getElementById('search-results');
  const status = document.getElementById('search-status');
  let index;
  async function search() {
    const query = field.value;
    results.hidden = query.trim() === '';
    document.querySelector('article').hidden = !results.hidden;
    status.textContent = '';
    if (results.hidden) return;
    index ??= fetch(new URL('search.json', MANUAL)).then(async (answer) => new SearchIndex(await answer.json()));
    const loaded = await index.catch(() => (index = undefined));
    if (query !== field.value) return;
    const found = loaded?.find(query) ?? [];
    const best = found.slice(0, MAX_RESULTS);
    results.lastElementChild.replaceChildren(...best.map(resultOf));
    if (!loaded) status.textContent = 'The search could not be loaded. Check your connection, and type again.';
    else if (found.length === 0) status.textContent = 'Nothing was found. Try other words.';
    else if (found.some(({ hasAllWords }) => hasAllWords)) status.textContent = `Sections shown: ${best.length} of ${found.length}.`;
    else status.textContent = 'No section has all these words. These sections have some of them.';
  }
  // The words stand after the #, so that no server sees them.
  function followAddress() {
    field.value = new URLSearchParams(location.hash.slice(1)).get('search') ?? '';
    search();
    document.querySelector(':target')?.scrollIntoView();
  }
  field.addEventListener('input', () => {
    search();
    history.replaceState(null, '', field.value ? `#?search=${encodeURIComponent(field.value)}` : location.pathname);
  });
  addEventListener('hashchange', followAddress);
  if (location.hash.startsWith('#?')) followAddress();
}

/** Puts the app in place of an example, if there is room. Otherwise the same small app takes the whole window. */
function runExample(event) {
  const link = event.currentTarget;
  const example = link.parentElement;
  const isPuzzle = link.hash.startsWith('#?text=puzzle');
  if (isPuzzle || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  const src = link.href.replace('#', '?embed=1#');
  if (example.clientWidth < FRAME_WIDTH) return location.assign(src);
  const frame = create('iframe', { src, title: 'The example in Ringside' });
  const back = create('button', { type: 'button', textContent: 'Show the text' });
  const running = create('div', { className: 'running' });
  running.append(frame, create('a', { href: link.href, target: '_blank', textContent: 'Edit it in the full app' }), back);
  back.addEventListener('click', () => {
    running.remove();
    link.focus();
  });
  example.after(running);
  running.scrollIntoView({ block: 'nearest' });
  frame.focus();
}

/** Puts a picture's description in its place. The offline copy has no screenshots. */
function describeMissingPicture(picture) {
  picture.replaceWith(create('i', { textContent: `[This picture needs a network. ${picture.alt}]` }));
}

chooseTheme();
addEventListener('error', ({ target }) => target instanceof HTMLImageElement && describeMissingPicture(target), true);
addEventListener('beforeprint', () => (document.documentElement.dataset.theme = 'light'));
addEventListener('afterprint', chooseTheme);
addEventListener('DOMContentLoaded', () => {
  startSearch();
  for (const link of document.querySelectorAll('.example .run')) link.addEventListener('click', runExample);
});
