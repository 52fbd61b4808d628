// What a screen reader finds in the app, as text beside it: `?heard=1`. The left list has the roles, names and descriptions
// of the elements in their order, and the right one what live regions have said. It shows developers the effect of their changes.
const STYLES = `
  #heard { position: fixed; inset: 0 0 0 auto; z-index: 99; display: grid; grid-template-rows: 2fr 1fr; width: 24rem;
    background: #fff; color: #000; border-left: 2px solid #000; font: 13px/1.35 monospace; }
  #heard pre { margin: 0; padding: 0.5rem; overflow: auto; white-space: pre-wrap; }
  #heard pre + pre { border-top: 2px solid #000; }
  #page { margin-right: 24rem; }`;

/** The roles of elements that have none of their own. */
const ROLES = {
  A: 'link', ASIDE: 'complementary', BUTTON: 'button', DIALOG: 'dialog', FIELDSET: 'group', FOOTER: 'contentinfo',
  H1: 'heading', H2: 'heading', H3: 'heading', H4: 'heading', HEADER: 'banner', LI: 'listitem', MAIN: 'main',
  METER: 'meter', OL: 'list', OUTPUT: 'status', P: 'paragraph', SELECT: 'combobox', SUMMARY: 'button', TABLE: 'table', TEXTAREA: 'textbox',
  UL: 'list',
};
const INPUTS = { checkbox: 'checkbox', number: 'spinbutton', radio: 'radio', range: 'slider', text: 'textbox' };
/** Roles that are named by what they contain. */
const BY_CONTENT = ['button', 'heading', 'link', 'listitem', 'option', 'paragraph', 'radio', 'status', 'switch', 'tab', 'timer'];
const LIVE = '[aria-live], [role=status], [role=alert], [role=log]';

const clean = (text) => (text ?? '').replace(/\s+/g, ' ').trim();
const referenced = (element, attribute) =>
  clean((element.getAttribute(attribute) ?? '').split(' ').map((id) => document.getElementById(id)).map((it) => (it ? spoken(it) : '')).join(' '));

/** Returns the role of an element, or undefined if it has none to speak of. */
const roleOf = (element) =>
  element.getAttribute('role') ??
  (element.tagName === 'INPUT' ? INPUTS[element.type] : ROLES[element.tagName]) ??
  (element.tagName === 'SECTION' && element.matches('[aria-label], [aria-labelledby]') ? 'region' : undefined);

/** Returns the text of an element without the parts that are hidden from screen readers. */
function spoken(element) {
  if (element.nodeType === Node.TEXT_NODE) return element.data;
  if (element.nodeType !== Node.ELEMENT_NODE || element.matches('[aria-hidden=true], [hidden]')) return '';
  return element.getAttribute('aria-label') ?? contentOf(element);
}

const contentOf = (element) => [...element.childNodes].map(spoken).join(' ');

const nameOf = (element, role) =>
  clean(element.getAttribute('aria-label')) ||
  referenced(element, 'aria-labelledby') ||
  clean([...(element.labels ?? [])].map(spoken).join(' ')) ||
  (BY_CONTENT.includes(role) ? clean(spoken(element)) : '') ||
  clean(element.title);

/** Adds the lines of an element and of what it contains. */
function outline(element, depth, lines) {
  // An element with `display: contents` has no box of its own, but it is read.
  const isShown = element.checkVisibility({ visibilityProperty: true }) || getComputedStyle(element).display === 'contents';
  if (element.matches('[aria-hidden=true], [hidden]') || !isShown) return;
  const role = roleOf(element);
  const isPlain = !role || ['none', 'presentation', 'list'].includes(role);
  if (!isPlain) {
    const description = referenced(element, 'aria-describedby') || clean(element.title);
    const name = nameOf(element, role);
    const keys = element.getAttribute('aria-keyshortcuts');
    const states = ['checked', 'expanded', 'pressed', 'selected'].filter((it) => element.getAttribute(`aria-${it}`) === 'true');
    const more = [(element.disabled || element.ariaDisabled === 'true') && 'disabled', ...states, keys && `keys ${keys}`].filter(Boolean);
    const described = description && description !== name ? ` (${description})` : '';
    lines.push(`${'  '.repeat(depth)}${role} "${name}"${described}${more.length > 0 ? ` [${more.join(', ')}]` : ''}`);
  }
  if (!BY_CONTENT.includes(role)) {
    for (const child of element.children) outline(child, depth + (isPlain ? 0 : 1), lines);
  }
}

const sheet = new CSSStyleSheet();
sheet.replaceSync(STYLES);
document.adoptedStyleSheets.push(sheet);
const panel = document.createElement('div');
panel.id = 'heard';
panel.setAttribute('aria-hidden', 'true');
const [seen, said] = [document.createElement('pre'), document.createElement('pre')];
panel.append(seen, said);
document.body.append(panel);

const show = () => {
  const lines = [];
  const modal = document.querySelector('dialog:modal');
  outline(modal ?? document.getElementById('page'), 0, lines);
  seen.textContent = lines.join('\n');
};
setInterval(show, 500);
show();

const last = new WeakMap();
new MutationObserver((changes) => {
  const around = ({ target }) => (target.nodeType === Node.ELEMENT_NODE ? target : target.parentElement)?.closest(LIVE);
  const regions = new Set(changes.map(around));
  for (const region of regions) {
    if (!region || region.getAttribute('aria-live') === 'off' || panel.contains(region)) continue;
    const text = clean(contentOf(region));
    if (!text || last.get(region) === text) continue;
    last.set(region, text);
    said.textContent = `${said.textContent}${text}\n`;
    said.scrollTop = said.scrollHeight;
  }
}).observe(document.getElementById('page'), { childList: true, characterData: true, subtree: true });
