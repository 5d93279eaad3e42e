import { deepStrictEqual as deepEqual, match, strictEqual as equal, throws } from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import type { ResolvedImage } from "./images.ts";
import { diagnoseSingleUidFailure, identityIdMapping, podUserMapping } from "./id_ranges.ts";

Deno.test("identityIdMapping() splits a pod's UID mapping at the parent namespace's ranges, and throws below 65,536 IDs", () => {
  const map = "         0       1000          1\n         1     100000      65536\n";
  deepEqual(identityIdMapping(map), [[0, 0, 1], [1, 1, 65_535]]);
  deepEqual(identityIdMapping(`0 1000 1\n1 100000 1000\n1001 500000 70000\n`), [[0, 0, 1], [1, 1, 1000], [
    1001,
    1001,
    64_535,
  ]]);
  throws(() => identityIdMapping("0 1000 1\n"), /needs 65,536 users.*subuid/);
  throws(() => identityIdMapping("0 1000 1\n1 100000 1000\n"), /needs 65,536 users/);
});

Deno.test("podUserMapping() gives each user-namespaced pod of a rootful cluster its own range of 65,536 host UIDs", async () => {
  const disk = { readFile: () => Promise.reject(new Error("nothing is read")) };
  const firstOf = async (ip: string) => (await podUserMapping(ip, "machine", disk)).uids[0]?.[1];
  deepEqual([await firstOf("10.64.1.2"), await firstOf("10.64.1.3")], [258 * 65_536, 259 * 65_536]);
});

Deno.test("diagnoseSingleUidFailure() explains gosu, setpriv and apt failures in a rootless cluster that has only one UID", async () => {
  const world = createWorld({ seed: 1 });
  const { disk } = world.host("node").platform;
  const image = (...lower: string[]) => ({ root: { kind: "layers", lower } }) as unknown as ResolvedImage;
  const write = (path: string, text: string) => disk.writeFileAtomic(path, utf8(text));
  await world.complete((async () => {
    for (const path of ["/c", "/l/2/usr/local/bin"]) await disk.mkdir(path);
    await write("/l/2/usr/local/bin/gosu", "");
    match(
      await diagnoseSingleUidFailure(image("/l/1", "/l/2"), "/c", disk) ?? "",
      /from root by gosu.*runAsUser.*uidmap/,
    );
    equal(await diagnoseSingleUidFailure(image("/l/1"), "/c", disk), null);
    await write("/c/stderr", "setpriv: setresuid failed: Invalid argument\n");
    match(await diagnoseSingleUidFailure(image("/l/1"), "/c", disk) ?? "", /from root by setpriv/);
    await write("/c/stderr", "E: setegid 65534 failed - setegid (22: Invalid argument)\n");
    match(await diagnoseSingleUidFailure(image("/l/1"), "/c", disk) ?? "", /APT::Sandbox::User=root/);
  })());
});
