import { stemmer } from "stemmer";

const stopWords = new Set(
  ("a an and are as at be by can could do does for from how i if in into is it its me much my of on or should so that " +
    "s t the there this to was we what when where which who why will with would you your").split(" "),
);

/** Readers use other words than the manual. The words of a group are all indexed and searched as its first. */
const synonyms = [
  "application app",
  "benchmark bench",
  "certificate cert",
  "configuration config",
  "custom own",
  "delete remove destroy teardown",
  "fail failure",
  "kubernetes k8s",
  "latency delay",
  "lose lost loss",
  "machine laptop computer",
  "macos mac macbook",
  "memory ram",
  "postgresql postgres",
  "reach access",
  "root sudo",
  "several multiple multi",
  "simulated fake hollow",
].map((group) => group.split(" ").map((word) => stemmer(word)));

function stemOf(word: string): string {
  const stem = stemmer(word);
  return synonyms.find((group) => group.includes(stem))?.[0] ?? stem;
}

/** Returns a word's stem. A name such as `NetworkPolicy` also gives the stems of its parts. */
function searchTerm(word: string): string[] {
  const words = new Set([word, ...word.split(/(?<=[a-z])(?=[A-Z][a-z])/)]);
  return [...words].filter((each) => each !== "" && !stopWords.has(each.toLowerCase())).map(stemOf);
}

// VitePress sends the search's functions to the browser as text, without their imports, so they call this global.
Object.assign(globalThis, { searchTerm });
