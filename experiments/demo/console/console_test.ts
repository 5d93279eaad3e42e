import { deepStrictEqual as equal, doesNotMatch, match, ok } from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import { deployments } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import { abortAfter } from "../../../platform/async/mod.ts";
import { experimentFormat } from "../../engine/experiment_file/fields.ts";
import { readExperiment } from "../../engine/experiment_file/read.ts";
import type { Variant } from "../../engine/experiment_file/types.ts";
import { Timeline } from "../../engine/observers/timeline.ts";
import { StepRunner } from "../../engine/steps/steps.ts";
import { virtualSubject } from "../../engine/subjects/virtual.ts";
import { readObjects } from "../../input/mod.ts";
import { commandOf } from "../commands.ts";
import { maxOutputLines, requestTimeoutMs } from "./limits.ts";
import { manifest, TestConsole, workload } from "./testing.ts";

async function variantOf(steps: readonly object[]): Promise<Variant> {
  const cluster = { controlPlanes: 1, workers: 3, zones: 3, timers: "upstream" };
  const { variants } = await readExperiment(JSON.stringify({ ...experimentFormat, cluster, steps }), "e.json");
  return must(variants[0], "a variant");
}

function consoleTest(name: string, story: (shell: TestConsole) => Promise<void>, { isAbridged = true } = {}): void {
  Deno.test(name, async () => {
    const { request } = must((await variantOf([{ sleep: "1s" }])).cluster ?? undefined, "a cluster");
    await using subject = await virtualSubject(request, [], 1, { isAbridged });
    using shell = new TestConsole(subject);
    await subject.drive(() => story(shell));
  });
}

const web = workload("Deployment", "web", { replicas: 3 });
const service = { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec: { ports: [{ port: 80 }] } };

async function start(shell: TestConsole, ...others: readonly object[]): Promise<void> {
  shell.files.set("app.yaml", manifest(web, ...others));
  await shell.ok("kubectl apply -f app.yaml");
  await shell.ok("kubectl rollout status deploy/web");
}

consoleTest("get prints the server's tables, and objects as names, JSON and YAML", async (shell) => {
  await start(shell, service);
  match(await shell.ok("kubectl get deploy"), /^NAME {3}READY {3}UP-TO-DATE {3}AVAILABLE {3}AGE\nweb {4}3\/3 {5}3 /);
  match(await shell.ok("kubectl get po,svc -l app=web -owide"), /^NAME .* NODE .*(\npod\/web-.* worker-\d.*){3}$/);
  match(await shell.ok("kubectl get all -A --show-labels"), /\n\nNAMESPACE .*LABELS\ndefault +deployment.apps\/web /);
  equal(await shell.ok("kubectl -n kube-public get pods"), "No resources found in kube-public namespace.");
  equal(await shell.ok("kubectl get Deployment/web services/web -o name"), "deployment.apps/web\nservice/web");
  equal(JSON.parse(await shell.ok("kubectl get deployments.apps -o json")).items[0].kind, "Deployment");
  const yaml = await shell.ok("kubectl get svc web -o yaml");
  match(yaml, /^apiVersion: v1\nkind: Service\n.*\n {2}ports:\n {2}- port: 80\n/s);
  doesNotMatch(yaml, /managedFields/);
  equal(await shell.run("kubectl get deploy web gone -o name"), {
    code: 1,
    text: 'deployment.apps/web\nError from server (NotFound): deployments.apps "gone" not found',
  });
});

consoleTest("apply removes what a file no longer has, also from an object that a step applied", async (shell) => {
  const { subject, view, files } = shell;
  const { containers } = await variantOf([{ sleep: "1s" }]);
  const first = manifest(workload("Deployment", "web", { replicas: 3 }, { nodeSelector: { disk: "ssd" } }));
  const timeline = new Timeline(view, timersOf("upstream"), subject.platform.clock, { systemObjects: "none" });
  const runner = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });
  await runner.apply((await readObjects([{ name: "app.yaml", text: first }])).objects);
  await subject.platform.timers.sleep(1_000);
  files.set("app.yaml", first);
  equal(await shell.ok("kubectl apply -f app.yaml"), "deployment.apps/web unchanged");
  files.set("app.yaml", manifest(workload("Deployment", "web", { replicas: 3, strategy: { type: "Recreate" } })));
  files.set("svc.yaml", manifest(service));
  equal(await shell.ok("kubectl apply -f app.yaml -f svc.yaml"), "deployment.apps/web configured\nservice/web created");
  const template = getPath(await subject.client.get(deployments, "web", "default"), "spec", "template");
  equal(getPath(template, "spec", "nodeSelector"), undefined);
  equal(getPath(template, "metadata", "annotations", "sauropod.dev/start-time"), "1000ms");
  await shell.ok(
    "sleep 5; kubectl rollout undo deploy/web; kubectl set env deploy/web KEPT=yes; kubectl apply -f app.yaml",
  );
  const reapplied = await shell.ok("kubectl get deploy/web -o yaml");
  match(reapplied, /KEPT/);
  doesNotMatch(reapplied, /nodeSelector/);
  await shell.ok("kubectl set image deploy/web server=a:2; sleep 60");
  equal(
    await shell.ok("kubectl get deploy/web -o yaml | sed s/a:2/a:3/ | kubectl apply -f -"),
    "deployment.apps/web configured",
  );
  equal(await shell.run("kubectl delete -f svc.yaml -f typo.yaml"), {
    code: 1,
    text: 'error: the path "typo.yaml" does not exist\nThe files here are app.yaml, svc.yaml.',
  });
  equal(await shell.ok("kubectl delete -f svc.yaml"), 'service "web" deleted');
});

consoleTest(
  "apply removes a field that a rollback has brought back, and keeps the mark of a restart",
  async (shell) => {
    async function applyWith(podSpec: object, spec: object = {}): Promise<string> {
      shell.files.set("app.yaml", manifest(workload("Deployment", "web", spec, podSpec)));
      await shell.ok("kubectl apply -f app.yaml");
      await shell.ok("kubectl rollout status deploy/web");
      return await shell.ok("kubectl get deploy/web -o yaml");
    }
    await applyWith({ hostname: "first" });
    await applyWith({ hostname: "second" });
    await shell.ok("kubectl rollout undo deploy/web");
    await shell.ok("kubectl rollout restart deploy/web");
    const edited = await applyWith({}, { strategy: { type: "Recreate" } });
    doesNotMatch(edited, /hostname|rollingUpdate/);
    match(edited, /restartedAt/);
    match(await applyWith({}), /type: RollingUpdate/);
  },
);

consoleTest("a rollout can be started, followed, listed and undone", async (shell) => {
  await start(shell);
  equal(await shell.ok("kubectl set image deploy/web '*=a:2'"), "deployment.apps/web image updated");
  match(await shell.ok("kubectl rollout status deploy/web"), /out of 3 new replicas.*successfully rolled out$/s);
  equal(await shell.ok("kubectl rollout undo deploy/web"), "deployment.apps/web rolled back");
  await shell.ok("kubectl rollout status deploy/web");
  match(await shell.ok("kubectl get deploy -o wide"), / a:1 /);
  match(await shell.ok("kubectl rollout history deploy/web"), /\n2 +<none>\n3 +<none>\n$/);
  await shell.ok("kubectl delete pods -l app=web --wait=false");
  equal(await shell.run("kubectl rollout status deploy/web --timeout 5"), {
    code: 1,
    text: `error: invalid argument "5" for "--timeout" flag: time: missing unit in duration "5"
See 'kubectl rollout status --help' for usage.`,
  });
});

consoleTest("drain refuses as kubectl does, and retries until a budget allows the eviction", async (shell) => {
  const scratch = {
    nodeName: "worker-1",
    containers: [{ name: "c", image: "a" }],
    volumes: [{ name: "v", emptyDir: {} }],
  };
  await start(
    shell,
    workload("DaemonSet", "agent"),
    { apiVersion: "v1", kind: "Pod", metadata: { name: "bare" }, spec: scratch },
    {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name: "web" },
      spec: { minAvailable: 3, selector: { matchLabels: { app: "web" } } },
    },
  );
  const refused = await shell.run("kubectl drain worker-1");
  equal(refused.code, 1);
  match(
    refused.text,
    /\ncannot delete DaemonSet-managed Pods .*\ncannot delete Pods with local storage .*: default\/bare$/,
  );
  const drain = "kubectl drain worker-1 --ignore-daemonsets --delete-emptydir-data";
  match((await shell.run(drain)).text, /declare no controller \(use --force to override\): default\/bare$/);
  const draining = shell.ok(`${drain} --force`);
  await shell.subject.platform.timers.sleep(7_000);
  await shell.ok("kubectl scale deploy web --replicas=4");
  const text = await draining;
  equal(text.match(/will retry after 5s\): Cannot evict pod/g)?.length, 2);
  match(text, /pod\/bare evicted.*pod\/web-\S+ evicted\nnode\/worker-1 drained$/s);
  match(await shell.ok("kubectl get pods -o name --field-selector spec.nodeName=worker-1"), /^pod\/agent-\w+$/);
});

consoleTest("the command that is shown for a step has the step's effect", async (shell) => {
  await start(shell);
  const { steps } = await variantOf([
    { scale: "deployment/web", replicas: 2 },
    { restart: "deployment/web" },
    { rollback: "deployment/web" },
    { drain: "zone=zone-b" },
    { uncordon: "node/worker-1,node/worker-2" },
    { taint: "worker-3", with: "repair=yes:NoSchedule" },
    { kill: "zone=zone-c", for: "20s" },
    { heal: "zone=zone-c" },
    { partition: "worker-1|worker-2", oneWay: true },
    { delay: "worker-2", by: "75ms" },
    { drop: "worker-3", share: "50%" },
    { heal: "all" },
    { clock: "worker-1", by: "-90s", drift: "-10%" },
    { starve: "worker-2" },
    { pause: "worker-3" },
    { resume: "worker-3" },
  ]);
  const outputs: string[] = [];
  for (const step of steps) {
    outputs.push(await shell.ok(must(commandOf(step) ?? undefined, "a command")));
    await shell.subject.platform.timers.sleep(500);
  }
  match(
    outputs.join("\n"),
    /scaled\n.*restarted\n.*rolled back\n.*worker-2 drained\n.*worker-2 uncordoned\n.* tainted\n/s,
  );
  equal(shell.view.faults.faults.map(({ verb, owner }) => `${verb} ${owner}`), ["clock user", "starve user"]);
  match(await shell.ok("chaos status"), /clock 90 s behind, 10 % slow\nworker-2 runs 10 % of the time$/);
});

consoleTest("what the console does not have is refused, and changes nothing", async (shell) => {
  await start(shell);
  for (
    const line of [
      "helm list",
      "sauropod up",
      "kubectl edit deploy/web --output-patch",
      "kubectl debug web",
      "kubectl create token default",
      "kubectl get pods -AR",
      "kubectl get pods -o kyaml",
      "kubectl label deploy web a=b --local",
      "kubectl --context other delete deploy web",
      "kubectl delete deploy web --interactive",
      "chaos run leader-kill",
      "chaos disk-full store-0",
      "chaos kill store-0",
      "chaos kill worker-1 --name other",
    ]
  ) {
    const { code, text } = await shell.run(line);
    ok(code !== 0, line);
    match(text, /is not (available|modelled) in this console/, line);
  }
  shell.files.set("bad.yaml", "a: [");
  shell.files.set(
    "odd.yaml",
    manifest({ apiVersion: "v1", kind: "Pod", metadata: 3 }, { ...web, spec: { template: 1 } }),
  );
  for (
    const line of [
      "kubectl delete deploy ''",
      "kubectl delete deploy .",
      "kubectl delete deploy",
      "kubectl get pods -n ..",
      "kubectl get pods -l '=='",
      "kubectl get pods \ud800",
      "kubectl apply -f bad.yaml",
      "kubectl apply -f odd.yaml",
      "chaos kill",
      "chaos kill nobody",
      "chaos kill worker-1 --for soon",
      "chaos delay worker-1",
    ]
  ) ok((await shell.run(line)).code !== 0, line);
  match(await shell.ok("kubectl get deploy web"), /3\/3/);
  equal(await shell.ok("chaos status"), "nothing is broken");
  match(await shell.ok("help"), /kubectl drain .*app\.yaml, bad\.yaml.*chaos kill /s);
});

consoleTest("output is bounded, and has no control characters from objects", async (shell) => {
  const annotations = { "kubernetes.io/change-cause": "\x1b[2J\n\u202e\x9b" };
  const long = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "long" }, data: { a: "line\n".repeat(5_000) } };
  await start(shell, { ...web, metadata: { name: "web", annotations } }, long);
  match(await shell.ok("kubectl rollout history deploy/web"), /\n1 +\\u001b\[2J\\u000a\\u202e\\u009b\n$/);
  const shown = JSON.parse(await shell.ok("kubectl get deploy web -o json"));
  equal(shown.metadata.annotations["kubernetes.io/change-cause"], annotations["kubernetes.io/change-cause"]);
  const lines = (await shell.ok("kubectl get cm long -o yaml")).split("\n");
  equal(lines.length, maxOutputLines + 1);
  match(lines.at(-1) ?? "", /^The rest is left out/);
});

consoleTest("a command ends when the API does not respond, and at once when it is cancelled", async (shell) => {
  const { clock, timers } = shell.subject.platform;
  await shell.ok("sauropod chaos pause store-0");
  const startMs = clock.monotonic();
  const { code, text } = await shell.run("kubectl get pods");
  equal(code, 1);
  match(text, /^(Unable to connect to the server|Error from server)/);
  ok(clock.monotonic() - startMs < requestTimeoutMs + 1_000);
  const cancelledAtMs = clock.monotonic() + 1_000;
  using cancel = abortAfter(timers, 1_000);
  equal(await shell.run("kubectl get pods", cancel.signal), { code: 130, text: "" });
  ok(clock.monotonic() - cancelledAtMs < 100);
  equal(await shell.ok("chaos resume"), "resumed store-0");
  await timers.sleep(5_000);
  match(await shell.ok("kubectl get nodes"), /worker-3/);
}, { isAbridged: false });

consoleTest("a CRD can be applied in virtual time, and its objects patched", async (shell) => {
  const schema = { openAPIV3Schema: { type: "object", properties: { size: { type: "string", pattern: "^[SML]$" } } } };
  shell.files.set(
    "crd.yaml",
    manifest({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "hats.example.com" },
      spec: {
        group: "example.com",
        scope: "Namespaced",
        names: { kind: "Hat", plural: "hats" },
        versions: [{ name: "v1", served: true, storage: true, schema }],
      },
    }),
  );
  shell.files.set(
    "hat.yaml",
    manifest({ apiVersion: "example.com/v1", kind: "Hat", metadata: { name: "a" }, size: "M" }),
  );
  await shell.ok(
    "kubectl apply -f crd.yaml && sleep 1 && kubectl apply -f hat.yaml && sed s/M/L/ hat.yaml | kubectl apply -f -",
  );
  equal(await shell.ok("kubectl get hat a -o jsonpath={.size}"), "L");
});

consoleTest("a flag that kubectl does not have is the student's mistake", async (shell) => {
  match((await shell.run("kubectl run p --image=a --replicas=2")).text, /^error: unknown flag: --replicas\n/);
  match((await shell.run("kubectl run p -image=a")).text, /^error: unknown shorthand flag: 'm' in -mage=a\n/);
});

consoleTest("a number of replicas that would stall the page gets a warning", async (shell) => {
  await shell.ok("kubectl create deploy a --image=a");
  match(await shell.ok("kubectl scale deploy a --replicas=100000 --dry-run=server"), /slow down this page/);
});
