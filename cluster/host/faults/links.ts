/** The links between components, and their faults. */
import type { LinkCondition, LinkRule } from "../../../platform/faults/mod.ts";
import { components, type Instance } from "../../model/mod.ts";

export const cutLink: LinkCondition = { cut: true, delayMs: 0, jitterMs: 0, lossRate: 0 };

/** Two instances have a link when either dials the other. */
function hasLink(a: Instance, b: Instance): boolean {
  return a.name !== b.name && (components[a.kind].dials.includes(b.kind) || components[b.kind].dials.includes(a.kind));
}

/** Returns a rule for each link from one side to the other, and for the way back unless `oneWay` is set. */
export function linksBetween(
  [side, other]: readonly [readonly Instance[], readonly Instance[]],
  condition: LinkCondition,
  oneWay = false,
): LinkRule[] {
  return side.flatMap((a) =>
    other.filter((b) => hasLink(a, b)).flatMap((b) => [
      { from: a.name, to: b.name, ...condition },
      ...oneWay ? [] : [{ from: b.name, to: a.name, ...condition }],
    ])
  );
}

/** Formats a condition, such as `cut` or `+75 ms`. */
export function describeCondition({ cut, delayMs, jitterMs, lossRate }: LinkCondition): string {
  return [
    ...(cut ? ["cut"] : []),
    ...(delayMs + jitterMs > 0 ? [`+${delayMs}${jitterMs > 0 ? `..${delayMs + jitterMs}` : ""} ms`] : []),
    ...(lossRate > 0 ? [`${Math.round(lossRate * 1_000) / 10} % lost`] : []),
  ].join(", ");
}

/** Formats link faults one per line, merging the two directions of a link if they are identical. */
export function describeLinks(links: readonly LinkRule[]): string[] {
  const remaining = new Map(links.map((link) => [`${link.from}\n${link.to}`, describeCondition(link)]));
  return links.flatMap(({ from, to }) => {
    const there = `${from}\n${to}`;
    const back = `${to}\n${from}`;
    const condition = remaining.get(there);
    if (!remaining.delete(there)) return [];
    const isSymmetric = remaining.get(back) === condition && remaining.delete(back);
    return [`${from} ${isSymmetric ? "<->" : "->"} ${to} ${condition}`];
  });
}
