import { checkTypes, type Environment, type Issue } from "./check.ts";
import { constantFoldingError, literalIssues } from "./check_literals.ts";
import { estimateCost, type MaxSizeLookup } from "./cost.ts";
import type { ExpressionEngine } from "./expressions.ts";
import { CelSyntaxError } from "./syntax_error.ts";
import { dyn, type Type } from "./types.ts";
import { CelError } from "./values.ts";

/** The result of checking an expression before it runs. */
export interface Compilation {
  /** cel-go's report of syntax and type errors; undefined for a well-typed expression. */
  readonly issues?: string;
  /** The error if the expression is well-typed but has an invalid constant. */
  readonly constantProblem?: string | undefined;
  readonly type: Type;
  readonly used: ReadonlySet<string>;
  /** The estimated worst-case cost, or 0 if the environment has no `sizeAt`. */
  readonly cost: number;
}

export function compile(
  text: string,
  environment: Environment & { readonly sizeAt?: MaxSizeLookup },
  engine: ExpressionEngine,
): Compilation {
  const failed = (issues: string): Compilation => ({ issues, type: dyn, used: new Set(), cost: 0 });
  try {
    const node = engine.parse(text);
    const checked = checkTypes(node, environment, engine.features);
    const issues = checked.issues.length > 0 ? checked.issues : literalIssues(node, checked, engine);
    if (issues.length > 0) return failed(report(issues, text));
    return {
      constantProblem: constantFoldingError(checked, engine),
      type: checked.typeOf(node),
      used: checked.used,
      cost: environment.sizeAt === undefined ? 0 : estimateCost(node, checked, environment.sizeAt),
    };
  } catch (error) {
    if (error instanceof CelSyntaxError) return failed(report([error.issue], text));
    if (error instanceof CelError) return failed(error.message);
    // The parser bounds nesting, but not a chain of thousands of operators.
    if (error instanceof RangeError) return failed("ERROR: <input>:1:1: Syntax error: the expression is too deep");
    throw error;
  }
}

const issuesShownMax = 100;
const lineShownMax = 16_384;

function report(issues: readonly Issue[], text: string): string {
  const reportedIssues = issues.slice(0, issuesShownMax).sort((a, b) => a.at - b.at);
  return reportedIssues.map(({ at, message }) => {
    const lines = text.slice(0, at).split("\n");
    const before = [...lines.at(-1) ?? ""];
    const head = `ERROR: <input>:${lines.length}:${text === "" ? 0 : before.length + 1}: ${message}`;
    const line = text.split("\n")[lines.length - 1] ?? "";
    if (text === "" || line.length > lineShownMax) return head;
    const dots = before.map((char) => char > "\x7f" ? "．" : ".").join("");
    return `${head}\n | ${line.replaceAll("\t", " ")}\n | ${dots}${text.charAt(at) > "\x7f" ? "＾" : "^"}`;
  }).join("\n");
}
