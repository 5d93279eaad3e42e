/** Reads the ways in which people name a version of Kubernetes, and picks the version that a cluster emulates. */
import { type KubernetesVersion, kubernetesVersions, minorOf } from "../../api/versions/mod.ts";
import { normalizeToAscii, parseNameList, ValueError } from "../../base/values/mod.ts";

const [oldest] = kubernetesVersions;
const newest = kubernetesVersions.at(-1) ?? oldest;

export const versionRangeText = `${oldest} to ${newest}`;

/** It matches `1.34`, `v1.34.3`, `1.34.x`, `v1.34.1+k3s1`, k3d's channel `+v1.34` and kubeadm's `stable-1.34`. */
const versionPattern = /^(?:[a-z][a-z\d]*[-_]|\+)?v?1\.([1-9]\d{1,2})(?:\.(?:\d+|x|\*))?(?:[-+_][\w.+-]*|!)?$/i;

/** Returns the minor version, such as `1.34`, that a version or an image's tag names, or null if it names none. */
export function versionNamedBy(text: string): string | null {
  const [reference = ""] = normalizeToAscii(text).split("@");
  const tag = reference.split("/").at(-1)?.split(":").at(-1) ?? "";
  // The second half of a range such as `1.33-1.35` would otherwise pass for a suffix.
  if (/^v?1\.[\d.x]+-v?1\.\d\d(\.\w+)?$/i.test(tag)) return null;
  const minor = versionPattern.exec(tag)?.[1];
  return minor === undefined ? null : `1.${minor}`;
}

/** Parses a version or a node image into a minor version, which may be outside the supported range. */
export function parseKubernetesVersion(text: string): string {
  const version = normalizeToAscii(text).toLowerCase() === "latest" ? newest : versionNamedBy(text);
  if (version === null) throw new ValueError(`Not a Kubernetes version such as ${newest} or v${oldest}.4.`);
  return version;
}

/** Parses a list such as `1.33,1.35`. `all` stands for every supported version. */
export function parseKubernetesVersions(text: string): string[] {
  const versions = parseNameList(text).flatMap((each) =>
    each.toLowerCase() === "all" ? kubernetesVersions : parseKubernetesVersion(each)
  );
  return versions.length > 0 ? versions : [parseKubernetesVersion(text)];
}

/** Returns the supported version nearest to the given one, and reports if they differ. @throws {ValueError} */
export function nearestVersion(text: string, report: (line: string) => void): KubernetesVersion {
  const asked = parseKubernetesVersion(text);
  const version = kubernetesVersions.find((each) => minorOf(each) >= minorOf(asked)) ?? newest;
  if (version !== asked) report(`Kubernetes ${asked} is outside ${versionRangeText}: using the nearest, ${version}`);
  return version;
}
