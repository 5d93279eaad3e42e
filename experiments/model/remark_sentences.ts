/** The sentence of every remark. Rewording one changes no verdict and no blame, because no decision reads it. */
import { someOf } from "../objects/objects.ts";
import { counted } from "../report/text.ts";

/** One of the objects that a remark is about. */
export interface Mention {
  /** The name that `nameOf` gives it, such as `service/shop/web`. */
  readonly object: string;
  /** The part that is concerned: a field, a value such as a port, its kind, or another object that it needs. */
  readonly item?: string;
  /** The API's message, or another explanation that holds only for this object. */
  readonly reason?: string;
  /** The name of the workload that owns or needs the object. */
  readonly workload?: string;
}

const namesShown = 3;
const onlyMirrored =
  "The etcd pods on workers only mirror Sauropod's store, and the dump does not say where that runs.";

type Sentence<More = unknown> = (remark: More & { readonly about: readonly Mention[] }) => string;

/** These sentences need only the objects that the remark is about. */
export const plainSentences = {
  // The API and admission
  refused: ({ about }) =>
    `The API would refuse ${about.length === 1 ? "an object" : `${counted(about.length, "object")}, such as this`}: ${
      about[0]?.reason
    }.`,
  "unappliable-list": listing("Lists with a repeated or missing key, which server-side apply, as by Helm 4, refuses"),
  "quota-full-if-new": listing("A quota has no room for these, unless the cluster has them already"),
  "refused-if-new": listing("The API would refuse these, unless the cluster has them already", reasonAlone),
  "no-answer-from-api": listing("Not checked, because Sauropod's apiserver failed on them"),
  "taken-to-exist": listing("Taken to exist, although the input does not show them"),
  "webhooks-not-run": listing("Webhooks that may change or refuse the added objects, and are not run", itemAlone),
  "policies-not-evaluated": listing("Bindings of admission policies, which are not evaluated", itemAlone),
  "namespace-selector-assumed": listing("Namespaces whose node selector annotation is taken to be in force", itemAlone),
  "removed-kind-left-out": listing("Left out, because Kubernetes has removed their kinds"),
  "unknown-field": listing("Unknown fields, which kubectl and Helm 4 refuse"),

  "no-requests": ({ about }) =>
    `Such pods fit even on a node whose CPU and memory are all taken. To learn whether there is room for them, set the requests of ${
      listOf(about)
    }.`,

  // Updates and rollouts
  "omitted-fields-removed": () => "Fields that a template leaves out are taken to be removed.",
  "update-partly-checked"({ about }) {
    const uncompared = about.length === 0
      ? ""
      : `, and these were not compared with the cluster's: ${someOf(about.map(inFull), namesShown)}`;
    return `Not every reason to refuse an update is checked${uncompared}; ` +
      "`kubectl apply --server-side --force-conflicts --dry-run=server` asks the API itself.";
  },
  "rollout-may-stick": listing("Rollouts that may get stuck, because a step finds no free node or quota"),
  "strategy-keeps-settings": listing(
    "Server-side apply, as by Helm 4, refuses the new strategy of these, unless you remove their rollingUpdate first",
  ),
  "claim-annotations-change": listing(
    "StatefulSets whose claim templates have other annotations than in the input, a change that the API refuses unless the input is merely redacted",
  ),
  "job-may-change": listing("Jobs whose variables, arguments or annotations may change, which the API refuses"),
  "recreated": listing("Taken to be deleted first, because the cluster has them and they hardly allow a change"),
  "pod-stays": listing("Pods that stay, unless the API refuses a manifest that omits a field"),
  "incomplete-in-input": listing("Not compared with the cluster's version, which is incomplete in the input"),
  "default-class-kept": listing("Claims that got the default class, which no later manifest is taken to have stated"),
  "replicas-kept": listing(
    "Taken to keep their number of replicas, which becomes 1 if the earlier manifests stated it",
  ),
  "fields-changed-by-others": listing(
    "Fields that others have changed, which stay unless the chart states them, and then need Helm 4's --force-conflicts",
  ),
  "fields-added-by-others": listing(
    "Fields that others may have added, which would stay although this answer leaves them out",
  ),
  "pod-not-replaced": listing("Pending pods and unready ones that the update replaces only if you delete them"),
  "grows-below-partition": listing(
    "StatefulSets that grow below their partition, where new pods use an earlier template that is not checked",
  ),
  "ordinals-exchanged": listing(
    "StatefulSets that lose some ordinals and gain others, so that they need room for new pods before the old ones end",
  ),
  "paused": listing("Paused Deployments, which do not run the manifest's template until you resume them"),
  "rollout-unchecked": listing(
    "Rollouts that are not checked, because their pods have ResourceClaims, a PodGroup or a scheduling gate",
  ),
  "revision-quota-unchecked": listing("Rollouts that are not played, although a quota limits their revisions"),
  "surge-unchecked": listing("Whether a rollout has room for its extra pods is not checked"),
  "updated-by-hand": listing(
    "May be counted with their new pods, although they keep old ones until you delete those or resume the update",
  ),
  "rollout-assumed": listing("Taken to roll out, because the dump is redacted and may hide that nothing changes"),

  // Helm
  "labelled-as-other-release": listing("Labelled as another release's, which Helm would refuse to take over"),
  "release-secret-refused": listing("The API would refuse Helm's own Secret", reasonAlone),
  "deleted-keeps-room": listing("Workloads that keep their room, although helm upgrade would delete them"),
  "quota-before-deletion": listing("Pods that need quota before helm upgrade deletes a workload"),
  "namespace-lacking": listing("Namespaces that the cluster lacks, and Helm does not create"),
  "namespace-too-late": listing("Helm needs the release's namespace before the chart creates it", itemAlone),
  "owned-by-others": listing("Helm would refuse to take over these, which exist and are not the release's"),
  "helm-annotations-lacking": listing(
    "kubectl would update these, but Helm would refuse them, because they lack its annotations",
  ),
  "hook-exists": listing("Hooks that exist already, which Helm 3 refuses without before-hook-creation"),
  "needed-before-creation": listing("A hook needs these before Helm creates them"),
  "needed-from-earlier-revision": listing("A hook needs these from an earlier revision, which the input lacks"),
  "needed-hook-deleted": listing("Helm would delete these hooks once they succeed, and the pods need them"),
  "needed-object-deleted": listing("helm upgrade would delete these, which the pods need"),
  "operator-object-deleted": listing("helm upgrade would delete these, which an operator's pods use"),
  "account-may-be-deleted": listing("Accounts that the pods keep, and that helm upgrade may delete"),
  "mounted-hook-deleted": listing("Helm would wait to delete these hooks, which pods have mounted"),
  "held-hook-deleted": listing("With --wait, Helm would wait to delete these, which finished hooks hold"),
  "crd-deleted": listing("CRDs that helm upgrade would delete, with all their resources"),
  "probably-deleted": listing("helm upgrade probably deletes these, which the pods need and the chart lacks"),
  "perhaps-deleted": listing("Taken to stay, although helm upgrade deletes them if an earlier revision had them"),
  "second-installation": listing(
    "This is a second installation, and no upgrade (--release-name) of the namespace's release of that chart",
    itemAlone,
  ),
  "route-loses-service": listing("Routes whose Service the upgrade deletes"),
  "deleted-if-whole-chart": listing("Taken to stay, although helm upgrade deletes them if this is the whole chart"),

  // Custom resources
  "custom-refused": listing("The API would refuse these", withKeptDefinition),
  "crd-never-created": listing("Kinds whose CRDs the cluster lacks, and helm upgrade does not create", itemAlone),
  "custom-perhaps-refused": listing(
    "The API may refuse these, depending on whether their CRDs are updated",
    withKeptDefinition,
  ),
  "field-not-in-crd": listing("Fields that their CRDs lack or do not allow to be null, which Helm 4 refuses"),
  "field-not-in-kept-crd": listing(
    "helm upgrade keeps the old CRDs, so Helm 4 would refuse these fields, and Helm 3 drop them",
  ),
  "crd-overwritten": listing(
    "CRDs that differ from the cluster's, which Helm 4 refuses to overwrite if another made them",
  ),
  "crd-too-late": listing("Kinds that Helm needs before it creates or updates their CRDs", itemAlone),
  "crd-absent": listing("Kinds whose CRDs must exist, although the input does not show them", itemAlone),
  "crd-outdated": listing("helm upgrade keeps the old CRDs of these kinds, so add crd to the dump's kinds", itemAlone),
  "crd-unlisted": listing(
    "Kinds whose CRDs must exist and accept the resources, although the input does not show them",
    itemAlone,
  ),
  "crd-taken-to-be-new": listing(
    "Kinds that are checked against the chart's CRDs, although Helm may keep older ones",
    itemAlone,
  ),

  // Services
  "node-port-out-of-range": listing("Node ports outside the default range, which the API probably refuses", itemAlone),
  "ip-family-absent": listing("Services that require an IP family which no Service of the cluster has"),
  "allocation-moved": listing("Refused unless another Service of the manifests gives it up first", itemFor),
  "cluster-ip-far": listing("Cluster IPs far from those of the cluster's Services", itemAlone),
  "cluster-ip-assumed": listing("Cluster IPs that are taken to be in the cluster's range", itemAlone),

  // Storage
  "driver-full": listing("Claims that fit their driver's capacity one by one, but not together", itemAlone),
  "capacity-unreported": listing("Claims whose driver reports its capacity, which the input lacks", itemAlone),
  "driver-absent": listing("Claims whose CSI driver is on no node", itemAlone),
  "claim-has-selector": listing("Claims with a selector, for which drivers usually make no volume", itemAlone),
  "disk-not-shareable": listing("Claims for several nodes, whose driver usually makes volumes for one", itemAlone),
  "sharing-assumed": listing("Claims for several nodes, whose driver is taken to support that", itemAlone),
  "zone-assumed": listing(
    "Claims whose driver chooses a zone before the pod is scheduled, which is taken to suit the pod",
    itemAlone,
  ),
  "storage-class-lacking": listing("New claims that need a StorageClass, of which the input has none"),
  "volume-lacking": listing("These need a PersistentVolume that exists, of which the input has none"),

  // Scheduling
  "scheduler-unseen": listing("Schedulers that have placed no pod of the cluster, and may not run", itemAlone),
  "scheduling-gates": listing("Workloads whose pods wait until their scheduling gates are removed"),
  "scheduler-not-run": listing("Schedulers that are not run, and are taken to act as the default one", itemAlone),
  "pods-do-not-fit": ({ about: [workload] }) =>
    `In the cluster as it is now, ${workload?.object} does not get all its pods: ${workload?.reason}`,

  // The control plane
  "no-control-plane-node": () => "No control-plane node is left, so no pod can be scheduled.",
  "store-may-lose-quorum": () => `Sauropod's store may lose its quorum with the zone. ${onlyMirrored}`,
  "store-only-mirrored": () => onlyMirrored,
  "control-plane-assumed": () => "The other figures assume a working control plane.",
} satisfies Record<string, Sentence>;

interface QuorumFacts {
  readonly how: "removed" | "lost";
  /** The failures from before the loss, without which the count would be lower. */
  readonly alongWith: "unready nodes" | "unready pods" | null;
  readonly down: number;
  readonly all: number;
}

/** The remarks with these codes carry facts besides their objects. */
export interface FactsByCode {
  "kind-not-served": { readonly clusterVersion: string | undefined };
  "immutable-field-omitted": { readonly hasClassOfUnknownOrigin: boolean };
  "values-reused": { readonly release: string | undefined; readonly namespace: string };
  "helm-partly-checked": { readonly isUpgrade: boolean };
  "owned-by-sibling": {
    readonly sibling: { readonly name: string; readonly namespace: string };
    readonly resources: readonly string[];
  };
  "cluster-wide-unchecked": { readonly isUpgrade: boolean; readonly resources: readonly string[] };
  "owners-unchecked": { readonly isUpgrade: boolean };
  "custom-pods-not-counted": { readonly isUpgrade: boolean };
  "etcd-loses-quorum": QuorumFacts;
  "etcd-may-lose-quorum": QuorumFacts;
  "no-ready-component": { readonly component: string };
}

export const sentencesWithFacts: { [Code in keyof FactsByCode]: Sentence<{ readonly facts: FactsByCode[Code] }> } = {
  "kind-not-served": ({ about, facts }) =>
    `Kubernetes ${facts.clusterVersion} no longer serves the kinds of these: ${listOf(about)}.`,
  "immutable-field-omitted": ({ about, facts }) =>
    "Immutable fields that the manifests leave out, which the API refuses if the earlier ones had them" +
    (facts.hasClassOfUnknownOrigin ? " (a dump with --show-managed-fields shows that for a class)" : "") +
    `: ${listOf(about)}.`,
  "values-reused": ({ facts: { release, namespace } }) =>
    "This answer is for the chart's defaults, but helm upgrade without values reuses the release's: " +
    `give \`--values <(helm get values ${release} -n ${namespace} -o yaml)\`, or --reset-values.`,
  "helm-partly-checked"({ facts }) {
    const conflicts = facts.isUpgrade
      ? "Helm 4's conflicts with edited labels, annotations or CRDs and with edits that the input does not show, "
      : "";
    return `Not checked are ${conflicts}the templates' lookups, and Helm's own record of the release.`;
  },
  "owned-by-sibling": ({ about, facts: { sibling, resources } }) =>
    `The release ${sibling.name} in ${sibling.namespace} is of the same chart, and probably owns these ` +
    `(add ${resources} to the dump's kinds): ${listOf(about)}.`,
  "cluster-wide-unchecked"({ about, facts: { isUpgrade, resources } }) {
    const lead = isUpgrade
      ? "Cluster-wide objects whose owners and immutable fields are not checked"
      : "Cluster-wide objects that are taken to be new";
    return `${lead}: ${someOf(about.map(inFull), namesShown)} (add ${resources} to the dump's kinds).`;
  },
  "owners-unchecked": ({ about, facts }) =>
    `Kinds whose owners${facts.isUpgrade ? " and immutable fields" : ""} are not checked, since the input has none: ` +
    `${[...new Set(about.map(itemAlone))].join(", ")}.`,
  "custom-pods-not-counted": ({ about, facts }) =>
    `Added custom resources, whose pods are not counted: ${about.length}. ` +
    (facts.isUpgrade
      ? "Neither their quotas nor their immutable fields are checked."
      : "Their quotas are not checked."),
  "etcd-loses-quorum": ({ facts }) =>
    `${lostNodesText(facts)} ${facts.alongWith === "unready pods" ? "take" : "run"} ${facts.down} of ${facts.all} ` +
    "members of etcd, which loses its quorum, so no pod can be scheduled.",
  "etcd-may-lose-quorum": ({ facts }) =>
    `${lostNodesText(facts)} include ${facts.down} of ${facts.all} control-plane nodes. ` +
    "If etcd runs on those, it loses its quorum.",
  "no-ready-component": ({ facts }) => `No ready ${facts.component} is left, so no pod can be replaced.`,
};

/** Returns a sentence that ends with the first few names. */
function listing(lead: string, textOf = inFull): Sentence {
  return ({ about }) => `${lead}: ${listOf(about, textOf)}.`;
}

function listOf(about: readonly Mention[], textOf = inFull): string {
  return someOf([...new Set(about.map(textOf))].sort(), namesShown);
}

function inFull({ object, item, reason }: Mention): string {
  return `${item === undefined ? "" : `${item} of `}${object}${reason === undefined ? "" : ` (${reason})`}`;
}

function itemAlone({ object, item = object }: Mention): string {
  return item;
}

function itemFor({ object, item }: Mention): string {
  return `${item} for ${object}`;
}

function reasonAlone({ object, reason = object }: Mention): string {
  return reason;
}

/** The item is the cluster's CRD, if that refuses the object although the chart has a newer one. */
function withKeptDefinition({ object, item, reason }: Mention): string {
  return `${object}${item === undefined ? "" : ", for the CRD that helm upgrade keeps"} (${reason})`;
}

function lostNodesText({ how, alongWith }: QuorumFacts): string {
  if (alongWith === "unready nodes") return `The ${how} and the unready nodes`;
  return alongWith === null ? `The ${how} nodes` : `The ${how} nodes and unready pods`;
}
