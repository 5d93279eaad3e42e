/** A story has a user's actions, the invariants of every revision, and the end state whatever the faults. */
import * as r from "../../../api/resources.ts";
import type { PersistentVolume, PersistentVolumeClaim, Pod, Service, ServiceCIDR } from "../../../api/gen/types.ts";
import { getPath, items } from "../../../api/json_value.ts";
import { kindOf } from "../../../api/kinds/mod.ts";
import { isPodActive } from "../../../api/pods.ts";
import { serviceIpAddressObject } from "../../../api/service_addresses.ts";
import { loaded, recommended } from "./metric_stories.ts";
import { migration } from "./migration_story.ts";
import { claimSpec, images, podsOf, workload } from "./objects.ts";
import { attachments, copies } from "./storage_stories.ts";
import { cron, daemons, job, ordinals, rollout } from "./workload_stories.ts";
import type { Stage, Story } from "./stage.ts";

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
  loaded,
  recommended,
  roles,
  migration,
  ranges,
  attributes,
  devices,
  attachments,
  copies,
  bundles,
  scopes,
};

async function quota({ truth, client, make, reach, end, insist }: Stage): Promise<void> {
  const metadata = { name: "greedy", namespace: "team" };
  truth.on(r.pods, () => insist(podsOf(truth, "greedy").length <= 3, "a quota is never exceeded"));
  await make(r.namespaces, "team");
  await make(r.resourceQuotas, "", { metadata, spec: { hard: { pods: "3" } } });
  await reach("quota", () => getPath(truth.get(r.resourceQuotas, "team/greedy"), "status", "used", "pods"), "0");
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

/** Pods move from one quota's scope to another's by an update, long after admission has charged them. */
async function scopes({ truth, client, make, reach, end }: Stage): Promise<void> {
  const namespace = "scoped";
  const names = ["NotTerminating", "Terminating"].map((scope) => ({ scope, name: scope.toLowerCase() }));
  const used = () =>
    names.map(({ name }) => getPath(truth.get(r.resourceQuotas, `${namespace}/${name}`), "status", "used", "pods"));
  await make(r.namespaces, namespace);
  for (const { scope, name } of names) {
    await make(r.resourceQuotas, "", { metadata: { name, namespace }, spec: { hard: { pods: "9" }, scopes: [scope] } });
  }
  await reach("quotas", used, ["0", "0"]);
  const metadata = { name: "timed", namespace };
  await make(r.replicaSets, "", { metadata, spec: { replicas: 2, minReadySeconds: 10, ...workload("timed") } });
  const available = () => getPath(truth.get(r.replicaSets, `${namespace}/timed`), "status", "availableReplicas");
  await reach("pods", available, 2);
  await reach("quotas", used, ["2", "0"]);
  const name = podsOf(truth, "timed").find(isPodActive)?.metadata?.name ?? "";
  await client.patch(r.pods, { name, namespace }, "merge", { spec: { activeDeadlineSeconds: 86_400 } });
  // The old scope is left to the restart at rest. Waiting for it here would pass with the periodic recount too.
  await end("the new scope", () => used()[1], "1");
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
    truth.list(info, prefix).map((it) => getPath(it, "status", "phase")).sort().join(" ");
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

async function roles({ truth, client, make, reach, end }: Stage): Promise<void> {
  const verbs = () => items(getPath(truth.get(r.clusterRoles, "whole"), "rules")).map((rule) => getPath(rule, "verbs"));
  const labels = { part: "true" };
  await make(r.clusterRoles, "whole", { aggregationRule: { clusterRoleSelectors: [{ matchLabels: labels }] } });
  for (const name of ["get", "list"]) {
    await make(r.clusterRoles, "", {
      metadata: { name, labels },
      rules: [{ apiGroups: [""], resources: ["pods"], verbs: [name] }],
    });
  }
  await reach("rules", verbs, [["get"], ["list"]]);
  await client.delete(r.clusterRoles, "get");
  await end("rules", verbs, [["list"]]);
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
  await client.create(r.ipAddresses, serviceIpAddressObject("10.98.0.8", service));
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

async function devices({ truth, client, make, change, reach, end, insist }: Stage): Promise<void> {
  const driver = "d.example.com";
  const pod = () => truth.get<Pod>(r.pods, "default/gpu");
  const all = () => truth.list(r.resourceClaims, "default/gpu");
  truth.on(r.resourceClaims, (before, next) => {
    insist(all().length <= 1, "a template gives a pod one claim");
    const freed = getPath(before, "status", "allocation") !== undefined &&
      getPath(next, "status", "allocation") === undefined;
    insist(!freed || pod() === undefined, "a device is not freed under its pod");
  });
  await make(r.resourceSlices, "gpus", {
    spec: { driver, nodeName: "n1", pool: { name: "p", generation: 1, resourceSliceCount: 1 } },
  });
  const resourceClaims = [{ name: "card", resourceClaimTemplateName: "card" }];
  await make(r.pods, "gpu", {
    spec: {
      ...workload("gpu").template.spec,
      serviceAccountName: (await make(r.serviceAccounts, "gpu")).metadata?.name,
      resourceClaims,
    },
  });
  await make(r.resourceClaimTemplates, "card", kindOf(r.resourceClaimTemplates).example);
  await reach("claims in the status", () => pod()?.status?.resourceClaimStatuses?.length, 1);
  const name = pod()?.status?.resourceClaimStatuses?.[0]?.resourceClaimName ?? "";
  const status = { allocation: { devices: { results: [{ request: "r", driver, pool: "p", device: "d" }] } } };
  await change(r.resourceClaims, name, { metadata: { finalizers: ["resource.kubernetes.io/delete-protection"] } });
  await client.patch(r.resourceClaims, { name, namespace: "default", subresource: "status" }, "merge", { status });
  await reach("reservations", () => items(getPath(all()[0], "status", "reservedFor")).length, 1);
  await change(r.resourceSlices, "gpus", {
    spec: { devices: [{ name: "d", taints: [{ key: "hot", effect: "NoExecute" }] }] },
  });
  await end("pod and claims", () => [pod(), all().length], [undefined, 0]);
}

async function bundles({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  const all = () => truth.list(r.clusterTrustBundles);
  const texts = () => all().map((each) => getPath(each, "spec", "trustBundle"));
  truth.on(r.clusterTrustBundles, () => insist(all().length > 0, "an old bundle stays until the new one is there"));
  const spec = { signerName: "kubernetes.io/kube-apiserver-serving", trustBundle: "former" };
  await make(r.clusterTrustBundles, "kubernetes.io:kube-apiserver-serving:former", { spec });
  await reach("bundles", texts, ["CA"]);
  await change(r.clusterTrustBundles, all()[0]?.metadata?.name ?? "", { spec });
  await end("bundles", texts, ["CA"]);
}
