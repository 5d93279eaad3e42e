/// <reference lib="deno.unstable" />
/** Finds the operators that can be changed. It is a lint plug-in, because that is the only interface to Deno's parser. */

export interface Site {
  /** The offset of `original` in the file, in UTF-16 code units like the ranges. */
  readonly offset: number;
  readonly original: string;
  readonly replacement: string;
  readonly expression: Deno.lint.Range;
  /** The top-level statement or the class member that contains the expression. */
  readonly declaration: Deno.lint.Range;
}

const pairs = [["===", "!=="], ["<", "<="], [">", ">="], ["&&", "||"], ["+", "-"], ["some", "every"], ["min", "max"]];

function counterpartOf(word: string): string | undefined {
  return pairs.find((pair) => pair.includes(word))?.find((each) => each !== word);
}

/** Matches what may stand between a left operand and its operator. */
const beforeOperator = /^(?:[\s)]|\/\/.*|\/\*[^]*?\*\/)*/;

function create(context: Deno.lint.RuleContext): Deno.lint.LintVisitor {
  function report(node: Deno.lint.Node, offset: number, original: string, replacement: string | undefined): void {
    if (replacement === undefined) return;
    const ancestors = context.sourceCode.getAncestors(node);
    // The first ancestor is the program.
    const parentIndex = Math.max(0, ancestors.findIndex(({ type }) => type === "ClassBody"));
    const declaration = (ancestors[parentIndex + 1] ?? node).range;
    // A probe's parentheses around only a part of an optional chain would end its short circuit.
    const chain = ancestors.find(({ type, range }) => type === "ChainExpression" && range[0] === node.range[0]);
    const site: Site = { offset, original, replacement, expression: (chain ?? node).range, declaration };
    context.report({ node, message: JSON.stringify(site) });
  }
  function reportInfix(node: Deno.lint.BinaryExpression | Deno.lint.LogicalExpression): void {
    const [, leftEnd] = node.left.range;
    const gap = beforeOperator.exec(context.sourceCode.text.slice(leftEnd, node.right.range[0]))?.[0] ?? "";
    report(node, leftEnd + gap.length, node.operator, counterpartOf(node.operator));
  }
  return {
    BinaryExpression: reportInfix,
    LogicalExpression: reportInfix,
    UnaryExpression(node) {
      if (node.operator === "!") report(node, node.range[0], "!", "");
    },
    CallExpression(node) {
      const callee = node.callee.type === "ChainExpression" ? node.callee.expression : node.callee;
      if (callee.type !== "MemberExpression" || callee.computed) return;
      const { property } = callee;
      if (property.type === "Identifier") report(node, property.range[0], property.name, counterpartOf(property.name));
    },
  };
}

export default { name: "mutation", rules: { operators: { create } } } satisfies Deno.lint.Plugin;
