import type { CoreV1Event } from "../../../../../api/gen/types.ts";
import type { KubeObject } from "../../../../../api/meta.ts";
import { events } from "../../../../../api/resources.ts";
import { CommandError } from "../../types.ts";
import { kindText } from "../discovery.ts";
import { kubectlError } from "../errors.ts";
import { eventAge, inOrder } from "../events.ts";
import { filenameFlag } from "../files.ts";
import { warnOfMarkedPods } from "../not_modelled.ts";
import {
  allNamespacesFlag,
  type Found,
  missingTypeText,
  nameText,
  selectObjects,
  selectorFlag,
  targetOf,
} from "../selection.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { describeAutoscaler } from "./autoscaler.ts";
import { describeConfigMap, describeSecret, describeServiceAccount } from "./data.ts";
import { layOut, type Lines, section } from "./layout.ts";
import { describeLimitRange, describeNamespace, describeQuota } from "./namespace.ts";
import { describeEndpoints, describeIngress, describeService } from "./network.ts";
import { describeNode } from "./node.ts";
import { describePod } from "./pod.ts";
import { describeBudget, describeNetworkPolicy } from "./policies.ts";
import { describeBinding, describeRole } from "./rbac.ts";
import { describeClaim, describeStorageClass, describeVolume } from "./volumes.ts";
import {
  describeCronJob,
  describeDaemonSet,
  describeDeployment,
  describeJob,
  describeReplicaSet,
  describeStatefulSet,
} from "./workloads.ts";

const describers = new Map(Object.entries<(object: KubeObject, session: KubectlSession) => Lines | Promise<Lines>>({
  pod: describePod,
  "deployment.apps": describeDeployment,
  "replicaset.apps": describeReplicaSet,
  "statefulset.apps": describeStatefulSet,
  "daemonset.apps": describeDaemonSet,
  "job.batch": describeJob,
  "cronjob.batch": describeCronJob,
  "horizontalpodautoscaler.autoscaling": describeAutoscaler,
  service: describeService,
  endpoints: describeEndpoints,
  "ingress.networking.k8s.io": describeIngress,
  node: describeNode,
  configmap: describeConfigMap,
  secret: describeSecret,
  serviceaccount: describeServiceAccount,
  namespace: describeNamespace,
  resourcequota: describeQuota,
  limitrange: describeLimitRange,
  persistentvolumeclaim: describeClaim,
  persistentvolume: describeVolume,
  "storageclass.storage.k8s.io": describeStorageClass,
  "networkpolicy.networking.k8s.io": describeNetworkPolicy,
  "poddisruptionbudget.policy": describeBudget,
  "role.rbac.authorization.k8s.io": describeRole,
  "rolebinding.rbac.authorization.k8s.io": describeBinding,
  "clusterrole.rbac.authorization.k8s.io": describeRole,
  "clusterrolebinding.rbac.authorization.k8s.io": describeBinding,
}));

const kindsWithoutEvents = [
  "Secret",
  "Namespace",
  "ResourceQuota",
  "LimitRange",
  "NetworkPolicy",
  "Role",
  "RoleBinding",
  "ClusterRole",
  "ClusterRoleBinding",
];

export const describe: KubectlCommand = {
  summary: "show objects in detail, with their events",
  examples: ["describe deployment web", "describe pods -l app=web", "describe node worker-1"],
  flags: { ...selectorFlag, ...filenameFlag, ...allNamespacesFlag, showEvents: {} },
  async run(session) {
    const { given } = session;
    if (given.operands.length === 0 && !given.text("filename")) throw kubectlError(missingTypeText("describe"));
    const chosen = await selectObjects(session, given.operands, { needsName: false });
    const texts = await Array.fromAsync(chosen, (found) => descriptionOf(session, found));
    if (texts.length > 0) {
      session.print(texts.join("\n\n\n"));
      return warnOfMarkedPods(session, chosen);
    }
    if (session.failures.length === 0) {
      return session.printError(
        given.isSet("allNamespaces") ? "No resources found" : `No resources found in ${session.namespace} namespace.`,
      );
    }
    // A name that no object has is taken for a prefix.
    const [kind = "", prefix, ...surplus] = given.operands;
    if (prefix === undefined || surplus.length > 0 || kind.includes("/")) return;
    for (const found of await selectObjects(session, [kind], { needsName: false })) {
      if (!targetOf(found.object).name.startsWith(prefix)) continue;
      session.failures.length = 0;
      session.print(`${await descriptionOf(session, found)}\n`);
      warnOfMarkedPods(session, [found]);
    }
  },
};

async function descriptionOf(session: KubectlSession, found: Found): Promise<string> {
  const { info, object } = found;
  const describer = describers.get(kindText(info));
  if (describer === undefined) {
    throw new CommandError(
      `Describing a ${info.kind} is not available in this console. Use kubectl get ${
        nameText(found)
      } -o yaml and kubectl events --for ${nameText(found)}.`,
    );
  }
  const lines = await describer(object, session);
  if (kindsWithoutEvents.includes(info.kind) || session.given.text("showEvents") === "false") return layOut(lines);
  const { name, namespace } = targetOf(object);
  const { items } = await session.client.list<CoreV1Event>(events, {
    namespace,
    fieldSelector: `involvedObject.kind=${info.kind},involvedObject.name=${name}`,
  });
  // A kubelet gives its node's name as the UID.
  const rows = inOrder(items).filter(({ involvedObject: { uid } }) =>
    uid === object.metadata?.uid || info.kind === "Node"
  ).map((each) => {
    const { type, reason, source, reportingComponent, involvedObject: { fieldPath }, message = "" } = each;
    return [
      type,
      reason,
      eventAge(each, session.now),
      source?.component || reportingComponent,
      (fieldPath ? `${fieldPath}: ` : "") + message.trim(),
    ].join("\t");
  });
  return layOut([
    lines,
    section(
      "Events",
      rows.length && ["Type\tReason\tAge\tFrom\tMessage", "----\t------\t----\t----\t-------", rows],
      "<none>",
    ),
  ]);
}
