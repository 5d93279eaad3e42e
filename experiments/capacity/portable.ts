/** The survey, which also runs in a browser, imports the remarks and their sentences from here. */
export { sentenceOf } from "./report/sentences.ts";
export { remarksOnResult } from "./result_remarks.ts";
