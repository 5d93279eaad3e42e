import type { Node, Pod } from "../../api/gen/types.ts";

export function isReady({ status }: Readonly<Node | Pod>): boolean {
  return status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") ?? false;
}
