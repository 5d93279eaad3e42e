import type { Descriptor, ImagePlatform } from "./documents.ts";
import { ImageError } from "./types.ts";

/** The host's platform in OCI terms, such as `linux` and `amd64`. */
export interface HostPlatform {
  readonly os: string;
  readonly architecture: string;
}

/** Selects from an index as containerd does: the first match, preferring no variant or the baseline variant. */
export function chooseManifest(
  manifests: readonly Descriptor[],
  machine: HostPlatform,
  what: string,
): Descriptor {
  const described = manifests.filter(({ platform }) => platform === null || platform.os !== "unknown");
  const compatible = described.filter(({ platform }) => platform !== null && matchesPlatform(platform, machine));
  const baseline = machine.architecture === "arm64" ? "v8" : "v1";
  const chosen = compatible.find(({ platform }) => platform?.variant === "" || platform?.variant === baseline) ??
    compatible[0] ?? (described.length === 1 && described[0]?.platform === null ? described[0] : undefined);
  if (chosen !== undefined) return chosen;
  const availablePlatforms = described.map(({ platform }) => platform === null ? "any" : platformText(platform));
  throw new ImageError(
    "noMatch",
    `no match for platform in manifest: ${what} is there for ${
      availablePlatforms.join(", ") || "no platform"
    }, not for ` +
      platformText({ ...machine, variant: "" }),
  );
}

/** Whether an image can run on the host. An image that names no platform is accepted. */
export function matchesPlatform({ os, architecture }: ImagePlatform, machine: HostPlatform): boolean {
  return (os === "" || os === machine.os) && (architecture === "" || architecture === machine.architecture);
}

/** @throws {ImageError} */
export function requirePlatformMatch(platform: ImagePlatform, machine: HostPlatform, what: string): void {
  if (matchesPlatform(platform, machine)) return;
  const theirs = platformText(platform);
  const ours = platformText({ ...machine, variant: "" });
  throw new ImageError("noMatch", `no match for platform in manifest: ${what} is for ${theirs}, not for ${ours}`);
}

function platformText({ os, architecture, variant }: ImagePlatform): string {
  return [os, architecture, variant].filter((part) => part !== "").join("/");
}
