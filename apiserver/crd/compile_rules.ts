import { type Compilation, compile } from "../../api/cel/compile.ts";
import type { ExpressionEngine } from "../../api/cel/expressions.ts";
import { type Node, variableNamesIn } from "../../api/cel/parse.ts";
import { optionalOf, type Type, typeAt } from "../../api/cel/types.ts";
import type { ValidationRule } from "../../api/gen/types.ts";
import { schemaType } from "./cel_types.ts";
import type { Schema } from "./schema.ts";

export interface CompiledRule {
  readonly rule: ValidationRule;
  /** The compile error, which rejects a new CRD. A rule stored by an earlier release runs regardless. */
  readonly problem: string | undefined;
  readonly messageProblem: string | undefined;
  /** Whether the rule references `oldSelf`. */
  readonly isTransition: boolean;
  readonly cost: number;
  readonly messageCost: number;
}

/** The longest string that fits in a request. */
const unboundedStringBytes = 3 * 1024 * 1024 - 2;

export class CompiledRules {
  readonly engine: ExpressionEngine;
  readonly #root: Schema;
  readonly #compiled = new Map<Schema, readonly CompiledRule[] | undefined>();

  constructor(root: Schema, { parse, patterns, features }: ExpressionEngine) {
    const nodes = new Map<string, Node>();
    this.#root = root;
    this.engine = { patterns, features, parse: (text) => nodes.get(text) ?? remember(nodes, text, parse(text)) };
  }

  /** Whether the schema gives `self` a type. */
  hasType(schema: Schema): boolean {
    return this.#typeOf(schema) !== undefined;
  }

  /** Returns the compiled rules of `schema`, which must be a node within the root schema. */
  at(schema: Schema): readonly CompiledRule[] {
    return this.#compiled.get(schema) ??
      remember(this.#compiled, schema, schema.rules.map((rule) => this.#compile(rule, this.#typeOf(schema))));
  }

  #typeOf(schema: Schema): Type | undefined {
    return schemaType(schema, "selfType", schema === this.#root || schema.embedded);
  }

  #compile(rule: ValidationRule, self: Type = { name: "dyn", params: [] }): CompiledRule {
    const environment = {
      variables: { self, oldSelf: rule.optionalOldSelf === true ? optionalOf(self) : self },
      // As in Kubernetes, the first element of any path is treated as `self`.
      sizeAt: (path: readonly string[]) => {
        const type = typeAt(self, path.slice(1));
        if (type?.name === "dyn" && !this.engine.features.has("celBoundsIntOrString")) return unboundedStringBytes;
        return type && (type.sizeMax ?? 0);
      },
    };
    const condition = compile(rule.rule, environment, this.engine);
    const problem = problemOf(condition, "bool", "compilation", "cel expression", "program");
    const { messageExpression = "" } = rule;
    const message = messageExpression === "" || problem !== undefined
      ? undefined
      : compile(messageExpression, environment, this.engine);
    const subject = "messageExpression";
    return {
      rule,
      problem,
      messageProblem: message && problemOf(message, "string", `${subject} compilation`, subject, subject),
      isTransition: condition.issues === undefined ? condition.used.has("oldSelf") : this.#namesOldSelf(rule.rule),
      cost: problem === undefined ? condition.cost : 0,
      messageCost: message?.cost ?? 0,
    };
  }

  #namesOldSelf(expression: string): boolean {
    try {
      return variableNamesIn(this.engine.parse(expression)).some((name) => name === "oldSelf");
    } catch {
      // The syntax error is already reported as the rule's `problem`.
      return false;
    }
  }
}

function remember<K, V>(memo: Map<K, V | undefined>, key: K, value: V): V {
  memo.set(key, value);
  return value;
}

/** Returns the first compile error. The last three parameters are the subjects used in the messages. */
function problemOf(
  { issues, type, constantProblem }: Compilation,
  result: string,
  compilation: string,
  expression: string,
  program: string,
): string | undefined {
  if (issues !== undefined) return `${compilation} failed: ${issues}`;
  if (type.name !== result) return `${expression} must evaluate to a ${result}`;
  return constantProblem && `${program} instantiation failed: ${constantProblem}`;
}
