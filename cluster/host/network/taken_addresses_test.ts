import assert from "node:assert/strict";
import { CliError } from "../../system/errors.ts";
import { parseSpec } from "../../directory/spec_file.ts";
import { isFree, withFreePort } from "./taken_addresses.ts";

function specAt(port: number): string {
  const counts = { controlPlanes: 1, workers: 1, hollowNodes: 0, slice: 251 };
  return JSON.stringify({ version: 1, name: "x", clusterId: "c", runtime: "process", timers: "fast", ...counts, port });
}

Deno.test("withFreePort() saves the next free port if the API port is taken, and fails if a kubelet's port is taken", async () => {
  const home = await Deno.makeTempDir({ prefix: "sauropod-port-" });
  const before = Deno.env.get("SAUROPOD_HOME");
  Deno.env.set("SAUROPOD_HOME", home);
  using other = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port } = other.addr as Deno.NetAddr; // a TCP listener's address
  const path = `${home}/x/cluster.json`;
  await Deno.mkdir(`${home}/x`);
  await Deno.writeTextFile(path, specAt(port));
  try {
    const moved = await withFreePort(parseSpec(specAt(port), path));
    assert.ok(moved.port > port && isFree("127.0.0.1", moved.port));
    assert.deepEqual(parseSpec(await Deno.readTextFile(path), path), moved);
    assert.deepEqual(await withFreePort(moved), moved);
    using _ = Deno.listen({ hostname: "127.251.1.1", port: 10250 });
    const sentence = /^Cannot start kubelet-worker-1: another program listens at 127.251.1.1:10250$/;
    await assert.rejects(withFreePort(moved), (error) => error instanceof CliError && sentence.test(error.message));
  } finally {
    if (before === undefined) Deno.env.delete("SAUROPOD_HOME");
    else Deno.env.set("SAUROPOD_HOME", before);
    await Deno.remove(home, { recursive: true });
  }
});
