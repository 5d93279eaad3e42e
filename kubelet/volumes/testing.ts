import type { RestClient } from "../../client/mod.ts";
import { type GroupResource, notFound } from "../../api/status.ts";
import type { Disk } from "../../platform/mod.ts";
import type { HostMounts } from "../runtime/host_types.ts";

/** Returns a read-only fake client backed by `objects`, which is keyed by `RESOURCE/NAME` and may be mutated. */
export function readingClient(objects: Record<string, unknown>, token: () => string = () => "token"): RestClient {
  const client: Pick<RestClient, "get" | "createSubresource"> = {
    get: async <T>(info: GroupResource, name: string) => {
      const found = objects[`${info.resource}/${name}`];
      if (found === undefined) throw notFound(info, name);
      return found as T;
    },
    createSubresource: async <T>() => ({ status: { token: token() } }) as T,
  };
  return client as RestClient;
}

/** Returns fake host mounts that only record what was mounted. */
export function fakeMounts(disk: Disk): HostMounts & { readonly mounted: Map<string, number | undefined> } {
  const mounted = new Map<string, number | undefined>();
  return {
    mounted,
    async mountMemory(directory, { sizeBytes, mode }) {
      await disk.setMode(directory, mode);
      mounted.set(directory, sizeBytes);
    },
    share: async () => {},
    below: async (directory) =>
      [...mounted.keys()].filter((path) => path === directory || path.startsWith(`${directory}/`))
        .sort((a, b) => b.length - a.length),
    async unmount(path) {
      if (!mounted.has(path)) return;
      for (const name of await disk.list(path)) await disk.remove(`${path}/${name}`, { recursive: true });
      mounted.delete(path);
    },
  };
}
