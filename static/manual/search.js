// Finds and ranks the sections of the manual for a question. The ranking is BM25, with extra weight for headings.
'use strict';

/** The words that make a question, and say nothing about its subject. */
const FILLERS = new Set(
  `a about an and any are am as at be between by can could define definition did difference do does explain for from
  happen happens has have how i if in into is it its me mean meaning means my of on or our should so than that the their
  there these they this to us use versus vs was we were what what's whats when where which who why will with work works
  would you your`.split(/\s+/),
);

/** How much a section counts, by its group in the sidebar. A group that is not named here counts 1. */
const GROUP_WEIGHTS = { 'How the store works': 1.5, Start: 1.2, Teach: 0.9, Reference: 0.7, Contribute: 0.5 };
/** The glossary is in the reference, but its entries are explanations. */
const GLOSSARY_WEIGHT = 1.2;
/** How much a word counts in a section's heading and in its page's title. In the text, it counts up to 2.2. */
const HEADING_WEIGHT = 2;
const TITLE_WEIGHT = 1;
/** How much the glossary's term counts if the question has one of its synonyms. */
const SYNONYM_WEIGHT = 0.8;
const EXCERPT_LENGTH = 200;

/** Matches a formula such as `R + W > N`, or else a word. */
const WORD = /\b[a-z\d](?: *[+<>=≤≥−]+ *(?:[a-z]|\d+)\b)+|[\p{L}\d]+(?:['’]\p{L}+)?/giu;

/** Removes the ending of a word, so that "crashes", "crashed" and "crash" are equal. */
function stem(word) {
  return word
    .replace(/['’]s?/g, '')
    .replace(/(?<=..)ie[sd]$/, 'y')
    .replace(/(?<=..[^su])s$/, '')
    .replace(/(?<=...)(ability|able|ing|ion|ed|e)$/, '')
    .replace(/(?<=..)([^ls\d])\1$/, '$1');
}

/** Gives a formula one spelling, so that `w + r <= n` equals `r+w≤n`. */
const normalised = (word) =>
  word.replaceAll(' ', '').replace('<=', '≤').replace('>=', '≥').replace(/^\w(\+\w\b)+/, (sum) => sum.split('+').sort().join('+'));

const wordsOf = (text) => (text.toLowerCase().match(WORD) ?? []).map(normalised);
const stemsOf = (text) => wordsOf(text).filter((word) => !FILLERS.has(word)).map(stem);

/** Returns a list of stems as a text in which a phrase can be looked up. */
const phraseOf = (stems) => ` ${stems.join(' ')} `;
const countIn = (text, phrase) => text.split(phrase).length - 1;

/** Whether two words differ by one wrong, missing or extra letter, or by two swapped letters. */
function isOneEditApart(one, other) {
  let same = 0;
  while (same < one.length && one[same] === other[same]) same += 1;
  const [left, right] = [one.slice(same), other.slice(same)];
  const isSwap = left[0] === right[1] && left[1] === right[0] && left.slice(2) === right.slice(2);
  return isSwap || left.slice(1) === right.slice(1) || left.slice(1) === right || left === right.slice(1);
}

/** Returns the part of a text around the first of some stems. */
function excerptOf(text, stems) {
  const found = [...text.matchAll(WORD)].find(([word]) => stems.includes(stemsOf(word)[0]))?.index;
  const start = found > 60 ? text.lastIndexOf(' ', found - 60) + 1 : 0;
  const end = start + EXCERPT_LENGTH;
  return `${start > 0 ? '… ' : ''}${text.slice(start, end)}${text.length > end ? ' …' : ''}`;
}

class SearchIndex {
  /** Takes the sections of `search.json`. */
  constructor(sections) {
    this.entries = sections.map((section) => {
      const [title, heading, text] = [section.title, section.heading, section.text].map((part) => phraseOf(stemsOf(part)));
      const isDefinition = section.address.startsWith('glossary.html');
      return { section, title, heading, text, weight: isDefinition ? GLOSSARY_WEIGHT : (GROUP_WEIGHTS[section.group] ?? 1) };
    });
    this.meanLength = this.entries.reduce((sum, { text }) => sum + text.length, 0) / sections.length;
    this.words = [...new Set(sections.flatMap(({ heading, text }) => wordsOf(`${heading} ${text}`)))];
    this.stems = new Set(this.words.map(stem));
    this.synonyms = sections.flatMap(({ heading, text }) => {
      const names = text.replace(/\(.*?\)/g, '').split('Also called:')[1]?.split(',') ?? [];
      return names.map((name) => ({ name: stemsOf(name), term: phraseOf(stemsOf(heading)) }));
    });
  }

  /** Returns the sections that have some of a question's words, with the best one first. */
  find(question) {
    const telling = wordsOf(question).filter((word) => !FILLERS.has(word));
    // By itself, "get" is the name of an operation.
    const words = telling.filter((word) => word !== 'get' || telling.length === 1);
    const guesses = words.map((word) => this.stemsFor(word, word === words.at(-1)));
    const typed = guesses.map(([first]) => first);
    // Each word has its readings: the phrases that count as that word, with their weights.
    const terms = guesses.map((stems) => stems.map((guess) => ({ phrase: phraseOf([guess]), weight: 1 })));
    for (const { name, term } of this.synonyms) {
      const start = typed.findIndex((_, index) => name.every((word, offset) => typed[index + offset] === word));
      if (start < 0) continue;
      for (const readings of terms.slice(start, start + name.length)) readings.push({ phrase: term, weight: SYNONYM_WEIGHT });
    }
    // Two words count more if they also stand next to each other in the section.
    const pairs = typed.slice(1).map((word, index) => [{ phrase: phraseOf([typed[index], word]), weight: 0.5 }]);
    const wordScores = terms.map((readings) => this.scores(readings));
    const allScores = [...wordScores, ...pairs.map((readings) => this.scores(readings))];
    const stems = terms.flat().flatMap(({ phrase }) => phrase.trim().split(' '));
    const results = this.entries.map(({ section, heading, weight }, index) => {
      const share = wordScores.filter((scores) => scores[index] > 0).length / terms.length;
      const sum = allScores.reduce((total, scores) => total + scores[index], 0);
      const score = sum * weight * share * (heading === phraseOf(typed) ? 1.5 : 1);
      return { section, score, hasAllWords: share === 1 };
    });
    const found = results.filter(({ score }) => score > 0).sort((one, other) => other.score - one.score);
    return found.map((result) => ({ ...result, excerpt: excerptOf(result.section.text, stems) }));
  }

  /** Returns a word's stem, or else the stems of the words that it misspells. The last word may also be unfinished. */
  stemsFor(word, isLast) {
    if (this.stems.has(stem(word))) return [stem(word)];
    const completed = this.words.filter((known) => isLast && known.startsWith(word));
    const corrected = this.words.filter((known) => word.length > 3 && isOneEditApart(word, known));
    return [...new Set([...completed, ...corrected].map(stem))];
  }

  /** Returns the score of each section for its best reading of a word. A rare word counts more. */
  scores(readings) {
    const fits = this.entries.map((entry) => Math.max(0, ...readings.map(({ phrase, weight }) => weight * this.fit(entry, phrase))));
    const rarity = Math.log(1 + fits.length / (1 + fits.filter(Boolean).length));
    return fits.map((fit) => fit * rarity);
  }

  /** Returns how much a section is about a phrase. Each repetition adds less, and a long text needs more of them. */
  fit({ title, heading, text }, phrase) {
    const count = countIn(text, phrase);
    const inText = (2.2 * count) / (count + 0.6 + (0.6 * text.length) / this.meanLength);
    return inText + HEADING_WEIGHT * heading.includes(phrase) + TITLE_WEIGHT * title.includes(phrase);
  }
}
