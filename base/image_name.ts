/** An image reference, taken apart. */
export interface ImageName {
  /** As given, with `:latest` when it names neither tag nor digest. */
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

/** Longer references are refused before the pattern sees them. */
const maxReferenceLength = 512;

/** Null when it is not a reference (distribution's grammar). */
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

/** Where a repository is. */
export interface RepositoryLocation {
  /** `docker.io`, `localhost:5000` */
  readonly registry: string;
  /** In that registry: `library/nginx`. */
  readonly path: string;
}

/** The part before the first slash is a registry if it looks like a host; any other name is Docker Hub's. */
export function repositoryLocation({ repository }: Pick<ImageName, "repository">): RepositoryLocation {
  const slash = repository.indexOf("/");
  const first = repository.slice(0, Math.max(0, slash));
  const isHost = /[.:]/.test(first) || first === "localhost" || first !== first.toLowerCase();
  const registry = isHost ? first === "index.docker.io" ? "docker.io" : first : "docker.io";
  const path = isHost ? repository.slice(slash + 1) : repository;
  return { registry, path: registry === "docker.io" && !path.includes("/") ? `library/${path}` : path };
}

/** The one way to write a repository: `docker.io/library/nginx`. */
export function fullRepository(name: Pick<ImageName, "repository">): string {
  const { registry, path } = repositoryLocation(name);
  return `${registry}/${path}`;
}

/** The one way to write a reference: `docker.io/library/nginx:1.27`. With a digest, which decides alone, the tag goes. */
export function fullName(name: ImageName): string {
  return name.digest === "" ? `${fullRepository(name)}:${name.tag}` : `${fullRepository(name)}@${name.digest}`;
}
