import { ValueError } from "../../base/values/mod.ts";

export const policies = [
  "default",
  "least-allocated",
  "most-allocated",
  "requested-to-capacity-ratio",
  "best-fit",
  "fragmentation-aware",
] as const;
export type Policy = typeof policies[number];

/** These policies choose among a node's GPUs, which only virtual time counts by device. */
export const virtualPolicies: readonly Policy[] = ["best-fit", "fragmentation-aware"];

const aliases: Readonly<Record<string, Policy>> = {
  spread: "least-allocated",
  pack: "most-allocated",
  fgd: "fragmentation-aware",
};

/** Lists the policies, each with its short name if it has one. */
export const policyChoices: string = policies.map((policy) => {
  const alias = Object.keys(aliases).find((each) => aliases[each] === policy);
  return alias === undefined ? policy : `${alias} (${policy})`;
}).join(", ");

/** Also takes Kubernetes's spelling, such as `MostAllocated`. @throws ValueError */
export function parsePolicy(text: string): Policy {
  const plain = (name: string) => name.toLowerCase().replace(/[^a-z]/g, "");
  const found = policies.find((each) => plain(each) === plain(text)) ??
    (Object.hasOwn(aliases, plain(text)) ? aliases[plain(text)] : undefined);
  if (found === undefined) throw new ValueError(`Not one of ${policyChoices}.`);
  return found;
}
