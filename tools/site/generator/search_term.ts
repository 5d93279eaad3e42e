import { stemmer } from "stemmer";

const stopWords = new Set(
  ("a an and are as at be by can could do does for from how i if in into is it its me much my of on or should so that " +
    "the there this to was we what when where which who why will with would you your").split(" "),
);

/** Returns a word's stem. A name such as `NetworkPolicy` also gives the stems of its parts. */
function searchTerm(word: string): string[] {
  const words = new Set([word, ...word.split(/(?<=[a-z])(?=[A-Z][a-z])/)]);
  return [...words].filter((each) => each !== "" && !stopWords.has(each.toLowerCase())).map((each) => stemmer(each));
}

// VitePress sends the search's functions to the browser as text, without their imports, so they call this global.
Object.assign(globalThis, { searchTerm });
