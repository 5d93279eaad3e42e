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
const virtualPolicies: readonly Policy[] = ["best-fit", "fragmentation-aware"];

/** These policies decide when jobs start, and leave it to one of the others where. */
export const queueNames = ["fcfs", "sjf", "easy", "drf"] as const;
export type QueueName = typeof queueNames[number];

const queueAliases: Readonly<Record<string, QueueName>> = {
  fifo: "fcfs",
  firstcomefirstserved: "fcfs",
  shortestjobfirst: "sjf",
  backfill: "easy",
  easybackfill: "easy",
  easybackfilling: "easy",
  dominantresourcefairness: "drf",
};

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

/** The meaning of one word of `--policy`. */
export interface PolicyChoice {
  /** The name in JSON, CSV and JUnit files. */
  readonly name: string;
  /** The policy that chooses nodes, if the word names one. */
  readonly placement?: Policy;
  readonly queue?: QueueName;
  /** The path of a user's plug-in. */
  readonly module?: string;
}

/** Ignores case and punctuation, so that Kubernetes's spelling, such as `MostAllocated`, is found too. */
function lookUp<T extends string>(
  text: string,
  names: readonly T[],
  otherNames: Readonly<Record<string, T>>,
): T | undefined {
  const plain = (name: string) => name.toLowerCase().replace(/[^a-z]/g, "");
  return names.find((each) => plain(each) === plain(text)) ??
    (Object.hasOwn(otherNames, plain(text)) ? otherNames[plain(text)] : undefined);
}

/** Parses `pack`, `easy`, `mine.ts`, or one of the last two with a placement, as in `easy+spread`. @throws ValueError */
export function parsePolicy(text: string): PolicyChoice {
  const [, first = "", second] = /^(.*?)(?:\+([\w\s-]*))?$/s.exec(text.trim()) ?? [];
  const module = /\.m?[jt]s$/.test(first) ? first : undefined;
  const queue = module === undefined ? lookUp(first, queueNames, queueAliases) : undefined;
  const own = module !== undefined ? { name: module, module } : queue !== undefined ? { name: queue, queue } : null;
  if (own !== null && second === undefined) return own;
  const placement = lookUp(own === null ? text : second ?? "", policies, aliases);
  if (placement === undefined) {
    throw new ValueError(
      `Not one of ${policyChoices}; a queue: ${
        queueNames.join(", ")
      } or a .ts file; or a queue and a placement, as in easy+spread.`,
    );
  }
  return own === null ? { name: placement, placement } : { ...own, name: `${own.name}+${placement}`, placement };
}

/** Returns whether a word of `--policy` names a built-in policy that only a virtual run of arriving pods has. */
export function needsVirtualArrivals(text: string): boolean {
  const { queue, placement } = parsePolicy(text);
  return queue !== undefined || placement !== undefined && virtualPolicies.includes(placement);
}
