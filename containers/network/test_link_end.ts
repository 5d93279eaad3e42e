/**
 * One side of `cluster_link_test.ts`, run in its own network namespace. Each side sends random bytes and echoes the
 * other's. Arguments: the test directory, then the second octet of this side's range and of the peer's.
 */
import assert from "node:assert/strict";
import { equalBytes } from "../../base/bytes.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { createLauncher } from "../launch/launcher.ts";
import { createClusterLink } from "./cluster_link.ts";

const [directory, own, other] = Deno.args;
const platform = createDenoPlatform({ component: "test" });
const launcher = createLauncher(platform, { directory: `${directory}/${own}/launcher`, processor: Deno.build.arch });
const link = createClusterLink(`10.${own}.1.1`, `10.${other}.0.0/16`);
await launcher.changeNetwork([...link.setUp, ...link.setUp]);
using listener = Deno.listen({ hostname: `10.${own}.1.1`, port: 80 });
const { ended } = await launcher.startFrameRelay({
  directory: `${directory}/${own}`,
  linkIndex: link.relayIndex,
  socket: "frames.sock",
  peerSocket: `../${other}/frames.sock`,
  marks: {},
});
const mark = async (step: string) => {
  await Deno.writeTextFile(`${directory}/${own}/${step}`, "");
  await until(() => platform.disk.stat(`${directory}/${other}/${step}`));
};
try {
  await mark("relaying");
  const echoed = listener.accept().then(async (connection) => {
    await connection.readable.pipeTo(connection.writable);
  });
  const connection = await Deno.connect({ hostname: `10.${other}.1.1`, port: 80 });
  const sent = Uint8Array.from({ length: 2_000_000 }, () => Math.random() * 256);
  const received = new Response(connection.readable).bytes();
  for (let at = 0; at < sent.length;) at += await connection.write(sent.subarray(at));
  await connection.closeWrite();
  assert.ok(equalBytes(await received, sent));
  await echoed;
  await mark("done");
} finally {
  await launcher.changeNetwork(link.tearDown);
  await ended;
}
