import assert from "node:assert/strict";
import { ContainerFiles } from "./files.ts";
import { VolumeStorage } from "./storage.ts";

Deno.test("a file's owner is bound by its mode, even on a volume of the pod's fsGroup", () => {
  const clock = { now: () => 0 };
  const root = { inode: new VolumeStorage(clock).root, isReadOnly: false, isGroupOwned: true };
  const files = new ContainerFiles(root, new Map(), { uid: 1000, groups: [2000] }, clock);
  files.write("/a", new Uint8Array());
  files.stat("/a").mode = 0;
  assert.throws(() => files.read("/a"), /EACCES/);
});
