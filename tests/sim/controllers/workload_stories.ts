/** Stories of the controllers that make pods. */
import * as r from "../../../api/resources.ts";
import type { Deployment, Endpoints, EndpointSlice, Job, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { isPodActive, isPodTerminal } from "../../../api/pods.ts";
import { localProvisioner } from "../../../api/volume_binding.ts";
import { claimSpec, images, podsOf, serves, workload } from "./objects.ts";
import type { Stage } from "./stage.ts";

export async function rollout({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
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
  await end(
    "budget",
    () => getPath(truth.get(r.podDisruptionBudgets, "default/web"), "status", "disruptionsAllowed"),
    1,
  );
  const addresses = podsOf(truth, "web").map(({ status }) => status?.podIP).sort();
  const sliced = () => truth.list<EndpointSlice>(r.endpointSlices, "default/web").flatMap((it) => it.endpoints ?? []);
  await end("slices", () => sliced().flatMap((it) => it.addresses).sort(), addresses);
  const listed = () => truth.get<Endpoints>(r.endpoints, "default/web")?.subsets?.[0]?.addresses;
  await end("endpoints", () => listed()?.map(({ ip }) => ip).sort(), addresses);
}

export async function ordinals({ truth, directories, make, change, reach, end, insist }: Stage): Promise<void> {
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
    truth.list(r.persistentVolumeClaims, "default/data").map((it) => getPath(it, "status", "capacity", "storage"));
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

export async function daemons({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  truth.on(r.pods, () => insist(podsOf(truth, "agent").filter(isPodActive).length <= 3, "one daemon a node"));
  await make(r.daemonSets, "agent", { spec: workload("agent") });
  await reach("pods", () => images(truth, "agent"), "v1 v1 v1");
  truth.on(r.pods, () => insist(podsOf(truth, "agent").filter(serves).length >= 2, "one daemon is replaced at a time"));
  await change(r.daemonSets, "agent", { spec: workload("agent", "v2") });
  await end("pods", () => images(truth, "agent"), "v2 v2 v2");
  await end("revisions", () => truth.list(r.controllerRevisions, "default/agent").length, 2);
}

export async function job({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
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

export async function cron({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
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
  await end("active", () => getPath(truth.get(r.cronJobs, "default/tick"), "status", "active"), undefined);
}
