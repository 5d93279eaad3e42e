import { kebabCase } from "../../base/values/mod.ts";
import type { Flag } from "../../cluster/model/mod.ts";
import { configurableFlags } from "../../cluster/options/mod.ts";

/** These flags are not rewritten: `kind create cluster` accepts them, or the message is about another command. */
const kept = ["name", "wait", "retain", "output"];

/** Rewrites `up` flags in a message as environment variables, because `kind create cluster` lacks those flags. */
export function flagsToEnvVariables(text: string): string {
  const flags = new Map(
    Object.entries<Flag>(configurableFlags).filter(([name]) => !kept.includes(name)).map((
      [name, flag],
    ) => [kebabCase(name), flag]),
  );
  return text.replace(/(?<![\w-])--([a-z-]+)( [a-z]+)?/g, (whole, name: string, next = "") => {
    const { variable, value, choices = [] } = flags.get(name) ?? {};
    if (variable === undefined) return whole;
    if (value === undefined) return `${variable}=true${next}`;
    return choices.includes(next.trim()) ? `${variable}=${next.trim()}` : variable + next;
  });
}
