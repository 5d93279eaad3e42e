export interface ImageName {
  /** The original reference, with `:latest` appended if it has neither tag nor digest. */
  readonly reference: string;
  /** Without tag and digest: `registry.k8s.io/pause`, `nginx`. */
  readonly repository: string;
  readonly tag: string;
  /** `sha256:...` or "". */
  readonly digest: string;
}

const component = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
const label = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
const domain = `(?:(?:${label}(?:\\.${label})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?/)?`;
const pattern = new RegExp(
  `^(${domain}${component}(?:/${component})*)(?::([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(?:@([a-z0-9]+:[0-9a-fA-F]{32,}))?$`,
);

/** Longer references are rejected without running the regular expression. */
const maxReferenceLength = 512;

/** Parses an image reference using the grammar of Docker's distribution project. Returns null if it is invalid. */
export function parseImage(image: string): ImageName | null {
  if (image.length > maxReferenceLength) return null;
  const match = pattern.exec(image);
  if (match === null) return null;
  const tag = match[2] ?? "";
  const digest = match[3] ?? "";
  const bare = tag === "" && digest === "";
  return {
    reference: bare ? `${image}:latest` : image,
    repository: match[1] ?? "",
    tag: bare ? "latest" : tag,
    digest,
  };
}

export interface RepositoryLocation {
  /** The registry host, such as `docker.io` or `localhost:5000`. */
  readonly registry: string;
  /** The path within the registry, such as `library/nginx`. */
  readonly path: string;
}

/** Splits a repository name. Its first component is the registry if it looks like a host; the default is Docker Hub. */
export function repositoryLocation({ repository }: Pick<ImageName, "repository">): RepositoryLocation {
  const slash = repository.indexOf("/");
  const first = repository.slice(0, Math.max(0, slash));
  const isHost = /[.:]/.test(first) || first === "localhost" || first !== first.toLowerCase();
  const registry = isHost ? first === "index.docker.io" ? "docker.io" : first : "docker.io";
  const path = isHost ? repository.slice(slash + 1) : repository;
  return { registry, path: registry === "docker.io" && !path.includes("/") ? `library/${path}` : path };
}

/** Returns the canonical repository name, such as `docker.io/library/nginx`. */
export function fullRepository(name: Pick<ImageName, "repository">): string {
  const { registry, path } = repositoryLocation(name);
  return `${registry}/${path}`;
}

/** Returns the canonical reference, such as `docker.io/library/nginx:1.27`. The tag is omitted if there is a digest. */
export function fullName(name: ImageName): string {
  return name.digest === "" ? `${fullRepository(name)}:${name.tag}` : `${fullRepository(name)}@${name.digest}`;
}
