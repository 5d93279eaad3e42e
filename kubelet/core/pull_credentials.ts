import { fromUtf8 } from "../../base/bytes.ts";
import { fullRepository, parseImage } from "../../base/image_name.ts";
import type { Secret } from "../../api/gen/types.ts";
import { getPath, isRecord, text } from "../../api/json_value.ts";
import { tryParseJson } from "../../base/json.ts";

/** The credentials for a registry, or for a path within it. */
export interface RegistryLogin {
  /** The host pattern, with optional port and path: `quay.io/coreos` or `*.example.com`. */
  readonly place: string;
  readonly username: string;
  readonly password: string;
  readonly identityToken?: string;
}

const dockerHub = "index.docker.io";

/** Returns the credentials in a pull secret; none if it has another type or is malformed. */
export function loginsOf(secret: Readonly<Secret>): RegistryLogin[] {
  const config = (key: string) => tryParseJson(fromBase64(secret.data?.[key] ?? ""));
  if (secret.type === "kubernetes.io/dockerconfigjson") return loginsIn(getPath(config(".dockerconfigjson"), "auths"));
  return secret.type === "kubernetes.io/dockercfg" ? loginsIn(config(".dockercfg")) : [];
}

function fromBase64(text: string): string {
  try {
    return fromUtf8(Uint8Array.fromBase64(text));
  } catch {
    return "";
  }
}

function loginsIn(auths: unknown): RegistryLogin[] {
  if (!isRecord(auths)) return [];
  return Object.entries(auths).flatMap(([registry, entry]) => {
    const place = normalizeRegistry(registry);
    if (place === null || !isRecord(entry)) return [];
    const { username, password, auth, identitytoken } = entry;
    const plain = typeof auth === "string" && auth !== "" ? fromBase64(auth) : "";
    const colon = plain.indexOf(":");
    const pair = colon < 0 ? { username: text(username), password: text(password) } : {
      username: plain.slice(0, colon),
      password: plain.slice(colon + 1),
    };
    const token = text(identitytoken);
    if (pair.username === "" && pair.password === "" && token === "") return [];
    return [{ place, ...pair, ...(token === "" ? {} : { identityToken: token }) }];
  });
}

/** Normalizes a registry key by stripping the scheme and API prefix, as in `https://index.docker.io/v1/`. */
function normalizeRegistry(registry: string): string | null {
  const match = /^(?:https?:\/\/)?([^/?#\s]+)(\/[^?#\s]*)?$/.exec(registry);
  if (match === null) return null;
  const path = (match[2] ?? "").replace(/^\/v[12]\//, "/");
  return (match[1] ?? "") + (path === "/" ? "" : path);
}

/**
 * Returns the logins for the image's registry, the most specific first. Docker Hub's login applies under all of its
 * names.
 */
export function credentialsFor(image: string, logins: readonly RegistryLogin[]): RegistryLogin[] {
  const name = parseImage(image);
  if (name === null) return [];
  const repository = fullRepository(name);
  const matching = logins.filter(({ place }) => covers(place, repository));
  if (matching.length === 0 && repository.startsWith("docker.io/")) {
    return logins.filter(({ place }) => place === dockerHub);
  }
  return matching.toSorted((a, b) => a.place < b.place ? 1 : a.place > b.place ? -1 : 0);
}

/** Returns whether a registry pattern matches an image. Host labels are globbed one by one; the path is a prefix. */
function covers(place: string, image: string): boolean {
  const [pattern, path] = split(place);
  const [host, rest] = split(image);
  if (!rest.startsWith(path)) return false;
  const [patternName = "", patternPort = ""] = pattern.split(":");
  const [name = "", port = ""] = host.split(":");
  const globs = patternName.split(".");
  const labels = name.split(".");
  return patternPort === port && globs.length === labels.length &&
    globs.every((glob, i) => matches(glob, labels[i] ?? ""));
}

function split(reference: string): [host: string, path: string] {
  const slash = reference.indexOf("/");
  return slash < 0 ? [reference, ""] : [reference.slice(0, slash), reference.slice(slash)];
}

/** Matches a glob with `*` wildcards, in O(glob length × label length) for any pattern. */
function matches(glob: string, label: string): boolean {
  let at = 0;
  let i = 0;
  let star = -1;
  let from = 0;
  while (i < label.length) {
    if (glob[at] === "*") {
      star = at++;
      from = i;
    } else if (at < glob.length && glob[at] === label[i]) {
      at++;
      i++;
    } else if (star >= 0) {
      at = star + 1;
      i = ++from;
    } else return false;
  }
  while (glob[at] === "*") at++;
  return at === glob.length;
}
