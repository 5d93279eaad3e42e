/** The survey, which also runs in a browser, imports the remarks and their sentences from here. */
export { sentenceOf } from "./report/sentences.ts";
export { limitsFit, remarksOnResult } from "./result_remarks.ts";
export { assumesStorage } from "./unchecked_storage.ts";
