// Every screen, view, panel, menu, picker and dialog, as walks from an address. Each step is looked at.
import { ringside } from '../browser/command.mjs';

/** Closes the open menu or dialog. */
export const CLOSE = Symbol('close');

const MORE = '.view-bar > button';

const link = async (...parameters) => (await ringside('run', ...parameters, '--link')).trim();
const inMenu = (menu, entries) => entries.map((entry) => [menu, entry]);

/**
 * Returns the walks for a laptop, a tablet or a phone: a name, an address, and the steps. A step is one name or selector to
 * click, a `text` to paste, or a list of them.
 */
export async function walks(size) {
  const run = await link('partition', '--until', '12s', '--set', 'load.on=true', '--set', 'store.gossip.on=true');
  const centres = await link('local-quorum', '--until', '1s');
  return [
    ['views', `${run}?lens=ring`, [
      '.view-tools [value=all-keys]', '.view-tools [value=ranges]', 'Details', 'Messages', 'All messages', 'Versions', 'Merkle trees', ...inMenu(MORE, ['Gossip', 'Twins']),
      'Staleness', ...[2, 3, 4, 5].map((place) => `.chart-choice > :nth-child(${place})`),
      ['SLOs', '.slo-statement:nth-child(5 of .slo-statement) button'], [CLOSE, 'Details'], 'Compare', 'Predicted',
    ]],
    ['panels', `${run}?lens=ring`, [
      '[aria-label^="Node B,"]', 'Request options', '.bar-title', 'Why?', [MORE, 'Log'], [MORE, 'Settings', CLOSE],
      ...[2, 3, 4, 5].map((place) => `.settings-group:nth-child(${place} of .settings-group) button`),
      [MORE, 'Guarantees'], '.invariants-find',
    ]],
    ['menus', `${run}?lens=ring`, [
      '.line-speed', [CLOSE, MORE], [CLOSE, 'Menu'], ...(size === 'phone' ? [] : ['Shortcuts']),
      [CLOSE, 'Menu', 'Edit or open a scenario'], [CLOSE, 'Runs'],
      [CLOSE, 'Share', 'Dismiss'], 'Show a QR code', [CLOSE, 'Share', 'Dismiss', 'Export a report or a file'],
      ...(size === 'laptop' ? [[CLOSE, 'Stage'], '.stage-view', 'Over time', '[popovertarget="stage-more"]'] : []),
    ]],
    ['data centres', `${centres}?lens=ring`, ['.scene [popovertarget]']],
    ['example', '#?example=0', []],
    ['Learn', '#?puzzle=all', []],
    ['puzzle', '#?puzzle=old-news', []],
    ['design', '#?puzzle=five-nodes', []],
    ['lesson', '#?lesson=quorums', ['#lesson-next']],
    ['challenge', '#?lesson=quorums~challenge', ['Check this run']],
    ['incident', '#?lesson=checkout-errors', [
      'Nodes', 'Node C', ['C has a faulty network', 'Stop, restart or wipe a node, or set its clock', 'Stop'], 'End and review',
    ]],
    ['Teach', '#?teach=all', []],
    ['grading', '#?teach=grade', ['Paste links', [{ text: `Mia ${run}?lesson=quorums~challenge\nTom` }, 'Grade']]],
    ['embedded', `?embed=1${run}?lens=ring`, []],
    ['manual', 'manual/store/quorums.html', []],
  ];
}
