import { fromUtf8 } from "../../../base/bytes.ts";
import { type ImageName, repositoryLocation } from "../../../base/image_name.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { PullOptions } from "../types.ts";
import { type DockerConfig, savedCredentials } from "./credentials.ts";
import { endpointsOf } from "./hosts.ts";
import { RepositoryClient, type TokenScopeActions } from "./repository.ts";

export interface RegistrySettings {
  /** The directories searched for `REGISTRY/hosts.toml` and `REGISTRY/*.crt`. The first match wins. */
  readonly hosts: readonly string[];
  /** The user's saved logins, which are tried after the credentials passed to a pull. */
  readonly dockerConfig: DockerConfig | null;
  /** The path of the host's CA bundle (PEM), or null to use the built-in roots. */
  readonly roots: string | null;
}

type OpenDeps = Pick<Platform, "disk" | "processes" | "network" | "timers">;

/** Opens a client for each mirror and, last, for the registry itself. The caller must close them. */
export async function openRepositories(
  parts: OpenDeps,
  { hosts, dockerConfig, roots }: RegistrySettings,
  name: ImageName,
  { actions, credentials = [], onNote }: PullOptions & { readonly actions: TokenScopeActions },
): Promise<RepositoryClient[]> {
  const { disk, timers, network: { http } } = parts;
  const { registry, path } = repositoryLocation(name);
  const notes = new Set<string>();
  const note = (text: string) => void notes.add(text);
  const loadCredentials = async () => {
    const saved = dockerConfig === null ? null : await savedCredentials(parts, dockerConfig, registry, note);
    return [...credentials, ...(saved === null ? [] : [saved])];
  };
  const trustedRoots = roots === null ? "" : fromUtf8(await disk.readFile(roots));
  const ignore = (text: string) => {
    note(text);
    onNote?.(text);
  };
  const endpoints = await endpointsOf(disk, hosts, registry, { note, ignore, isPush: actions !== "pull" });
  return endpoints.map((endpoint) =>
    new RepositoryClient({ http, timers }, {
      endpoint,
      registry,
      path,
      actions,
      // A registry's credentials are never sent to its mirrors.
      credentials: endpoint.isMirror ? () => Promise.resolve([]) : loadCredentials,
      notes,
      roots: endpoint.url.startsWith("https:") ? trustedRoots : "",
    })
  );
}
