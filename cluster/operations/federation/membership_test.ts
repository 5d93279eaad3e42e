import assert from "node:assert/strict";
import { cliPlatform } from "../../host/access/tool_platform.ts";
import { parseSpec } from "../../directory/spec_file.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { unregisterMember } from "./departure.ts";
import { registerMember } from "./membership.ts";

Deno.test("federation join and leave fail if the federation was replaced by an ordinary cluster while they awaited the lock", async () => {
  using _home = new ScratchHome({ "hub/cluster.json": specText("hub") });
  const former = parseSpec(specText("hub", { federation: { role: "hub", members: ["member1"] } }), "");
  const request = { name: "edge", access: { endpoints: [] } };
  await assert.rejects(unregisterMember(former, "member1", 1_000, cliPlatform()), /No federation named "hub"/);
  await assert.rejects(registerMember(former, request, 1_000, cliPlatform()), /No federation named "hub"/);
});
