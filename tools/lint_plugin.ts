/// <reference lib="deno.unstable" />
/** This project's rules for `deno lint`; deno.json loads them. */
import { retiredNames } from "./retired_names.ts";
import { isClusterModel, isClusterOperation, isCore, isPure, isTest } from "./import_rules.ts";

/** Paths that may use the `Deno` namespace, except for the cluster's model and operations. Tests may use it too. */
const denoUsers: readonly string[] = [
  "platform/deno/",
  "cluster/",
  "cli/",
  "tools/",
  "bench/",
  "experiments/",
  "tests/",
  "examples/",
  "kubelet/images/", // programs that run in containers, not parts of the kubelet
];

const root = new URL("..", import.meta.url).pathname;

function relative(filename: string): string {
  return filename.startsWith(root) ? filename.slice(root.length) : filename.replace(/^\/+/, "");
}

function isNamed(node: Deno.lint.Node | null | undefined, name: string): boolean {
  return node?.type === "Identifier" && node.name === name;
}

/** Matches both forms of member access, such as `Math.random` and `Math["random"]`. */
function isMember(node: Deno.lint.MemberExpression, object: string, property: string): boolean {
  if (!isNamed(node.object, object)) return false;
  if (!node.computed) return isNamed(node.property, property);
  return node.property.type === "Literal" && node.property.value === property;
}

const ambientMembers: readonly (readonly [string, string])[] = [
  ["Date", "now"],
  ["Math", "random"],
  ["performance", "now"],
  ["crypto", "randomUUID"],
];

const noAmbientEffect: Deno.lint.Rule = {
  create(context) {
    const path = relative(context.filename);
    if (!isPure(path) && !isClusterModel(path) && !isClusterOperation(path)) return {};
    const report = (node: Deno.lint.Node, what: string): void =>
      context.report({ node, message: `${what} is an ambient effect`, hint: "Take time and randomness as arguments" });
    return {
      MemberExpression(node) {
        for (const [object, property] of ambientMembers) {
          if (isMember(node, object, property)) report(node, `${object}.${property}`);
        }
      },
      NewExpression(node) {
        if (isNamed(node.callee, "Date") && node.arguments.length === 0) report(node, "new Date()");
      },
      CallExpression(node) {
        if (isNamed(node.callee, "Date")) report(node, "Date()");
      },
    };
  },
};

const noAwaitInCore: Deno.lint.Rule = {
  create(context) {
    if (!isCore(relative(context.filename))) return {};
    const report = (node: Deno.lint.Node, what: string): void =>
      context.report({ node, message: `${what} in a core`, hint: "A core is synchronous; the shell awaits" });
    function checkFunction(
      node: Deno.lint.FunctionDeclaration | Deno.lint.FunctionExpression | Deno.lint.ArrowFunctionExpression,
    ): void {
      if (node.async) report(node, "An async function");
    }
    return {
      AwaitExpression: (node) => report(node, "await"),
      ForOfStatement(node) {
        if (node.await) report(node, "for await");
      },
      FunctionDeclaration: checkFunction,
      FunctionExpression: checkFunction,
      ArrowFunctionExpression: checkFunction,
    };
  },
};

const noDenoOutside: Deno.lint.Rule = {
  create(context) {
    const path = relative(context.filename);
    const mayUseDeno = denoUsers.some((prefix) => path.startsWith(prefix)) && !isClusterOperation(path) &&
      !isClusterModel(path);
    if (isTest(path) || mayUseDeno) return {};
    const report = (node: Deno.lint.Node): void =>
      context.report({
        node,
        message: "Deno. in code that must also run in the simulator",
        hint: "Ask for the effect through platform/mod.ts",
      });
    return {
      Identifier(node) {
        if (node.name === "Deno") report(node);
      },
    };
  },
};

/** A `let` at the top of a module is state that two clusters in one process would share. Entry points may have it. */
const noModuleState: Deno.lint.Rule = {
  create(context) {
    const path = relative(context.filename);
    if (isTest(path) || /^(tests|tools|bench|cluster\/entry|kubelet\/images)\//.test(path)) return {};
    return {
      "Program > VariableDeclaration[kind='let']"(node: Deno.lint.VariableDeclaration) {
        context.report({ node, message: "Mutable state at module level", hint: "Put it behind a factory" });
      },
    };
  },
};

/** In Deno 2.9.6 these named exports of `node:assert/strict` compare loosely, so that 1 equals "1". */
const looseAssertions: readonly string[] = ["equal", "notEqual", "deepEqual", "notDeepEqual"];

const noLooseAssertion: Deno.lint.Rule = {
  create: (context) => ({
    ImportDeclaration({ source, specifiers }) {
      if (!source.value.startsWith("node:assert")) return;
      for (const node of specifiers) {
        if (node.type !== "ImportSpecifier" || !looseAssertions.some((name) => isNamed(node.imported, name))) continue;
        const hint = "Import the default export, or the strict function: `strictEqual as equal`";
        context.report({ node, message: "This assertion compares loosely", hint });
      }
    },
  }),
};

const noRetiredName: Deno.lint.Rule = {
  create(context) {
    if (relative(context.filename) === "tools/retired_names.ts") return {};
    return {
      Identifier(node) {
        const replacement = retiredNames.get(node.name);
        if (replacement !== undefined) {
          context.report({ node, message: `${node.name} is retired`, hint: `Use ${replacement}` });
        }
      },
    };
  },
};

const subjectlessOpening =
  /^[\s*]*(Of|By|What|Who|Whose|Whom|Those|Which|Whatever|Whoever|Whichever|Theirs|Ours|Its|Their)\b/;

/** A comment that opens with one of these words leaves its reader to guess the subject. */
const commentNamesSubject: Deno.lint.Rule = {
  create(context) {
    if (relative(context.filename).startsWith("api/gen/")) return {};
    return {
      Program() {
        const { text } = context.sourceCode;
        let lineCommentEnd: number | null = null;
        for (const { type, value, range } of context.sourceCode.getAllComments()) {
          const isContinuation = type === "Line" && lineCommentEnd !== null &&
            /^\n *$/.test(text.slice(lineCommentEnd, range[0]));
          lineCommentEnd = type === "Line" ? range[1] : null;
          const word = isContinuation ? undefined : subjectlessOpening.exec(value)?.[1];
          if (word === undefined) continue;
          context.report({ range, message: `A comment opens with "${word}"`, hint: "Name the subject first" });
        }
      },
    };
  },
};

/** Returns the expression inside `as const`, or the expression itself. */
function withoutCast(node: Deno.lint.Expression): Deno.lint.Expression {
  return node.type === "TSAsExpression" ? node.expression : node;
}

/** `{ ...{ a, b }, c }` is `{ a, b, c }`, written so that the formatter keeps several properties on one line. */
const noLiteralSpread: Deno.lint.Rule = {
  create: (context) => ({
    "ObjectExpression > SpreadElement"(node: Deno.lint.SpreadElement) {
      if (withoutCast(node.argument).type !== "ObjectExpression") return;
      context.report({ node, message: "An object literal is spread into another", hint: "Write its properties here" });
    },
  }),
};

/** `const [a, b] = [x, y]` makes its reader pair names with values by counting, and so does such an assignment. */
const noParallelDeclaration: Deno.lint.Rule = {
  create: (context) => ({
    VariableDeclarator(node) {
      const values = node.init && withoutCast(node.init);
      if (node.id.type !== "ArrayPattern" || values?.type !== "ArrayExpression") return;
      // A list with a spread is a real list, of which the pattern takes the first items.
      if (values.elements.some((each) => each?.type === "SpreadElement")) return;
      context.report({
        node,
        message: "Several values are declared through one array",
        hint: "Declare each on its own",
      });
    },
    AssignmentExpression(node) {
      const values = withoutCast(node.right);
      if (node.left.type !== "ArrayPattern" || values.type !== "ArrayExpression") return;
      const textOf = (each: Deno.lint.Node | null) => each && context.sourceCode.getText(each);
      const targets = node.left.elements.map(textOf);
      const isSwap = values.elements.every((each) => targets.includes(textOf(each)));
      if (isSwap || values.elements.some((each) => each?.type === "SpreadElement")) return;
      context.report({
        node,
        message: "Several values are assigned through one array",
        hint: "Assign each on its own",
      });
    },
  }),
};

const plugin: Deno.lint.Plugin = {
  name: "sauropod",
  rules: {
    "comment-names-subject": commentNamesSubject,
    "no-ambient-effect": noAmbientEffect,
    "no-await-in-core": noAwaitInCore,
    "no-deno-outside": noDenoOutside,
    "no-literal-spread": noLiteralSpread,
    "no-loose-assertion": noLooseAssertion,
    "no-module-state": noModuleState,
    "no-parallel-declaration": noParallelDeclaration,
    "no-retired-name": noRetiredName,
  },
};

export default plugin;
