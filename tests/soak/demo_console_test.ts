/** The demo's console and the real kubectl run the same lines against one cluster, and must print the same. */
import { deepStrictEqual as equal } from "node:assert/strict";
import { requireSpec } from "../../cluster/directory/mod.ts";
import { adminTransport, cliPlatform } from "../../cluster/host/access/mod.ts";
import { manifest, type Outcome, TestConsole, workload } from "../../experiments/demo/console/testing.ts";
import { withTimes } from "../../experiments/engine/driver/manifests.ts";
import { liveSubject } from "../../experiments/engine/subjects/live.ts";
import { findKubectl, run, TestHome } from "../e2e/harness.ts";

function object(kind: string, name: string, rest: object, apiVersion = "v1"): object {
  return { apiVersion, kind, metadata: { name }, ...rest };
}

/** The files have the annotations that the console would add, so that both programs create the same pod templates. */
function file(...objects: readonly object[]): string {
  return manifest(...objects.map((each) => withTimes(each, { startMs: 0, stopMs: 0 })));
}

const onFirst = { nodeSelector: { "kubernetes.io/hostname": "worker-1" } };
const containers = [{ name: "c", image: "a:1" }];
const data = { html: "<a & b>", number: "1", yes: "yes", lines: "a\nb\n", empty: "" };

const files = new Map(Object.entries({
  "app.yaml": file(
    workload("Deployment", "web", { replicas: 1 }, { hostname: "old" }),
    object("Service", "web", { spec: { ports: [{ port: 80 }] } }),
    object("Secret", "key", { stringData: { password: "secret" } }),
    object("ConfigMap", "settings", { data }),
    workload("StatefulSet", "db", { replicas: 1 }, onFirst),
    workload("DaemonSet", "agent", {}, onFirst),
  ),
  "edited.yaml": file(workload("Deployment", "web", { replicas: 1, strategy: { type: "Recreate" } })),
  "bare.yaml": file(
    object("Pod", "bare", { spec: { ...onFirst, containers, volumes: [{ name: "v", emptyDir: {} }] } }),
  ),
  "budget.yaml": file(
    object(
      "PodDisruptionBudget",
      "db",
      { spec: { minAvailable: 1, selector: { matchLabels: { app: "db" } } } },
      "policy/v1",
    ),
  ),
  "typo.yaml": file(workload("Deployment", "typo", { replica: 1 })),
  "invalid.yaml": file(workload("Deployment", "invalid", { replicas: -1, minReadySeconds: -1 })),
  "immutable.yaml": file(workload("StatefulSet", "db", { replicas: 1, serviceName: "other" }, onFirst)),
  "unknown.yaml": file(object("Widget", "w", {}, "example.com/v1")),
  "elsewhere.yaml": file({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c", namespace: "absent" } }),
  "empty.yaml": "# nothing\n",
}));

/** Both programs run each of these in turn, while the cluster is at rest. */
const readings = `
get pods
get pods,svc -o wide
get all
get all -A --show-labels
get nodes -owide --no-headers
get no/worker-1 deploy/web
get Deployment.v1.apps web gone
get pods -l 'app in (web, db)' -o=name
get pods -l "app in (web"
get pods --field-selector spec.nodeName=worker-1
-n kube-public get pods
get pv
get pods -n kube-public -o yaml
get events
get secrets
get secret key -o yaml
get cm settings -o yaml
get cm settings -o json
get deploy,sts -o yaml
get pod db-0 -o yaml
get pod db-0 -o json
get pod db-0 -A
get pod db-0 -l a=b
get pod pod/db-0
get pod/a/b
get pod/
get pod ..
get pod ''
get widgets
get pods -o yaml --show-labels
get pods -n
delete pod
delete pod gone
delete pod -l app=none
delete pod db-0 --force --grace-period 5
delete -f budget.yaml
apply
apply -f app.yaml extra
apply -f typo.yaml
apply -f invalid.yaml
apply -f immutable.yaml
apply -f unknown.yaml
apply -f elsewhere.yaml
apply -f elsewhere.yaml -n default
apply -f empty.yaml
scale deploy web --replicas=-1
scale deploy web --replicas=many
scale deploy gone --replicas=1
scale deploy --replicas=1
scale ds agent --replicas=1
set image deploy/web other=a:2
set image deploy/web server=a:1
set image deploy/web
rollout status deploy/web
rollout status sts db
rollout status ds
rollout status svc/web
rollout status deploy/gone
rollout status
rollout status deploy/web --timeout 5
rollout history deploy/web
rollout history sts/db
rollout history svc/web
rollout undo deploy/web
rollout undo sts/db
rollout undo deploy/web --to-revision 9
rollout undo deploy/web --to-revision 1
rollout undo svc/web
rollout restart svc/web
cordon
cordon gone
uncordon worker-1
drain gone
taint node worker-1
taint node worker-1 a=b
taint node worker-1 a=b:Never
taint node worker-1 a-
taint node worker-1 a:NoSchedule-
taint pod db-0 a=b:NoSchedule
`;

/** Each program runs all of these, which leave the cluster as it was. A line that starts with `~` only waits. */
const changes = `
apply -f app.yaml
~rollout status deploy/web
apply -f edited.yaml
~rollout status deploy/web
apply -f edited.yaml
get deploy web -o wide
scale deploy/web --replicas 2
set image deploy/web '*=a:2'
~rollout status deploy/web
rollout undo deploy/web
~rollout status deploy/web
rollout restart deploy/web
~rollout status deploy/web
rollout history deploy/web
delete deploy,svc web
set image sts/db server=a:2
~rollout status sts/db
rollout undo sts/db
~rollout status sts/db
rollout history sts/db
get sts -o wide
taint node worker-2 a=b:NoSchedule
taint node worker-2 a=c:NoSchedule
taint node worker-2 a=c:NoSchedule --overwrite
taint nodes worker-2 a-
apply -f bare.yaml -f budget.yaml
~wait --for=condition=Ready pod/bare
~wait --for=jsonpath={.status.currentHealthy}=1 pdb/db
drain worker-1
cordon worker-1
drain worker-1 --ignore-daemonsets --delete-emptydir-data
drain worker-1 --ignore-daemonsets --delete-emptydir-data --force --timeout 3s
delete pdb db
drain worker-1 --ignore-daemonsets
rollout status sts/db --timeout 1s
uncordon worker-1
delete pod db-0 --force
delete -f app.yaml
~wait --for=delete pod --all
`;

/**
 * Removes what differs from run to run: ages, generated names, and the order and number of a drain's attempts. It also
 * removes what differs between builds of kubectl.
 */
function comparable(line: string, { code, text }: Outcome): Outcome {
  const lines = text
    .replace(/\b(\d+[ms])+\b(?!\)) */g, "AGE ")
    .replace(/agent-\w{5}/g, "agent-X")
    .replace(/^Error: /, "error: ")
    .replaceAll("cannot delete cannot delete", "cannot delete")
    .replaceAll("deleted from default namespace", "deleted")
    .trimEnd().split("\n").map((each) => each.trimEnd());
  if (!line.startsWith("drain")) return { code, text: lines.join("\n") };
  // kubectl lists the reasons within a line in the random order of a Go map.
  const clauses = lines.flatMap((each) => each.split(/^Warning: |[,;] |[[\]]/));
  return { code, text: [...new Set(clauses)].sort().join("\n") };
}

Deno.test("the console prints what kubectl prints, and exits as it does", async (t) => {
  await using home = await TestHome.make();
  await home.clusterOk("up", "--all-in-one", "--workers=2", "--runtime=hollow");
  Deno.env.set("SAUROPOD_HOME", `${home.home}/clusters`);
  const spec = await requireSpec("default");
  const platform = cliPlatform();
  await using subject = liveSubject(spec, platform);
  // A subject leaves its connections open, so the test brings a transport that it can close.
  const transport = adminTransport(spec, platform);
  using _connections = { [Symbol.dispose]: () => transport.close() };
  using shell = new TestConsole({ ...subject, transport });
  for (const [name, text] of files) {
    shell.files.set(name, text);
    await Deno.writeTextFile(`${home.home}/${name}`, text);
  }
  const program = await findKubectl();
  async function real(line: string): Promise<Outcome> {
    const { code, stdout } = await run("sh", ["-c", `"$0" ${line} 2>&1`, program], { env: home.env, cwd: home.home });
    return { code, text: stdout };
  }
  const ours = (line: string) => shell.run(`kubectl ${line}`);
  async function transcript(script: string, kubectl: (line: string) => Promise<Outcome>) {
    const outcomes: (Outcome & { line: string })[] = [];
    for (const line of script.trim().split("\n")) {
      if (line.startsWith("~")) {
        const { code, text } = await real(line.slice(1));
        equal(code, 0, `${line}: ${text}`);
      } else outcomes.push({ line, ...comparable(line, await kubectl(line)) });
    }
    return outcomes;
  }

  const expected = await transcript(changes, real);
  for (const [at, outcome] of (await transcript(changes, ours)).entries()) {
    await t.step(outcome.line, () => equal(outcome, expected[at]));
  }
  equal((await real("apply -f app.yaml")).code, 0);
  for (const kind of ["deploy", "sts", "ds"]) await shell.ok(`kubectl rollout status ${kind}`);
  for (const line of readings.trim().split("\n")) {
    await t.step(line, async () => equal(await transcript(line, ours), await transcript(line, real)));
  }
});
