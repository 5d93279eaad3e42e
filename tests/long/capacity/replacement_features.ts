/** Features of a cluster in which a replacement differs from its pod, or cannot start where that pod could. */
import * as resources from "../../../api/resources.ts";
import { zoneLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { brokenImage, dedicatedTaint, type DisruptionDraft, type Feature } from "./disruption_draft.ts";
import { attachesAnnotation } from "./real_storage.ts";

const oneAtATime = { maxUnavailable: 1 };

/** The last pod gets an image that never becomes ready. A partition keeps that image from the other pods. */
function stuckRollout(draft: DisruptionDraft, app: string): void {
  const { random, namespace } = draft;
  const spec = {
    podManagementPolicy: pick(random, ["OrderedReady", "Parallel"]),
    // The API adds no `rollingUpdate` to a stated type, and the controller then chooses the revision by another rule.
    updateStrategy: pick<object>(random, [{}, {}, { rollingUpdate: { partition: 3 } }, { type: "RollingUpdate" }]),
  };
  draft.addWorkload("StatefulSet", app, { replicas: 4, spec, isEarly: random.int(3) === 0 });
  draft.addBudget(app, [null, { minAvailable: 1 }, { minAvailable: 2 }]);
  const template = { spec: { containers: [{ name: "server", image: brokenImage }] } };
  draft.changes.push(({ client }) =>
    client.patch(resources.statefulSets, { name: app, namespace }, "strategic", { spec: { template } })
  );
}

/** Each node has four CPUs and one pod, so a replacement fits if the template and a resized pod need less together. */
function resizedPods(draft: DisruptionDraft, app: string): void {
  const [cpu, resized] = pick(draft.random, [["3", "1500m"], ["3", "1500m"], ["3", "100m"], ["1", "2200m"]] as const);
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length, cpu });
  draft.addBudget(app, [null, oneAtATime]);
  draft.editPods(app, [{ op: "replace", path: "/spec/containers/0/resources/requests/cpu", value: resized }], "resize");
}

/** The other nodes, or all but one of them, get a taint that the pods tolerate and their template does not. */
function addedToleration(draft: DisruptionDraft, app: string): void {
  draft.target = draft.nodeName(0);
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length + 1 });
  draft.addBudget(app, [null, oneAtATime]);
  draft.editPods(app, [{ op: "add", path: "/spec/tolerations/-", value: dedicatedTaint }]);
  for (let i = 1 + draft.random.int(2); i < draft.nodes.length; i++) {
    draft.changes.push(({ client }) =>
      client.patch(resources.nodes, { name: draft.nodeName(i) }, "merge", { spec: { taints: [dedicatedTaint] } })
    );
  }
}

/** The budget selects the pods by a label that they may or may not have from their template. */
function addedLabel(draft: DisruptionDraft, app: string): void {
  draft.loss = "drain";
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length + 2 });
  draft.editPods(app, [{ op: "add", path: "/metadata/labels/live", value: app }]);
  const matchLabels = pick<object>(draft.random, [{ live: app }, { live: app }, { app }]);
  draft.addBudget(app, [oneAtATime, { minAvailable: draft.nodes.length + 1 }], matchLabels);
}

function deletedAccount(draft: DisruptionDraft, app: string): void {
  const accounts = [app, `${app}-unused`];
  draft.early.objects.push(...accounts.map((name) => draft.object("v1 ServiceAccount", name, {})));
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length + 1, pod: { serviceAccountName: app } });
  draft.addBudget(app, [null, oneAtATime]);
  const deleted = pick(draft.random, accounts);
  draft.changes.push(({ client }) => client.delete(resources.serviceAccounts, deleted, draft.namespace));
}

/** The baseline level forbids `hostPID`, and allows the other workloads. */
function podSecurityLabel(draft: DisruptionDraft, app: string): void {
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length + 1, pod: { hostPID: true } });
  draft.addBudget(app, [null, oneAtATime]);
  const labels = { [`pod-security.kubernetes.io/${pick(draft.random, ["enforce", "audit"])}`]: "baseline" };
  draft.changes.push(({ client }) =>
    client.patch(resources.namespaces, { name: draft.namespace }, "merge", { metadata: { labels } })
  );
}

/** Two pods on the drained node share a volume, and one other node is in its zone. */
function sharedDisk(draft: DisruptionDraft, app: string): void {
  draft.loss = "drain";
  draft.target = draft.nodeName(0);
  draft.nodes.forEach(({ metadata = {} }, i) => {
    metadata.annotations = { [attachesAnnotation]: "true" };
    metadata.labels = { ...metadata.labels, [zoneLabel]: i < 2 ? "zone-a" : "zone-b" };
  });
  const spec = {
    accessModes: [pick(draft.random, ["ReadWriteOnce", "ReadWriteMany"])],
    resources: { requests: { storage: "1Gi" } },
    storageClassName: "disk",
  };
  draft.early.objects.push(draft.object("v1 PersistentVolumeClaim", app, { spec }));
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: app } }];
  draft.addWorkload("Deployment", app, { replicas: 2, isEarly: true, pod: { volumes } });
  draft.addBudget(app, [null, oneAtATime, oneAtATime, oneAtATime]);
}

export const replacementFeatures: readonly Feature[] = [
  stuckRollout,
  resizedPods,
  addedToleration,
  addedLabel,
  deletedAccount,
  podSecurityLabel,
  sharedDisk,
];
