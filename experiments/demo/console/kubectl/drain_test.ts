import { deepStrictEqual as equal, match } from "node:assert/strict";
import { defaultCluster } from "../../../engine/experiment_file/read.ts";
import { virtualSubject } from "../../../engine/subjects/virtual.ts";
import { manifest, TestConsole, workload } from "../testing.ts";

Deno.test("a drain needs a flag for each kind of obstacle, and retries a refused eviction until its timeout", async () => {
  const { request } = await defaultCluster();
  await using subject = await virtualSubject({ ...request, workers: 1 }, [], 1, { isAbridged: true });
  using shell = new TestConsole(subject);
  const run = (line: string) => subject.drive(() => shell.run(`kubectl ${line}`));
  const spec = { containers: [{ name: "c", image: "a:1" }], volumes: [{ name: "v", emptyDir: {} }] };
  const budget = { minAvailable: 1, selector: { matchLabels: { app: "db" } } };
  const objects = [
    workload("DaemonSet", "agent"),
    workload("StatefulSet", "db"),
    { apiVersion: "v1", kind: "Pod", metadata: { name: "bare" }, spec },
    { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "db" }, spec: budget },
  ];
  shell.files.set("all.yaml", manifest(...objects));
  for (const line of ["apply -f all.yaml", "rollout status ds/agent", "rollout status sts/db"]) {
    equal((await run(line)).code, 0);
  }

  const neededFlags = async (flags: string) =>
    new Set((await run(`drain worker-1 ${flags}`)).text.match(/(?<=use --)[\w-]+/g));
  equal(await neededFlags(""), new Set(["ignore-daemonsets", "delete-emptydir-data"]));
  equal(await neededFlags("--ignore-daemonsets --delete-emptydir-data"), new Set(["force"]));

  const drain = "drain worker-1 --ignore-daemonsets --delete-emptydir-data --force";
  const blocked = await run(`${drain} --timeout=8s`);
  equal([blocked.code, blocked.text.match(/will retry after 5s/g)?.length], [1, 2]);
  match(blocked.text, /^Warning: .*deleting Pods that declare no controller: default\/bare/m);
  match(blocked.text, /^pod\/bare evicted$/m);
  match(
    blocked.text,
    /due to error: error when evicting pods\/"db-0" -n "default": global timeout reached: 8s, continuing/,
  );

  await run("delete pdb db");
  const { code, text } = await run(drain);
  equal([code, text.split("\n").slice(-2)], [0, ["pod/db-0 evicted", "node/worker-1 drained"]]);
  match((await run("get pods --field-selector spec.nodeName=worker-1 -o name")).text, /^pod\/agent-\w+$/);
});
