import type { ImageName } from "../../base/image_name.ts";

export { type ImageName, parseImage } from "../../base/image_name.ts";

export type PullPolicy = "Always" | "IfNotPresent" | "Never";

/** Returns the pull policy. As in the API, it defaults to Always for `:latest` and to IfNotPresent otherwise. */
export function pullPolicyOf(image: ImageName, policy: string | undefined): PullPolicy {
  if (policy === "Always" || policy === "IfNotPresent" || policy === "Never") return policy;
  return image.tag === "latest" && image.digest === "" ? "Always" : "IfNotPresent";
}

export function shouldPull(policy: PullPolicy, present: boolean): boolean {
  return policy === "Always" || (policy === "IfNotPresent" && !present);
}
