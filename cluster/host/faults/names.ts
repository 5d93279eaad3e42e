import type { LinkCondition } from "../../../platform/faults/mod.ts";
import { notReadyError, usageError } from "../../system/mod.ts";
import { components, type Instance } from "../../model/mod.ts";
import type { FaultTable, LinkFault } from "./table.ts";

/** Two instances have a link when either dials the other. */
function hasLink(a: Instance, b: Instance): boolean {
  return a.name !== b.name && (components[a.kind].dials.includes(b.kind) || components[b.kind].dials.includes(a.kind));
}

interface Side {
  readonly named: readonly Instance[];
  readonly ofKind: readonly Instance[];
}

function resolveSide(text: string, instances: readonly Instance[], leader: string | null): Side {
  const named: Instance[] = [];
  const ofKind: Instance[] = [];
  for (const word of text.split(",").map((each) => each.trim())) {
    if (word === "leader" && leader === null) throw notReadyError("No store member leads now");
    const name = word === "leader" ? leader : word;
    const one = instances.find((each) => each.name === name);
    const all = one === undefined ? instances.filter((each) => each.kind === name) : [];
    if (one === undefined && all.length === 0) {
      const kinds = [...new Set(instances.map((each) => each.kind))].join(", ");
      throw usageError(`No component or kind "${word}"`, {
        hint: `names: ${instances.map((each) => each.name).join(", ")}; kinds: ${kinds}; leader: the store's`,
      });
    }
    if (one !== undefined) named.push(one);
    ofKind.push(...all);
  }
  return { named, ofKind };
}

/** Resolves a comma-separated list of component names, kinds and `leader` (the store's leader). */
export function resolveInstances(
  text: string,
  instances: readonly Instance[],
  leader: string | null,
): readonly Instance[] {
  const { named, ofKind } = resolveSide(text, instances, leader);
  return [...new Set([...named, ...ofKind])];
}

/**
 * Resolves `['A|B']` or `['A', 'B']` into sides. A kind excludes instances that any side lists by name. A single side
 * is paired with all other components.
 * @throws CliError if a component is on two sides
 */
export function resolvePartitionSides(
  groups: readonly string[],
  instances: readonly Instance[],
  leader: string | null,
): readonly (readonly Instance[])[] {
  const resolved = groups.flatMap((each) => each.split("|")).map((each) => resolveSide(each, instances, leader));
  const named = new Set(resolved.flatMap((each) => each.named));
  const sides = resolved.map((each) => [...new Set([...each.named, ...each.ofKind.filter((it) => !named.has(it))])]);
  const [only] = sides;
  if (sides.length === 1 && only !== undefined) sides.push(instances.filter((each) => !only.includes(each)));
  const all = sides.flat().map((each) => each.name);
  const duplicate = all.find((name, i) => all.indexOf(name) !== i);
  if (duplicate !== undefined) throw usageError(`${duplicate} is on two sides`);
  return sides;
}

/**
 * Returns one rule for each direction of each link between the sides.
 * @param options.oneWay affects only traffic from an earlier side to a later one
 * @throws CliError if no link connects the sides
 */
export function linkFaultsBetween(
  sides: readonly (readonly Instance[])[],
  condition: LinkCondition,
  options: { readonly oneWay: boolean; readonly owner: string },
): LinkFault[] {
  const rules: LinkFault[] = [];
  const { owner } = options;
  sides.forEach((side, i) => {
    for (const other of sides.slice(i + 1)) {
      for (const a of side) {
        for (const b of other) {
          if (!hasLink(a, b)) continue;
          rules.push({ from: a.name, to: b.name, ...condition, owner });
          if (!options.oneWay) rules.push({ from: b.name, to: a.name, ...condition, owner });
        }
      }
    }
  });
  if (rules.length === 0) {
    const words = sides.map((side) => side.map((each) => each.name).join(",") || "nobody").join(" and ");
    throw usageError(`${words} do not talk to each other`, {
      hint:
        "links: store-store, apiserver-store, apiserver-kubelet; scheduler, controller-manager, kubelet, proxy, balancer-apiserver",
    });
  }
  return rules;
}

/** Formats a link fault, such as `store-0 -> store-1 cut`. */
export function describeLink({ from, to, cut, delayMs, jitterMs, lossRate }: LinkFault): string {
  const words = [
    ...(cut ? ["cut"] : []),
    ...(delayMs + jitterMs > 0 ? [`+${delayMs}${jitterMs > 0 ? `..${delayMs + jitterMs}` : ""} ms`] : []),
    ...(lossRate > 0 ? [`${Math.round(lossRate * 1_000) / 10} % lost`] : []),
  ];
  return `${from} -> ${to} ${words.join(", ")}`;
}

/** Formats link faults one per line, merging the two directions of a link if they are identical. */
export function describeLinks(links: readonly LinkFault[]): string[] {
  const lines: string[] = [];
  const done = new Set<LinkFault>();
  for (const link of links) {
    if (done.has(link)) continue;
    const reverseLink = links.find((each) => each.from === link.to && each.to === link.from);
    const isSymmetric = reverseLink !== undefined &&
      describeLink({ ...reverseLink, from: link.from, to: link.to }) === describeLink(link);
    if (isSymmetric) done.add(reverseLink);
    lines.push(isSymmetric ? describeLink(link).replace(" -> ", " <-> ") : describeLink(link));
  }
  return lines;
}

export function describeFaults(table: FaultTable): string[] {
  return [...describeLinks(table.links), ...table.disks.map(({ component }) => `${component} disk full`)];
}
