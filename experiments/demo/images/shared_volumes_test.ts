import assert from "node:assert/strict";
import type { RestClient } from "../../../client/types.ts";
import type { ContainerInstance } from "./container.ts";
import { markSharedVolumes } from "./shared_volumes.ts";

Deno.test("a container is marked if any volume that it shares with another node is only ReadWriteOnce", async () => {
  const items = Object.entries({ once: ["ReadWriteOnce"], many: ["ReadWriteOnce", "ReadWriteMany"] }).map((
    [uid, accessModes],
  ) => ({ metadata: { uid }, spec: { accessModes } }));
  // The casts are safe, because the check only lists volumes, reads the mounts and marks a container.
  const client = { list: async () => ({ items }) } as unknown as RestClient;
  for (const [other, uids, expected] of [["b", ["many"], 0], ["b", ["many", "once"], 1], ["a", ["once"], 0]] as const) {
    let marks = 0;
    const launch = { mounts: uids.map((uid) => ({ hostPath: `/volumes/${uid}` })) };
    const on = (node: string) => ({ node, launch, mark: () => marks++ }) as unknown as ContainerInstance;
    await markSharedVolumes(on("a"), [on(other)], client);
    assert.deepEqual(marks, expected, `${uids} on ${other}`);
  }
});
