import assert from "node:assert/strict";
import type { ClusterSpec } from "../../model/spec.ts";
import { parseSpec } from "../../directory/spec_file.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { cliPlatform } from "../../host/access/mod.ts";
import { adaptSpecForRestore } from "./adapt.ts";

Deno.test("restoring a backup keeps the API's virtual IP, but drops it when the restored cluster is rootless", async () => {
  using _home = new ScratchHome({});
  using stack = new DisposableStack();
  const listen = "192.0.2.1";
  const virtualIp = "192.0.2.100";
  const link = { name: "eth0", address: listen, cidr: `${listen}/24`, mac: "02:00:00:00:00:01" };
  stack.adopt(Deno.networkInterfaces, (real) => void Object.assign(Deno, { networkInterfaces: real }));
  Object.assign(Deno, { networkInterfaces: () => [link] });
  for (const [isolation, expected] of [[{}, virtualIp], [{ enclosed: true }, undefined]] as const) {
    const saved = parseSpec(specText("a", { listen, virtualIp, ...isolation }), "");
    // In place, nothing is asked of the network.
    const restored = await adaptSpecForRestore(
      saved,
      { name: "a", present: saved, listen: undefined, report() {} },
      cliPlatform(),
    );
    assert.equal(restored.virtualIp, expected);
  }
});

Deno.test("a restore keeps the current backup schedule, and raises a restored retention so no backup is pruned", async () => {
  const files = [1, 2, 3].map((day) => [`.backups/a/c-2026-01-0${day}T00.00.00Z.backup`, ""]);
  using _home = new ScratchHome(Object.fromEntries(files));
  const withKeep = (keep?: number) =>
    parseSpec(specText("a", { slice: 199, ...keep && { backupSchedule: { everyMs: 60_000, keep } } }), "");
  const keepAfter = async (saved: ClusterSpec, present: ClusterSpec | null) =>
    (await adaptSpecForRestore(saved, { name: "a", present, listen: undefined, report() {} }, cliPlatform()))
      .backupSchedule
      ?.keep;
  assert.equal(await keepAfter(withKeep(), withKeep(5)), 5);
  assert.equal(await keepAfter(withKeep(1), withKeep(5)), 5);
  assert.equal(await keepAfter(withKeep(1), withKeep()), undefined);
  assert.equal(await keepAfter(withKeep(1), null), 3);
});

Deno.test("restoring a backup keeps a cluster's federation membership only if the federation still lists that cluster", async () => {
  const federation = { role: "member", hub: "hub", name: "member2" } as const;
  const saved = parseSpec(specText("member2", { slice: 199, federation }), "");
  for (const members of [null, ["member1"], ["member1", "member2"]]) {
    const hub = members && { "hub/cluster.json": specText("hub", { federation: { role: "hub", members } }) };
    using _home = new ScratchHome(hub ?? {});
    const restored = await adaptSpecForRestore(
      saved,
      { name: "member2", present: null, listen: undefined, report() {} },
      cliPlatform(),
    );
    assert.deepEqual(restored.federation, members?.length === 2 ? federation : undefined);
  }
});
