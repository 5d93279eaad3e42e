/** The lines that are not generated: stories of rollouts and drains, and single mistakes. */
import { manifest, workload } from "../../../experiments/demo/console/testing.ts";

function object(kind: string, name: string, rest: object, apiVersion = "v1"): object {
  return { apiVersion, kind, metadata: { name }, ...rest };
}

const onFirst = { nodeSelector: { "kubernetes.io/hostname": "worker-1" } };
const containers = [{ name: "c", image: "a:1" }];
const data = { html: "<a & b>", number: "1", yes: "yes", lines: "a\nb\n", empty: "" };

export const files = new Map(Object.entries({
  "app.yaml": manifest(
    workload("Deployment", "web", { replicas: 1 }, { hostname: "old" }),
    object("Service", "web", { spec: { ports: [{ port: 80 }] } }),
    object("Secret", "key", { stringData: { password: "secret" } }),
    object("ConfigMap", "settings", { data }),
    workload("StatefulSet", "db", { replicas: 1 }, onFirst),
    workload("DaemonSet", "agent", {}, onFirst),
  ),
  "edited.yaml": manifest(workload("Deployment", "web", { replicas: 1, strategy: { type: "Recreate" } })),
  "bare.yaml": manifest(
    object("Pod", "bare", { spec: { ...onFirst, containers, volumes: [{ name: "v", emptyDir: {} }] } }),
  ),
  "budget.yaml": manifest(
    object(
      "PodDisruptionBudget",
      "db",
      { spec: { minAvailable: 1, selector: { matchLabels: { app: "db" } } } },
      "policy/v1",
    ),
  ),
  "typo.yaml": manifest(workload("Deployment", "typo", { replica: 1 })),
  "invalid.yaml": manifest(workload("Deployment", "invalid", { replicas: -1, minReadySeconds: -1 })),
  "immutable.yaml": manifest(workload("StatefulSet", "db", { replicas: 1, serviceName: "other" }, onFirst)),
  "unknown.yaml": manifest(object("Widget", "w", {}, "example.com/v1")),
  "elsewhere.yaml": manifest({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c", namespace: "absent" } }),
  "empty.yaml": "# nothing\n",
}));

/** Both programs run each of these in turn, while the cluster is at rest. */
export const readings = `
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
export const changes = `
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
