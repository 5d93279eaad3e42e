import { fromUtf8 } from "../../../base/bytes.ts";
import { type ImageName, repositoryLocation } from "../../../base/image_name.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { RegistryCredentials } from "../types.ts";
import { type DockerConfig, savedCredentials } from "./credentials.ts";
import { endpointsOf } from "./hosts.ts";
import { type Actions, Repository } from "./repository.ts";

/** How this machine reaches registries. */
export interface RegistrySettings {
  /** Directories of `REGISTRY/hosts.toml` and `REGISTRY/*.crt`; the first that knows a registry counts. */
  readonly hosts: readonly string[];
  /** The user's saved logins, which are tried after the credentials that a pull brings along. */
  readonly dockerConfig: DockerConfig | null;
  /** The machine's own list of authorities, PEM; null: those that come with the program. */
  readonly roots: string | null;
}

type OpenParts = Pick<Platform, "disk" | "processes" | "network" | "timers">;

/** Wherever an image may be: mirrors, and the registry itself, the last one. Whoever opens them closes them. */
export async function openRepositories(
  parts: OpenParts,
  { hosts, dockerConfig, roots }: RegistrySettings,
  name: ImageName,
  { actions, credentials }: { readonly actions: Actions; readonly credentials: readonly RegistryCredentials[] },
): Promise<Repository[]> {
  const { disk, timers, network: { http } } = parts;
  const { registry, path } = repositoryLocation(name);
  const notes = new Set<string>();
  const note = (text: string) => void notes.add(text);
  const known = async () => {
    const saved = dockerConfig === null ? null : await savedCredentials(parts, dockerConfig, registry, note);
    return [...credentials, ...(saved === null ? [] : [saved])];
  };
  const trusted = roots === null ? "" : fromUtf8(await disk.readFile(roots));
  return (await endpointsOf(disk, hosts, registry, note)).map((endpoint) =>
    new Repository({ http, timers }, {
      endpoint,
      registry,
      path,
      actions,
      // A login to a registry is not shown to its mirrors.
      credentials: endpoint.isMirror ? () => Promise.resolve([]) : known,
      notes,
      roots: endpoint.url.startsWith("https:") ? trusted : "",
    })
  );
}
