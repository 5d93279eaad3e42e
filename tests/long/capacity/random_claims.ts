/** Draws two versions of a chart whose claims an upgrade may delete, and the edits that somebody makes between them. */
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apart, hostLabel, objectOf, requesting, workload } from "../../kit/objects.ts";
import { type Choose, chooser } from "../../kit/random.ts";
import { releaseName } from "./random_release.ts";
import { hostDrivers } from "./real_storage.ts";

/** Runs kubectl in the namespace of a case, and returns its output. */
type Kubectl = (...args: string[]) => Promise<string>;

export interface ClaimsCase {
  readonly namespace: string;
  readonly description: string;
  readonly installed: readonly KubeObject[];
  readonly upgraded: readonly KubeObject[];
  /** The claims that the next version has left to a file of their own, which somebody applies before the upgrade. */
  readonly moved: readonly KubeObject[];
  /** Whether that file has kept Helm's comment when it is given beside Helm's output. */
  readonly isCopied: boolean;
  /** Changes the installed objects before the dump. */
  readonly edit: (kubectl: Kubectl) => Promise<void>;
  /**
   * An answer may name these claims or not. They have a second owner, or they are terminating already and the next
   * version may not use them.
   */
  readonly undecided: ReadonlySet<string>;
}

type Part = Omit<ClaimsCase, "namespace" | "isCopied">;

export const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "local", {
  provisioner: hostDrivers.unlimited,
  volumeBindingMode: "WaitForFirstConsumer",
});

const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  storageClassName: "local",
  resources: { requests: { storage: "1Gi" } },
};
const resourcePolicy = "helm.sh/resource-policy";
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

function withPolicy(object: KubeObject, policy: string | undefined): KubeObject {
  const annotations = policy === undefined ? {} : { annotations: { [resourcePolicy]: policy } };
  return { ...object, metadata: { ...object.metadata, ...annotations } };
}

function podSpecOf(namespace: string, more: Partial<PodSpec> = {}): PodSpec {
  return requesting(0.1, { nodeSelector: { [hostLabel]: namespace }, ...more });
}

/** The edits that apply to any object of a chart that has a claim or is one. */
async function editInCommon(kubectl: Kubectl, edit: string, object: string, claim: string): Promise<void> {
  if (edit === "annotated") await kubectl("annotate", "--overwrite", object, `${resourcePolicy}=keep`);
  if (edit === "unannotated") await kubectl("annotate", object, `${resourcePolicy}-`);
  if (edit === "claim deleted") await kubectl("delete", "pvc", claim, "--wait=false");
}

function statedClaimOf(choose: Choose, namespace: string, name: string): Part {
  const policy = choose(undefined, undefined, undefined, "keep", "Keep");
  // Helm 4 refuses to overwrite a value that another manager has changed.
  const edit = choose(
    "none",
    "none",
    "none",
    policy === "Keep" ? "none" : "annotated",
    "unannotated",
    "claim deleted",
    "orphaned",
    "disowned",
    "kept by an earlier file",
  );
  // Helm would wait for good to delete a hook that a pod mounts.
  const hookChange = edit === "claim deleted" ? [] : ["made a hook" as const];
  // Orphans stay for good unless a workload of the next version adopts them.
  const change = edit === "orphaned"
    ? "kept"
    : edit === "disowned" || edit === "kept by an earlier file"
    ? "moved"
    : choose("kept", "dropped", "dropped", "renamed", "unmounted", "moved", "moved", ...hookChange);
  const isMounted = edit === "claim deleted" || edit === "orphaned" ||
    change !== "made a hook" && choose(true, true, false);
  const claim = (claimName: string) =>
    withPolicy(objectOf("v1", "PersistentVolumeClaim", claimName, { spec: claimSpec }), policy);
  const deployment = (...claims: string[]) => {
    const volumes = claims.map((claimName) => ({ name: "data", persistentVolumeClaim: { claimName } }));
    const strategy = { type: "Recreate" };
    return isMounted
      ? [
        workload(
          "Deployment",
          `${namespace}/${name}`,
          1,
          podSpecOf(namespace, { volumes, ...apart(name, hostLabel) }),
          { strategy },
        ),
      ]
      : [];
  };
  const first = `${name}-files`;
  const second = `${name}-next`;
  const installed = [claim(first), ...deployment(first)];
  const inFile = objectOf("v1", "PersistentVolumeClaim", first, { spec: claimSpec });
  const versions = {
    kept: installed,
    dropped: [],
    renamed: [claim(second), ...deployment(second)],
    unmounted: deployment(),
    moved: deployment(first),
    "made a hook": [{ ...claim(first), metadata: { name: first, annotations: { "helm.sh/hook": "pre-upgrade" } } }],
  };
  return {
    description: `${name}: a claim, policy ${policy}, edit ${edit}, ${change}`,
    installed,
    upgraded: versions[change],
    moved: change === "moved" ? [inFile] : [],
    async edit(kubectl) {
      await editInCommon(kubectl, edit, `pvc/${first}`, first);
      if (edit === "orphaned") await kubectl("delete", "deploy", name, "--cascade=orphan");
      const annotate = (...changes: string[]) => kubectl("annotate", "--overwrite", `pvc/${first}`, ...changes);
      if (edit === "disowned") await annotate("meta.helm.sh/release-name-", "meta.helm.sh/release-namespace-");
      if (edit !== "kept by an earlier file") return;
      // The next `kubectl apply` removes what the last one has stated.
      await annotate(`${resourcePolicy}=keep`, `${lastApplied}=${JSON.stringify(withPolicy(inFile, "keep"))}`);
    },
    undecided: new Set(edit === "claim deleted" && change !== "kept" ? [first] : []),
  };
}

function statefulSetOf(choose: Choose, namespace: string, name: string): Part {
  const retention = { whenDeleted: choose("Delete", "Delete", "Retain"), whenScaled: choose("Delete", "Retain") };
  const templates = choose(["data"], ["data"], ["data", "logs"]);
  const replicas = choose(1, 1, 2, 3);
  const start = choose(0, 0, 0, 4);
  const policy = choose(undefined, undefined, undefined, undefined, "keep");
  const policyOfClaims = choose(undefined, undefined, "keep");
  const change = choose(
    "kept",
    "dropped",
    "renamed",
    "renamed",
    "shrunk",
    "shrunk",
    "shifted",
    "relabelled",
    "made a Deployment",
    "claim reused",
    "made a hook",
  );
  const stays = change === "kept" || change === "shrunk" || change === "shifted" || change === "relabelled";
  // Helm 4 refuses to overwrite the fields that another manager has set.
  const editsOfSpec = stays
    ? ["orphaned", "orphaned", "policy patched", "policy patched"]
    : ["retention switched", "scaled down"];
  // A selector is immutable, so only a new StatefulSet can have another.
  const edit = change === "relabelled"
    ? "orphaned"
    : choose("none", "none", "annotated", "unannotated", "claim deleted", "second owner", ...editsOfSpec);
  // A second copy of such a pod has no room on the only node.
  const spec = podSpecOf(namespace, replicas === 1 && change === "kept" ? apart(name, hostLabel) : {});
  const statefulSet = (setName: string, count: number, more: object = {}) =>
    withPolicy(
      workload("StatefulSet", `${namespace}/${setName}`, count, spec, {
        podManagementPolicy: "Parallel",
        ordinals: { start },
        ...edit !== "policy patched" && { persistentVolumeClaimRetentionPolicy: retention },
        volumeClaimTemplates: templates.map((each) =>
          withPolicy({ metadata: { name: each }, spec: claimSpec } as KubeObject, policyOfClaims)
        ),
        ...more,
      }),
      policy,
    );
  const installed = [statefulSet(name, replicas)];
  const firstClaim = `data-${name}-${start}`;
  const mounting = (claimName: string) => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName } }];
    return workload("Deployment", `${namespace}/${name}-reader`, 1, podSpecOf(namespace, { volumes }));
  };
  const labels = { app: `${name}-next` };
  const versions = {
    kept: installed,
    dropped: [],
    renamed: [statefulSet(`${name}-next`, replicas)],
    shrunk: [statefulSet(name, replicas - 1), ...choose([], [], [mounting(`data-${name}-${start + replicas - 1}`)])],
    shifted: [statefulSet(name, replicas, { ordinals: { start: start + 1 } })],
    relabelled: [
      statefulSet(name, replicas, { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } }),
    ],
    "made a hook": installed.map((each) => ({
      ...each,
      metadata: { ...each.metadata, annotations: { "helm.sh/hook": "pre-upgrade" } },
    })),
    "claim reused": [mounting(firstClaim)],
    "made a Deployment": [workload("Deployment", `${namespace}/${name}`, 1, podSpecOf(namespace))],
  };
  const isOwnedTwice = edit === "second owner" && change !== "kept" &&
    retention[stays ? "whenScaled" : "whenDeleted"] === "Delete";
  const patch = (kubectl: Kubectl, spec: object) =>
    kubectl("patch", "sts", name, "--type=merge", `--patch=${JSON.stringify({ spec })}`);
  return {
    description: `${name}: a StatefulSet, ${Object.values(retention)}, policy ${policy}, edit ${edit}, ${change}`,
    installed,
    upgraded: versions[change],
    moved: [],
    async edit(kubectl) {
      await editInCommon(kubectl, edit, `sts/${name}`, firstClaim);
      if (edit === "orphaned") await kubectl("delete", "sts", name, "--cascade=orphan");
      if (edit === "policy patched") await patch(kubectl, { persistentVolumeClaimRetentionPolicy: retention });
      if (edit === "scaled down") await patch(kubectl, { replicas: replicas - 1 });
      if (edit === "retention switched") {
        const whenDeleted = retention.whenDeleted === "Delete" ? "Retain" : "Delete";
        await patch(kubectl, { persistentVolumeClaimRetentionPolicy: { whenDeleted } });
      }
      if (edit !== "second owner") return;
      const uid = await kubectl("create", "configmap", name, "--output=jsonpath={.metadata.uid}");
      const metadata = { ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name, uid }] };
      await kubectl("patch", "pvc", firstClaim, `--patch=${JSON.stringify({ metadata })}`);
    },
    undecided: new Set(edit === "claim deleted" && change !== "kept" || isOwnedTwice ? [firstClaim] : []),
  };
}

export function claimsCaseOf(seed: number): ClaimsCase {
  const choose = chooser(seed);
  const namespace = `case-${seed}`;
  const parts = ["a", "b", "c"].slice(choose(0, 1, 2))
    .map((name) => choose(statedClaimOf, statefulSetOf, statefulSetOf)(choose, namespace, name));
  // Both commands need a workload, so every version has one.
  const web = (name: string) => workload("Deployment", `${namespace}/${name}`, 1, podSpecOf(namespace));
  const labels = choose<Record<string, string>>(
    { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": releaseName },
    { heritage: "Helm", release: releaseName },
    { "app.kubernetes.io/instance": releaseName },
    { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "other" },
    {},
  );
  const labelled = (object: KubeObject) => ({ ...object, metadata: { ...object.metadata, labels } });
  return {
    namespace,
    description: parts.map(({ description }) => description).join("; "),
    installed: [web("web"), ...parts.flatMap(({ installed }) => installed)].map(labelled),
    upgraded: [web(choose("web", "site")), ...parts.flatMap(({ upgraded }) => upgraded)].map(labelled),
    moved: parts.flatMap(({ moved }) => moved),
    isCopied: choose(false, true),
    async edit(kubectl) {
      for (const { edit } of parts) await edit(kubectl);
    },
    undecided: new Set(parts.flatMap(({ undecided }) => [...undecided])),
  };
}
