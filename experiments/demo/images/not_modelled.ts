/** Ends a program that has met something which the model lacks. The message is a noun phrase. */
export class NotModelled extends Error {
  override readonly name = "NotModelled";
}

/** @param what a noun phrase in the singular, such as `the command vi` */
export function sentenceOf(what: string): string {
  return `${what.replace(/^(the|an?) /, (word) => word.charAt(0).toUpperCase() + word.slice(1))} is not modelled.`;
}

/** Refuses a request to a container, such as an exec, before any program runs. The message is a whole sentence. */
export class UnmodelledRequest extends Error {
  constructor(what: string) {
    super(sentenceOf(what));
  }
}
