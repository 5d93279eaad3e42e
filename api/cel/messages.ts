/**
 * Rewrites message literals, which the parser does not support, as calls: `Object.spec{replicas: 3}` becomes
 * `__message__("Object.spec",{"replicas": 3})`. Strings and comments are left unchanged.
 */
export function rewriteMessageLiterals(text: string): string {
  return /[A-Za-z_`]\s*\{/.test(text) ? new MessageRewriter().run(text) : text;
}

export const messageFunctionName = "__message__";

const space = /\s+|\/\/[^\n]*/;
const rawString = /[bB]?[rR](?:"""[\s\S]*?"""|'''[\s\S]*?'''|"[^"]*"|'[^']*')/;
const string = /[bB]?(?:"""(?:\\[\s\S]|[^\\])*?"""|'''(?:\\[\s\S]|[^\\])*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')/;
const name = /[A-Za-z_]\w*|`[^`]*`/;
const number = /\d[\w.]*/;
/** An unclosed quote consumes the rest of the input; otherwise every later quote would rescan it. */
const unclosed = /['"][\s\S]*/;
export const token = new RegExp(
  [space, rawString, string, name, number, unclosed, /[\s\S]/].map(({ source }) => source).join("|"),
  "g",
);

class MessageRewriter {
  #out = "";
  readonly #open: ("message" | "other")[] = [];
  /** The dotted name just read, and its start offset in the output. */
  #chain: { readonly start: number; readonly name: string } | null = null;
  #afterDot = false;
  #expectsFieldName = false;

  run(text: string): string {
    for (const [piece] of text.matchAll(token)) this.#take(piece);
    return this.#out;
  }

  #take(piece: string): void {
    if (/^\s|^\/\//.test(piece)) {
      this.#out += piece;
      return;
    }
    if (/^[A-Za-z_]\w*$|^`/.test(piece)) return this.#name(piece);
    if (piece === "{" && this.#chain !== null && /^[A-Z]/.test(this.#chain.name)) {
      const { start, name } = this.#chain;
      this.#out = `${this.#out.slice(0, start)}${messageFunctionName}(${JSON.stringify(name)},{`;
      this.#open.push("message");
      this.#expectsFieldName = true;
      this.#chain = null;
      return;
    }
    this.#afterDot = piece === ".";
    if (!this.#afterDot) this.#chain = null;
    if (piece === "(" || piece === "[" || piece === "{") this.#open.push("other");
    const closed = piece === ")" || piece === "]" || piece === "}" ? this.#open.pop() : undefined;
    this.#expectsFieldName = piece === "," && this.#open.at(-1) === "message";
    this.#out += closed === "message" ? "})" : piece;
  }

  #name(piece: string): void {
    if (this.#expectsFieldName && this.#open.at(-1) === "message") {
      this.#out += JSON.stringify(piece.replaceAll("`", ""));
      this.#expectsFieldName = false;
      return;
    }
    if (this.#afterDot && this.#chain !== null) this.#chain = { ...this.#chain, name: `${this.#chain.name}.${piece}` };
    else if (this.#afterDot || piece === "in") this.#chain = null;
    else this.#chain = { start: this.#out.length, name: piece };
    this.#afterDot = false;
    this.#out += piece;
  }
}
