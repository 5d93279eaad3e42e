/** Decides which of a user's words may stand in a published file, and gives placeholders for the others. */

/** A path that has only these segments says nothing about its owner. Any other may hold a token. */
const commonSegment =
  /^(|-|_|api|v\d|actuator|q|healthz?|healthy|healthcheck|live|livez|liveness|alive|ready|readyz|readiness|started|startup|ping|status|version|metrics|index\.html)$/i;
/** Settings, small numbers, flags without a value, and the names of scripts. */
const commonWord = /^(true|false|on|off|yes|no|\d{1,3}|-[a-zA-Z]|--[a-z-]+|[\w./-]+\.(sh|py|js|ts|sql|lua))$/;
const programName = /^[\w./-]+$/;

export function isCommonPath(path: string): boolean {
  return path.split("/").every((segment) => commonSegment.test(segment));
}

/** Removes the user and the password from each URL in a text. */
export function withoutUrlCredentials(text: string): string {
  return text.replace(/:\/\/[^\s/?#]*@/g, "://redacted@");
}

/**
 * Equal values get equal placeholders and others do not, so that things which differed still differ: two revisions of a
 * Deployment, or two variants of an experiment.
 */
export class Placeholders {
  readonly #byValue = new Map<string, string>();

  of(value: string): string {
    return this.#byValue.getOrInsertComputed(value, () => `redacted-${this.#byValue.size + 1}`);
  }

  ofWord(word: string): string {
    return word === "" || commonWord.test(word) ? word : this.of(word);
  }

  /** Replaces the path of a request, with its query. */
  ofPath(path: string): string {
    return isCommonPath(path) ? path : `/${this.of(path)}`;
  }

  /** Keeps the program's name at the start of a shell command, by which a reader recognises it. */
  ofScript(script: string): string {
    const [program = "", ...words] = script.trim().split(/\s+/);
    if (!programName.test(program)) return this.of(script);
    return words.every((word) => commonWord.test(word)) ? script : `${program} ${this.of(script)}`;
  }

  /** Replaces the arguments of a program. */
  ofCommand(words: readonly string[]): string[] {
    const hasScript = /(^|\/)(ba|a|da|z)?sh$/.test(words[0] ?? "") && /^-[a-z]*c$/.test(words[1] ?? "");
    return words.map((word, i) => {
      if (i === 0 || hasScript && i === 2) return this.ofScript(word);
      return hasScript && i === 1 ? word : this.ofWord(word);
    });
  }
}
