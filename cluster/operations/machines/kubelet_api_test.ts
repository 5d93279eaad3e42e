import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { StoredImage } from "../../../containers/mod.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import type { PeerIdentity, RequestContext } from "../../../platform/mod.ts";
import { createMachineHandler } from "./kubelet_api.ts";

Deno.test("a kubelet lets only the controller manager manage volumes, and serves only locally built images to other nodes", async () => {
  const stored = [["docker.io/library/built:1"], ["docker.io/library/pulled:1", "docker.io/library/pulled@sha256:1"]];
  const removed: string[] = [];
  const handler = createMachineHandler({
    volumes: async () => ({ make: async () => "", remove: async (name) => void removed.push(name) }),
    images: {
      find: async (name) =>
        stored.map((names) => ({ names }) as unknown as StoredImage).find(({ names }) => names.includes(name)) ?? null,
      save: async () => ReadableStream.from([]),
    },
    timers: createDenoPlatform({ component: "test" }).timers,
  });
  const peers: (PeerIdentity | null)[] = [
    null,
    { commonName: "alice", organizations: [] },
    { commonName: "system:node:b", organizations: ["system:nodes"] },
    { commonName: "system:kube-controller-manager", organizations: [] },
  ];
  const statuses = (method: string, path: string) =>
    Promise.all(peers.map(async (peer) => {
      const request = new Request(`https://node/machine/${path}`, { method });
      return (await handler(request, { peer } as RequestContext)).status;
    }));
  deepEqual(await statuses("POST", "volumes?operation=remove&name=v"), [401, 403, 403, 200]);
  deepEqual(removed, ["v"]);
  deepEqual(await statuses("GET", "images?name=built:1"), [401, 403, 200, 400]);
  deepEqual(await statuses("GET", "images?name=pulled:1&archive"), [401, 403, 404, 400]);
});
