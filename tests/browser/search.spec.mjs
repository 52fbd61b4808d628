// The manual's search, asked as a student asks.
import { expect, test } from '@playwright/test';

/** Each question, with the pages that answer it. Of the glossary, only the named entry counts. */
const QUESTIONS = {
  'CAP theorem': ['glossary#cap-theorem', 'store/quorums'],
  'eventual consistency': ['glossary#eventual-consistency', 'store/repair'],
  'consistent hashing': ['glossary#consistent-hashing', 'store/ring'],
  'what is a quorum?': ['glossary#quorum', 'store/quorums'],
  'how do vector clocks work': ['store/vector-clocks'],
  'R+W>N': ['store/quorums'],
  'merkel tree': ['store/merkle-trees'],
  'split brain': ['glossary#partition', 'store/quorums', 'teaching/partition'],
  'how do I submit my homework': ['course', 'puzzles'],
  'difference between read repair and anti-entropy': ['store/repair', 'store/merkle-trees'],
  'why did my read return an old value': ['store/staleness', 'store/quorums', 'glossary#stale-read'],
  'what happens when a node crashes?': ['store/gossip', 'store/repair'],
  'how does the cluster know that a server is dead': ['store/gossip'],
  'what are vnodes': ['store/ring', 'glossary#token'],
  'which nodes store my key': ['store/ring'],
  'two people write at the same time': ['store/vector-clocks', 'glossary#concurrent', 'glossary#siblings'],
  'LWW': ['glossary#last-write-wins', 'teaching/clocks'],
  'why do deleted items come back': ['glossary#tombstone', 'teaching/deletes'],
  'hinted handof': ['store/repair', 'glossary#hinted-handoff'],
  'sloppy vs strict quorum': ['store/repair', 'glossary#sloppy-quorum'],
  'what does p99 mean': ['glossary#p95-p99'],
  'explain linearizability': ['glossary#linearizable', 'teaching/linearizable', 'histories'],
  'can I use it without internet': ['hosting'],
  'where is my progress saved': ['course', 'about'],
  'what should I revise for the exam': ['revision', 'course'],
  'keybord shortcuts': ['shortcuts'],
  'how is this different from Cassandra': ['teaching/simplified'],
  'how to pick good values for R and W': ['choosing-quorums', 'store/quorums'],
  'what are CRDTs': ['counters-and-sets', 'glossary#crdt'],
  'I am stuck in a puzzle': ['puzzles'],
};

/** Searches, and returns the results as `page#anchor`, with the best one first. */
async function search(page, question) {
  await page.getByRole('searchbox').fill('');
  await page.getByRole('searchbox').fill(question);
  await expect(page.getByRole('status')).not.toBeEmpty();
  const addresses = await page.getByRole('main').getByRole('link').evaluateAll((links) => links.map((link) => link.href));
  return addresses.map((address) => address.split('/manual/')[1].replace('.html', ''));
}

test.beforeEach(({ page }) => page.goto('manual/'));

test('at least 27 of 30 questions find a right page among the first three results', async ({ page }) => {
  const missed = [];
  for (const [question, right] of Object.entries(QUESTIONS)) {
    const first = (await search(page, question)).slice(0, 3);
    const isRight = (result) => right.includes(result) || right.includes(result.split('#')[0]);
    if (!first.some(isRight)) missed.push(`${question}: ${first.join(', ')}`);
  }
  expect(Object.keys(QUESTIONS)).toHaveLength(30);
  expect(missed.length, missed.join('\n')).toBeLessThanOrEqual(3);
});

test('everyday words find the page that has the term', async ({ page }) => {
  for (const [question, right] of Object.entries({
    'why are there two values for one key': 'glossary#siblings',
    'how many nodes can fail with N=5': 'store/quorums',
    'how do I slow down the animation': 'web-app#speed',
    'what happens when a node goes down': 'store/repair',
    datacenter: 'glossary#data-centre',
    get: 'glossary#get',
  })) {
    expect.soft((await search(page, question)).slice(0, 3).join(' '), question).toContain(right);
  }
});

test('plurals, question words, spaces in a formula and one wrong letter make no difference', async ({ page }) => {
  const spellings = [
    ['tombstone', 'What are tombstones?', 'tombstome', 'tombstnoe', 'tomstone', 'tombbstone'],
    ['R + W > N', 'r+w>n', 'R+W > N', 'W+R>N'],
    ['R + W ≤ N', 'R+W<=N'],
  ];
  for (const [plain, ...others] of spellings) {
    const expected = await search(page, plain);
    expect(expected).not.toEqual([]);
    for (const other of others) expect(await search(page, other), other).toEqual(expected);
  }
});

test('a synonym in the glossary also finds the pages that use only the term', async ({ page }) => {
  expect(await search(page, 'netsplit')).toContain('store/quorums#the-drawback-of-a-large-quorum');
});

test('an explanation comes before the reference', async ({ page }) => {
  const results = await search(page, 'quorum');
  expect(results[0]).toBe('store/quorums#quorums');
  expect(results).toContain('cli#quorum');
});

test('the search says when its results have only some of the words, or none', async ({ page }) => {
  expect((await search(page, 'gossip xylophone'))[0]).toContain('gossip');
  await expect(page.getByRole('status')).toContainText('No section has all these words');
  for (const question of ['xylophone', 'what is', '(*[']) {
    expect(await search(page, question)).toEqual([]);
    await expect(page.getByRole('status')).toContainText('Nothing was found');
  }
});

test('the search gives away no answer to a question of a lesson', async ({ request }) => {
  const sections = await (await request.get('manual/search.json')).json();
  expect(sections.filter(({ text }) => /” is (correct|wrong)\./.test(text))).toEqual([]);
});
