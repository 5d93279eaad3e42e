import assert from "node:assert/strict";
import { writeSpec } from "../../directory/mod.ts";
import { defaultWaitMs } from "../../system/mod.ts";
import { stubProperties } from "../../testing.ts";
import { operationTest } from "../testing.ts";
import { changeAddresses } from "./addresses.ts";

operationTest("a machine cannot move to an address that it lacks, or to the virtual IP", {
  listen: "192.0.2.1",
  virtualIp: "192.0.2.100",
}, async ({ directory, spec, platform }) => {
  await writeSpec(directory, spec, platform.disk);
  for (
    const [present, hint] of [[["127.0.0.1"], /connect it/], [["192.0.2.2", "192.0.2.100"], /too: 192.0.2.2$/]] as const
  ) {
    using _host = stubProperties(Deno, {
      networkInterfaces: () => present.map((address) => ({ name: "eth0", family: "IPv4", address })),
    });
    await assert.rejects(
      changeAddresses("a", [[null, "192.0.2.100"]], { waitMs: defaultWaitMs, onProgress() {} }, platform),
      { code: 2, hint },
    );
  }
});
