/** What users do, what must hold at every revision meanwhile, and how it must end whatever the faults. */
import * as r from "../../../api/resources.ts";
import type {
  Deployment,
  Endpoints,
  EndpointSlice,
  Job,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Service,
  ServiceCIDR,
} from "../../../api/gen/types.ts";
import { dig } from "../../../api/json_value.ts";
import { isPodActive, isPodReady, isPodTerminal } from "../../../api/pods.ts";
import { addressRecord } from "../../../api/service_addresses.ts";
import { localProvisioner } from "../../../api/volume_binding.ts";
import type { Stage, Story } from "./stage.ts";
import { Truth } from "./truth.ts";

export const stories: Readonly<Record<string, Story>> = {
  rollout,
  ordinals,
  daemons,
  job,
  cron,
  quota,
  orphans,
  cascade,
  claims,
  balancers,
  autoscaled,
  ranges,
  attributes,
};

function workload(app: string, image = "v1", restartPolicy = "Always") {
  const spec = { containers: [{ name: "c", image }], restartPolicy };
  return { selector: { matchLabels: { app } }, template: { metadata: { labels: { app } }, spec } };
}

function podsOf(truth: Truth, app: string): Pod[] {
  return truth.list<Pod>(r.pods).filter(({ metadata }) => metadata?.labels?.["app"] === app);
}

/** The images of an app's pods, `-` for one that does not serve: `v2 v2 -`. */
function images(truth: Truth, app: string): string {
  return podsOf(truth, app).map((pod) => serves(pod) ? pod.spec?.containers[0]?.image : "-").join(" ");
}

function serves(pod: Pod): boolean {
  return isPodActive(pod) && isPodReady(pod);
}

function claimSpec(storageClassName: string) {
  return { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
}

async function rollout({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } };
  const { selector } = workload("web");
  truth.on(r.pods, () => insist(podsOf(truth, "web").filter(isPodActive).length <= 5, "a rollout keeps to maxSurge"));
  await make(r.deployments, "web", { spec: { replicas: 4, strategy, ...workload("web") } });
  await make(r.services, "web", { spec: { selector: selector.matchLabels, ports: [{ port: 80 }] } });
  await make(r.podDisruptionBudgets, "web", { spec: { selector, maxUnavailable: 1 } });
  await reach("pods", () => images(truth, "web"), "v1 v1 v1 v1");
  truth.on(r.pods, () => insist(podsOf(truth, "web").filter(serves).length >= 3, "a rollout keeps to maxUnavailable"));
  await change(r.deployments, "web", { spec: workload("web", "v2") });
  await end("pods", () => images(truth, "web"), "v2 v2 v2 v2");
  await end("status", () => truth.get<Deployment>(r.deployments, "default/web")?.status?.availableReplicas, 4);
  await end("budget", () => dig(truth.get(r.podDisruptionBudgets, "default/web"), "status", "disruptionsAllowed"), 1);
  const addresses = podsOf(truth, "web").map(({ status }) => status?.podIP).sort();
  const sliced = () => truth.list<EndpointSlice>(r.endpointSlices, "default/web").flatMap((it) => it.endpoints ?? []);
  await end("slices", () => sliced().flatMap((it) => it.addresses).sort(), addresses);
  const listed = () => truth.get<Endpoints>(r.endpoints, "default/web")?.subsets?.[0]?.addresses;
  await end("endpoints", () => listed()?.map(({ ip }) => ip).sort(), addresses);
}

async function ordinals({ truth, directories, make, change, reach, end, insist }: Stage): Promise<void> {
  const made: string[] = [];
  truth.on<Pod>(r.pods, (before, pod) => {
    if (before !== undefined || pod?.metadata?.labels?.["app"] !== "db") return;
    made.push(`${pod.metadata.name}:${pod.spec?.containers[0]?.image}`);
    insist(
      "db-0:v1 db-1:v1 db-2:v1 db-2:v2 db-1:v2 db-0:v2".startsWith(made.join(" ")),
      `one pod an ordinal and revision, in order: ${made}`,
    );
    insist(podsOf(truth, "db").filter((each) => !serves(each)).length <= 1, "one ordinal at a time");
  });
  await make(r.storageClasses, "local", { provisioner: localProvisioner, allowVolumeExpansion: true });
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec("local") }];
  const persistentVolumeClaimRetentionPolicy = { whenScaled: "Delete" };
  await make(r.statefulSets, "db", {
    spec: { replicas: 3, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy, ...workload("db") },
  });
  const sizes = () =>
    truth.list(r.persistentVolumeClaims, "default/data").map((it) => dig(it, "status", "capacity", "storage"));
  await reach("pods and claims", () => [images(truth, "db"), ...sizes()], ["v1 v1 v1", "1Gi", "1Gi", "1Gi"]);
  await change(r.persistentVolumeClaims, "data-db-0", { spec: { resources: { requests: { storage: "2Gi" } } } });
  await change(r.statefulSets, "db", { spec: workload("db", "v2") });
  await reach("pods", () => images(truth, "db"), "v2 v2 v2");
  await change(r.statefulSets, "db", { spec: { replicas: 2 } });
  await end("pods, claims and data", () => [images(truth, "db"), ...sizes(), directories.size], [
    "v2 v2",
    "2Gi",
    "1Gi",
    2,
  ]);
}

async function daemons({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  truth.on(r.pods, () => insist(podsOf(truth, "agent").filter(isPodActive).length <= 3, "one daemon a node"));
  await make(r.daemonSets, "agent", { spec: workload("agent") });
  await reach("pods", () => images(truth, "agent"), "v1 v1 v1");
  truth.on(r.pods, () => insist(podsOf(truth, "agent").filter(serves).length >= 2, "one daemon is replaced at a time"));
  await change(r.daemonSets, "agent", { spec: workload("agent", "v2") });
  await end("pods", () => images(truth, "agent"), "v2 v2 v2");
  await end("revisions", () => truth.list(r.controllerRevisions, "default/agent").length, 2);
}

async function job({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  const own = () => podsOf(truth, "work");
  const status = () => truth.get<Job>(r.jobs, "default/work")?.status;
  truth.on(
    r.pods,
    () => insist(own().filter(isPodActive).length <= 2 && own().length <= 5, "a Job runs no pod too many"),
  );
  truth.on<Job>(r.jobs, (_, next) => {
    if (next?.metadata?.name !== "work" || next.metadata.deletionTimestamp !== undefined) return;
    insist((next.status?.succeeded ?? 0) <= own().filter(isPodTerminal).length, "a Job counts a pod once");
  });
  await make(r.jobs, "work", {
    spec: { completions: 5, parallelism: 2, template: workload("work", "v1", "Never").template },
  });
  await reach("count", () => [status()?.succeeded, status()?.completionTime !== undefined], [5, true]);
  await change(r.jobs, "work", { spec: { ttlSecondsAfterFinished: 1 } });
  await end("what is left", () => [status(), own().length], [undefined, 0]);
}

async function cron({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  const started = new Set<string>();
  truth.on(r.jobs, (before, next) => {
    const name = next?.metadata?.name ?? "";
    if (before !== undefined || !name.startsWith("tick")) return;
    insist(!started.has(name), "a scheduled time runs once");
    started.add(name);
  });
  const jobTemplate = { spec: { template: workload("tick", "v1", "Never").template } };
  await make(r.cronJobs, "tick", { spec: { schedule: "* * * * *", successfulJobsHistoryLimit: 1, jobTemplate } });
  await reach("two runs", () => started.size >= 2, true);
  await change(r.cronJobs, "tick", { spec: { suspend: true } });
  await end("history", () => truth.list<Job>(r.jobs, "default/tick").map(({ status }) => status?.succeeded), [1]);
  await end("active", () => dig(truth.get(r.cronJobs, "default/tick"), "status", "active"), undefined);
}

async function quota({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  const metadata = { name: "greedy", namespace: "team" };
  truth.on(r.pods, () => insist(podsOf(truth, "greedy").length <= 3, "a quota is never exceeded"));
  await make(r.namespaces, "team");
  await make(r.resourceQuotas, "", { metadata, spec: { hard: { pods: "3" } } });
  await reach("quota", () => dig(truth.get(r.resourceQuotas, "team/greedy"), "status", "used", "pods"), "0");
  await make(r.replicaSets, "", { metadata, spec: { replicas: 4, ...workload("greedy") } });
  // A user, too, asks for all that there is: he waits for no informer.
  const { template } = workload("greedy");
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "User", name: "u", uid: "u", controller: true }];
  const pod = {
    ...template,
    metadata: { ...template.metadata, generateName: "own", namespace: "team", ownerReferences },
  };
  truth.on(r.resourceQuotas, () => void client.create(r.pods, pod).catch(() => {}));
  for (let round = 0; round < 3; round++) {
    await reach("pods", () => images(truth, "greedy"), "v1 v1 v1");
    await client.delete(r.pods, podsOf(truth, "greedy")[0]?.metadata?.name ?? "", "team");
  }
  await client.delete(r.namespaces, "team");
  await end("what is left", () => r.preferred.flatMap((info) => truth.list(info, "team")).length, 0);
}

async function orphans({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  await make(r.replicaSets, "kept", { spec: { replicas: 3, ...workload("kept") } });
  await reach("pods", () => podsOf(truth, "kept").length, 3);
  const spared = podsOf(truth, "kept").map(({ metadata }) => metadata?.uid);
  const left = () => podsOf(truth, "kept").filter((pod) => isPodActive(pod) && spared.includes(pod.metadata?.uid));
  truth.on(r.pods, () => insist(left().length === 3, "no orphan is deleted"));
  await client.delete(r.replicaSets, "kept", "default", { propagationPolicy: "Orphan" });
  await end("owner", () => truth.list(r.replicaSets, "default/kept").length, 0);
  await end("references", () => podsOf(truth, "kept").map(({ metadata }) => metadata?.ownerReferences?.length ?? 0), [
    0,
    0,
    0,
  ]);
}

async function cascade({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  await make(r.deployments, "doomed", { spec: { replicas: 2, ...workload("doomed") } });
  await reach("pods", () => podsOf(truth, "doomed").length, 2);
  const first = podsOf(truth, "doomed").map(({ metadata }) => `default/${metadata?.name}`);
  truth.on(r.deployments, (before, after) => {
    if (after !== undefined || before?.metadata?.name !== "doomed") return;
    insist(first.every((key) => truth.get(r.pods, key) === undefined), "in the foreground an owner goes last");
  });
  await client.delete(r.deployments, "doomed", "default", { propagationPolicy: "Foreground" });
  await end("what is left", () => r.preferred.flatMap((info) => truth.list(info, "default/doomed")).length, 0);
}

async function claims({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  const all = () => truth.list<PersistentVolumeClaim>(r.persistentVolumeClaims, "default/claim");
  const phases = (info: r.ResourceInfo, prefix: string) =>
    truth.list(info, prefix).map((it) => dig(it, "status", "phase")).sort().join(" ");
  truth.on(r.persistentVolumeClaims, () => {
    const taken = all().flatMap(({ spec }) => spec?.volumeName ?? []);
    insist(new Set(taken).size === taken.length, "no volume is bound twice");
  });
  truth.on<PersistentVolume>(r.persistentVolumes, (_, volume) => {
    const claimed = all().some(({ metadata }) => metadata?.uid === volume?.spec?.claimRef?.uid);
    insist(!claimed || volume?.status?.phase !== "Released", "no volume is released while its claim lives");
  });
  const spec = { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: "/v" } };
  for (const name of ["disk-a", "disk-b"]) await make(r.persistentVolumes, name, { spec });
  for (const name of ["claim-a", "claim-b", "claim-c"]) {
    await make(r.persistentVolumeClaims, name, { spec: claimSpec("") });
  }
  await reach("claims", () => phases(r.persistentVolumeClaims, "default/claim"), "Bound Bound Pending");
  // Another claim of the same name, with a volume that somebody made for it.
  const name = all().find(({ status }) => status?.phase === "Bound")?.metadata?.name ?? "";
  await client.delete(r.persistentVolumeClaims, name, "default");
  await reach("claims", () => all().length, 2);
  const { metadata } = await make(r.persistentVolumeClaims, name, { spec: claimSpec("") });
  await make(r.persistentVolumes, "disk-c", {
    spec: { ...spec, claimRef: { namespace: "default", name, uid: metadata?.uid } },
  });
  await end("claims", () => phases(r.persistentVolumeClaims, "default/claim"), "Bound Bound Pending");
  await end("volumes", () => phases(r.persistentVolumes, "disk"), "Bound Bound Released");
}

async function balancers({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  const all = () => truth.list<Service>(r.services, "default/lb");
  const addresses = () => all().flatMap(({ status }) => status?.loadBalancer?.ingress?.[0]?.ip ?? []).sort();
  truth.on(r.services, () => insist(new Set(addresses()).size === addresses().length, "no address is given twice"));
  for (const name of ["lb-a", "lb-b", "lb-c"]) {
    await make(r.services, name, { spec: { type: "LoadBalancer", ports: [{ port: 80 }] } });
  }
  await reach("addresses", () => addresses().length, 2);
  const served = all().find(({ status }) => status?.loadBalancer?.ingress !== undefined);
  await client.delete(r.services, served?.metadata?.name ?? "", "default");
  await end("addresses", () => [all().length, ...addresses()], [2, "127.9.3.1", "127.9.3.2"]);
}

async function autoscaled({ truth, make, end, insist }: Stage): Promise<void> {
  truth.on(r.pods, () => insist(podsOf(truth, "auto").length <= 3, "an autoscaler keeps to maxReplicas"));
  await make(r.replicationControllers, "auto", { spec: { template: workload("auto").template } });
  const scaleTargetRef = { apiVersion: "v1", kind: "ReplicationController", name: "auto" };
  await make(r.horizontalPodAutoscalers, "auto", { spec: { scaleTargetRef, minReplicas: 3, maxReplicas: 3 } });
  await end("pods", () => images(truth, "auto"), "v1 v1 v1");
}

async function ranges({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  const address = "10.98.0.7";
  const ready = () => truth.get<ServiceCIDR>(r.serviceCidrs, "more")?.status?.conditions?.[0]?.status;
  const records = () => truth.list(r.ipAddresses, "10.98.").map(({ metadata }) => metadata?.name);
  await make(r.serviceCidrs, "more", { spec: { cidrs: ["10.98.0.0/24"] } });
  await reach("range", ready, "True");
  const service = await make(r.services, "far", { spec: { clusterIP: address, ports: [{ port: 80 }] } });
  truth.on(
    r.serviceCidrs,
    (_, next) =>
      insist(next !== undefined || truth.get(r.services, "default/far") === undefined, "a range in use stays"),
  );
  await client.delete(r.ipAddresses, address);
  await client.create(r.ipAddresses, addressRecord("10.98.0.8", service));
  await client.delete(r.serviceCidrs, "more");
  await reach("range and records", () => [ready(), records()], ["False", [address]]);
  await client.delete(r.services, "far", "default");
  await end("range and records", () => [ready(), records()], [undefined, []]);
}

async function attributes({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  const guards = () => truth.get(r.volumeAttributesClasses, "gold")?.metadata?.finalizers;
  const claim = () => truth.get(r.persistentVolumeClaims, "default/golden");
  await make(r.volumeAttributesClasses, "gold", { driverName: "d.example.com", parameters: { iops: "1" } });
  await reach("class", guards, ["kubernetes.io/vac-protection"]);
  await make(r.persistentVolumeClaims, "golden", { spec: { ...claimSpec("none"), volumeAttributesClassName: "gold" } });
  truth.on(
    r.volumeAttributesClasses,
    (_, next) => insist(next !== undefined || claim() === undefined, "a class in use stays"),
  );
  await client.delete(r.volumeAttributesClasses, "gold");
  await client.delete(r.persistentVolumeClaims, "golden", "default");
  await end("class", guards, undefined);
}
