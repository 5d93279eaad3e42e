/** This part of the package needs neither Deno nor Node. The survey quotes its sentences, also in a browser. */
export { sentenceOf } from "./report/sentences.ts";
