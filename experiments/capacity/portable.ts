/** The survey, which also runs in a browser, imports the remarks' sentences from here. */
export { sentenceOf } from "./report/sentences.ts";
