import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { nodes, pods } from "../../../api/resources.ts";
import { zoneLabel } from "../../../tests/kit/objects.ts";
import type { Action, UserCommand } from "../experiment_file/types.ts";
import { RunLogs } from "../observers/run_logs.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { FoundTargets } from "./found_targets.ts";
import { UserCommands } from "./user_commands.ts";

const inPod: UserCommand = {
  kind: "exec",
  object: { resource: "pods", namespace: "data", name: "a" },
  container: undefined,
  command: [],
  timeoutMs: 0,
};

/** The command of `found/x` prints the outputs in turn. */
function targetsOf({ subject, view }: ScriptedCluster, command: UserCommand, ...outputs: string[]): FoundTargets {
  const context = { subject, view, logs: new RunLogs(subject, view), signal: new AbortController().signal };
  const commands = new UserCommands(context);
  commands.run = async () => [outputs.shift() ?? ""];
  return new FoundTargets(new Map([["x", command]]), commands, context);
}

Deno.test("a command may print a node, or a pod's name, address or DNS name", async () => {
  using cluster = await ScriptedCluster.start();
  await cluster.put(nodes, "n1", { metadata: { labels: { [zoneLabel]: "z" } } });
  await cluster.putServer("data/db", "10.0.0.1");
  for (const key of ["other/db", "other/only", "other/twice", "third/twice"]) await cluster.put(pods, key, {});
  await cluster.put(pods, "third/only", { status: { phase: "Failed" } });
  const cases = {
    "node/n1": "node/n1",
    '"10.0.0.1:5432" primary': "pod/data/db",
    "pod/db": "pod/data/db",
    "db.service.other.svc": "pod/other/db",
    "third/twice": "pod/third/twice",
    only: "pod/other/only",
  };
  for (const [output, target] of Object.entries(cases)) {
    equal(await targetsOf(cluster, inPod, output).inWords("found/x"), target);
  }
  equal(await targetsOf(cluster, inPod, "n1").inWords("node-of/found/x,zone-of/found/x"), "node/n1,zone=z");
  await rejects(targetsOf(cluster, inPod, "twice").inWords("found/x"), /printed "twice", which is no pod or node/);
  const late = targetsOf(cluster, { ...inPod, timeoutMs: 2_000 }, "", "", "", "n1").inWords("found/x");
  equal(await cluster.outcomeOf(late, 5_000), '2000 ms: found/x: its command printed "", which is no pod or node');
});

Deno.test("a step that undoes a fault or a drain means what that meant, and any other asks again", async () => {
  using cluster = await ScriptedCluster.start();
  const names = ["n1", "n2", "n3", "n4"];
  for (const name of names) await cluster.put(nodes, name, {});
  const targets = targetsOf(cluster, inPod, ...names);
  const target = "found/x";
  const actions: Action[] = [
    { kind: "fault", request: { verb: "kill", targets: [target], options: {} } },
    { kind: "taint", target, taint: { key: "a", effect: "NoSchedule" } },
    { kind: "heal", target },
    { kind: "drain", target, timeoutMs: 0 },
    { kind: "uncordon", target },
    { kind: "restart", object: inPod.object },
  ];
  const found = [];
  for (const action of actions) {
    found.push(JSON.stringify(await targets.inStep({ ...action, line: 1, text: "" })).match(/n\d/)?.[0]);
  }
  equal(found, ["n1", "n2", "n1", "n3", "n3", undefined]);
  await rejects(
    targets.inStep({ kind: "delete", object: { ...inPod.object, name: target }, line: 1, text: "" }),
    /is a node/,
  );
});
