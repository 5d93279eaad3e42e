import { token } from "./messages.ts";
import { CelError } from "./values.ts";

export class CelSyntaxError extends CelError {
  /** `at` is an offset in the expression. */
  readonly issue: { readonly at: number; readonly message: string };

  constructor(at: number, problem: string, cause: unknown) {
    super(`ERROR: <input>:1:${at + 1}: Syntax error: ${problem}`, { cause });
    this.issue = { at, message: `Syntax error: ${problem}` };
  }
}

const operands =
  "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";

/** Converts a parser error. The two most common errors, extra input and a missing operand, use cel-go's wording. */
export function syntaxErrorOf(error: unknown, text: string): CelSyntaxError {
  const { code, range, message = String(error) }: { code?: string; range?: { start: number }; message?: string } =
    error instanceof Error ? error : {};
  const at = Math.min(range?.start ?? 0, text.length);
  const [found = "<EOF>", next] = text.slice(at).matchAll(token).map(([piece]) => piece)
    .filter((piece) => piece.trim() !== "").take(2);
  const unexpected = (isExtra: boolean, wanted: string) =>
    new CelSyntaxError(at, `${isExtra ? "extraneous" : "mismatched"} input '${found}' expecting ${wanted}`, error);
  if (code === "unexpected_character" && /^[\w)\]}]/.test(found)) return unexpected(next === undefined, "<EOF>");
  if (code === "unexpected_token" && /^(<EOF>|[*/%+,:)\]])$/.test(found)) {
    return unexpected(/^[\w[{('"!-]/.test(next ?? ""), operands);
  }
  return new CelSyntaxError(at, message.split("\n")[0] ?? "", error);
}
