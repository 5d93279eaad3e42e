import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { podOf } from "../testing.ts";
import { applyPodFsGroup, unmappedIdHint } from "./ownership.ts";

Deno.test("OnRootMismatch skips a volume only if its root has both the group and the mode", async () => {
  const world = createWorld({ seed: 1 });
  const { disk } = world.host("node").platform;
  async function modeAfter(fsGroupChangePolicy: string, gid: number, rootMode: number) {
    await disk.mkdir("/v/inner");
    await disk.setMode("/v/inner", 0o700);
    await disk.setOwner("/v", { gid });
    await disk.setMode("/v", rootMode);
    await applyPodFsGroup(disk, "/v", podOf("p", { securityContext: { fsGroup: 7, fsGroupChangePolicy } }));
    return (await disk.inspect("/v/inner"))?.mode;
  }
  const cases = [
    { policy: "OnRootMismatch", gid: 7, mode: 0o2770, expected: 0o700 },
    { policy: "OnRootMismatch", gid: 8, mode: 0o2770, expected: 0o2770 },
    { policy: "OnRootMismatch", gid: 7, mode: 0o770, expected: 0o2770 },
    { policy: "Always", gid: 7, mode: 0o2770, expected: 0o2770 },
  ];
  for (const { policy, gid, mode, expected } of cases) {
    assert.equal(await world.complete(modeAfter(policy, gid, mode), 60_000), expected);
  }
});

Deno.test("a chown to an unmapped ID is explained with the IDs that the cluster has", async () => {
  const disk = Object.assign(createWorld({ seed: 1 }).host("node").platform.disk, {
    readFile: async () => utf8("0 1000 1\n 1 100000 500\n"),
  });
  assert.match(await unmappedIdHint(disk, "set the owner of /v: EINVAL"), /user ids 0 to 500 and/);
  assert.equal(await unmappedIdHint(disk, "set the owner of /v: EIO"), "");
});
