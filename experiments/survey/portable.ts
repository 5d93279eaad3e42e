/** The part of the survey that needs neither Deno nor Node, and so runs in a browser. */
export { surveyOfText } from "./of_text.ts";
