import { deepStrictEqual as equal, match } from "node:assert/strict";
import { nodes, pods } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { maxFollowedContainers, maxLogLength } from "../limits.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { clientLabel } from "./cluster_view.ts";
import { KeptLog, RunLogs } from "./run_logs.ts";

Deno.test("a log keeps the last lines that fit its limit, in which each line also counts 16 for its time", () => {
  const log = new KeptLog();
  const text = "x".repeat(maxLogLength / 4 - 16);
  for (let atMs = 0; atMs < 20; atMs++) {
    log.add({ atMs, text });
    const dropped = Math.max(0, atMs - 3);
    equal([log.dropped, log.lines[0]?.atMs, log.lines.at(-1)?.atMs], [dropped, dropped, atMs]);
  }
  log.add({ atMs: 20, text: "" });
  equal(log.dropped, 17);
});

Deno.test("the tail of a log is its last three lines that are not blank", () => {
  const log = new KeptLog();
  equal(log.tailText(), "");
  for (const text of ["a", "b", " ", " c ", "d", ""]) log.add({ atMs: 0, text });
  equal(log.tailText(), ": b | c | d");
});

Deno.test("a run records the logs that have lines, with times from its start", async () => {
  using cluster = await ScriptedCluster.start();
  const logs = new RunLogs(cluster.subject, cluster.view);
  logs.of("pod", "silent");
  logs.of("command", "a").add({ atMs: 30, text: "hello" });
  equal(logs.recordings(10), [{ kind: "command", source: "a", dropped: 0, lines: [{ atMs: 20, text: "hello" }] }]);
  equal(logs.caveats(), []);
});

/** Follows the pods of a cluster in which every log has one line. @returns also the paths that were requested */
function followLogs({ subject, view }: ScriptedCluster) {
  const paths: string[] = [];
  const transport = async (path: string) => (paths.push(path), new Response("2026-01-01T00:00:00Z hello\n"));
  const logs = new RunLogs(
    { ...subject, transport, dial: () => Promise.reject(new Error("Nothing is dialled.")) },
    view,
  );
  logs.followPods();
  return { logs, paths };
}

function withContainers(...ids: string[]) {
  return { status: { containerStatuses: ids.map((containerID, i) => ({ name: `c${i}`, containerID })) } };
}

Deno.test("the logs of started containers are kept, except those of simulated, system and client pods", async () => {
  using cluster = await ScriptedCluster.start();
  await cluster.put(nodes, "hollow", { metadata: { labels: { [hollowNodeLabel]: "true" } } });
  await cluster.put(pods, "single", withContainers("1"));
  const { logs } = followLogs(cluster);
  await cluster.put(pods, "pair", withContainers("2", ""));
  await cluster.put(pods, "kube-system/dns", withContainers("3"));
  await cluster.put(pods, "simulated", { spec: { nodeName: "hollow" }, ...withContainers("4") });
  await cluster.put(pods, "client", { metadata: { labels: { [clientLabel]: "true" } }, ...withContainers("5") });
  await logs.end({ readsRest: true });
  await cluster.put(pods, "late", withContainers("6"));
  equal(logs.recordings(0).map(({ source }) => source), ["pod/single", "pod/pair c0"]);
});

Deno.test("a restart has the previous log read once, and a deletion ends the reading of that pod alone", async () => {
  using cluster = await ScriptedCluster.start();
  const { logs, paths } = followLogs(cluster);
  await cluster.put(pods, "a", withContainers("1"));
  await cluster.put(pods, "b", withContainers("2"));
  const podsAmong = (paths: string[]) => paths.map((path) => path.split("/")[6]);
  await cluster.put(pods, "a", withContainers("3"));
  await cluster.put(pods, "b", { status: { phase: "Running" } });
  equal(podsAmong(paths.splice(0).filter((path) => path.endsWith("previous=true"))), ["a"]);
  await cluster.api.client.delete(pods, "a", "default");
  await cluster.time.advance(5_000);
  equal(podsAmong(paths), ["b"]);
  await logs.end({ readsRest: false });
});

Deno.test("a caveat counts the containers beyond the limit, which are not followed", async () => {
  using cluster = await ScriptedCluster.start();
  const { logs } = followLogs(cluster);
  await cluster.put(pods, "a", withContainers(...Array.from({ length: maxFollowedContainers + 2 }, (_, i) => `${i}`)));
  await logs.end({ readsRest: false });
  match(logs.caveats()[0]?.text ?? "", /^The logs of 2 containers were not kept/);
});
