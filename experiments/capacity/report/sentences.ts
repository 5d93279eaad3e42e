/**
 * This file has the sentence for each of the model's remarks.
 * Rewording a sentence changes no verdict and no blame, because no decision reads the text.
 */
import type { Mention, Remark, RemarkOf } from "../../model/remark.ts";
import type { FactsByCode, PlainCode, QuorumFacts } from "../../model/remark_codes.ts";
import { someOf } from "../../objects/objects.ts";
import { counted } from "../../report/text.ts";

const namesShown = 3;
const onlyMirrored =
  "The etcd pods on workers only mirror Sauropod's store, and the dump does not say where that runs.";
const bindingsLead = "Bindings of admission policies that may";
/** These are the shortest names that kubectl takes, so that the user can add them to the dump's command. */
const storageKindNames: Readonly<Record<string, string>> = {
  PersistentVolume: "pv",
  PersistentVolumeClaim: "pvc",
  StorageClass: "sc",
};

type Sentence<More = unknown> = (remark: More & { readonly about: readonly Mention[] }) => string | readonly string[];

/** These sentences need only the objects that the remark is about. */
const plainSentences: Record<PlainCode, Sentence> = {
  "not-modelled": withAdvice(listing("Not modelled"), "The figures are for the final state."),

  // The API and admission
  refused: ({ about }) =>
    `The API would refuse ${about.length === 1 ? "an object" : `${counted(about.length, "object")}, such as this`}: ${
      about[0]?.reason?.replace(/\.$/, "")
    }.`,
  "refused-without-helm": withAdvice(
    listing("An admission policy refuses these, unless Helm installs them"),
    "Give --add the chart if it does.",
  ),
  "refused-if-new": withAdvice(
    listing("The API would refuse these, unless the cluster has them already", reasonAlone),
    "Look for them with kubectl get, or add their kinds to the dump. A Secret named sh.helm.release is always new.",
  ),
  "no-answer-from-api": listing("Not checked, because Sauropod's apiserver failed on them"),
  "taken-to-exist": listing("Taken to exist, although the input does not show them"),
  "webhooks-not-run": unchecked("Webhooks that may change or refuse the added objects, and are not run"),
  "policies-absent": withAdvice(
    unchecked(`${bindingsLead} deny the added objects, and are not evaluated`),
    "The input lacks their policies, so give a dump that has validatingadmissionpolicies too.",
  ),
  "policies-may-deny": withAdvice(
    unchecked(`${bindingsLead} deny the added objects, and are not evaluated`),
    "Ask the cluster with kubectl apply --dry-run=server, for the manifests and for a pod of each workload. " +
      "Test a deletion with kubectl delete --dry-run=server. For a controller's requests, read the policy.",
  ),
  "policies-may-deny-evictions": withAdvice(
    unchecked(`${bindingsLead} deny the evictions of a drain, and are not evaluated`),
    "Ask the cluster with kubectl drain --dry-run=server.",
  ),
  "policies-may-deny-others": unchecked(`${bindingsLead} deny requests that are not checked`),
  "policies-may-deny-replacements": withAdvice(
    unchecked(`${bindingsLead} deny or change the replacements of evicted pods, and are not evaluated`),
    "Ask the cluster with kubectl create --dry-run=server, for a copy of such a pod.",
  ),
  "defaults-conflict": withAdvice(
    listing(
      "LimitRanges give these workloads different defaults, of which Kubernetes picks one at random for each pod",
    ),
    "Keep each default in one LimitRange, or state the value in the template.",
  ),
  "injection-of-fields": withAdvice(
    listing(
      "The pods of these workloads have a node selector, an affinity or a class that their template lacks, and that a webhook may give the new pods too",
    ),
    "Write it into the manifests, and ask again.",
  ),
  "injection-mixed": withAdvice(
    listing(
      "Only some revisions of these workloads have a further container, which a webhook may inject into the new pods too",
    ),
    "Ask again when their rollouts have finished.",
  ),
  "injection-changed": withAdvice(
    listing("These workloads have a new setting for a webhook that injects containers, and no webhook is called"),
    "Try a new pod with kubectl's --dry-run=server.",
  ),
  "injection-copied": withAdvice(
    listing(
      "No webhook is called, so the new pods of these workloads get the containers that were injected into their newest pod",
    ),
    "If an injector has changed since, restart one pod and dump again.",
  ),
  "defaults-in-doubt": withAdvice(
    listing(
      "These workloads may have requests or limits from a LimitRange that has changed or is gone, so their new pods may be refused",
    ),
    "State those values in the template, or try a new pod with kubectl's --dry-run=server. If the dump lacks limitranges, add them.",
  ),
  "unknown-field": withAdvice(listing("Unknown fields, which kubectl and Helm 4 refuse"), "Correct or remove them."),
  "field-disabled": withAdvice(
    listing("By default, the kubelets' version of Kubernetes drops these fields"),
    "Give your control plane's version with --kubernetes-version, or a newer one if it enables their feature gates.",
  ),
  "version-differs": withAdvice(
    listing("The kubelets' version of Kubernetes refuses or changes these objects", withReason),
    "Ask the cluster with kubectl apply --dry-run=server, because its control plane may be newer or have other feature gates.",
  ),
  "disk-not-stated": withAdvice(
    listing("No node states its ephemeral-storage, which these request"),
    "Add it to the nodes' allocatable resources or to the --node-shape of bench, as in ephemeral-storage=100Gi.",
  ),
  "claim-made-again": withAdvice(
    listing(
      "These claims are being deleted, so their data is lost when their pods end, and any claim that replaces one is empty",
    ),
    "Save that data first.",
  ),

  // Updates and rollouts
  "update-partly-checked"({ about }) {
    const uncompared = about.length === 0
      ? ""
      : `, and these objects were not compared with their versions in the cluster: ${
        someOf(about.map(inFull), namesShown)
      }`;
    return `Not every reason to refuse an update is checked${uncompared}; ` +
      "`kubectl apply --server-side --force-conflicts --dry-run=server` asks the API itself.";
  },
  "recovery-unchecked": listing("These have pods that are not ready now, and whether they recover is not checked"),
  "rollout-may-stick": withAdvice(
    listing("These workloads may get stuck during the rollouts, because a new pod may find no free node or quota"),
    "Make room, update one workload at a time, or let the rollout remove an old pod first (maxUnavailable). " +
      "If a quota on ReplicaSets or ControllerRevisions is full, raise it. " +
      "Room does not help if the old pods keep the new one away, by anti-affinity, a host port or a ReadWriteOncePod claim.",
  ),
  "neighbour-may-start": withAdvice(
    listing(
      "These other workloads lack pods, which may start at any time and take the quota or the nodes that yours need",
    ),
    "Let those pods start or scale their workloads down, and ask again with a new dump.",
  ),
  "recreated": listing(
    "These Jobs are counted as if they ran again, although that happens only if they are deleted first",
  ),
  "disk-may-be-held": withAdvice(
    listing("A new pod may never start, because a pod on another node may hold one of these ReadWriteOnce claims"),
    "Use a ReadWriteMany volume, or only one pod for each claim. A Deployment then also needs the strategy Recreate, or maxSurge 0.",
  ),
  "driver-may-be-missing": withAdvice(
    listing(
      "A new pod may never start, because it may get a node that lacks the CSI driver that these claims or workloads need",
    ),
    "Start the driver on those nodes first, or keep the pods off them.",
  ),
  "volume-may-not-mount": unchecked(
    "A pod may never start, because Kubernetes may refuse the volumes of these claims",
  ),
  "volume-not-bound": unchecked("These claims do not get the volumes that they name"),
  "storage-assumed": listing(
    "No storage driver or kubelet runs, so the volumes of these are taken to be provisioned and mounted",
  ),
  "volumes-partly-known"({ about }) {
    const names = about.map(({ object }) => storageKindNames[object] ?? object);
    const list = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(names);
    return `Storage is not fully checked: the dump lacks some ${list}.`;
  },
  "surge-unchecked": listing("Whether a rollout has room for its extra pods is not checked"),

  // Helm
  "release-secret-refused": listing("The API would refuse Helm's own Secret", reasonAlone),
  "cluster-wide-unchecked": listing("The dump lacks the kinds of these, so no other release is taken to own them"),
  "owned-by-others": withAdvice(
    listing("Helm would refuse to take over these, which exist and are not the release's"),
    "Rename them in the chart, or leave them out with its values.",
  ),
  "needed-before-creation": withAdvice(
    listing("A hook needs these before Helm creates them"),
    "Make each of them a hook too, with a lower helm.sh/hook-weight.",
  ),
  "needed-from-earlier-revision": listing("A hook needs these from an earlier revision, which the input lacks"),
  "needed-hook-deleted": withAdvice(
    listing("Helm would delete these hooks once they succeed, and the pods need them", itemAlone),
    "Remove their policy hook-succeeded.",
  ),
  "second-installation": withAdvice(
    listing("This is a second installation of the chart, beside these releases of the namespace", itemAlone),
    "To upgrade one, give --release-name.",
  ),
  "route-loses-service": withAdvice(
    listing("The upgrade deletes the Service of these routes, so their requests fail"),
    "Keep that Service, or change the routes.",
  ),
  "claim-deleted": withAdvice(
    listing("The update may delete these claims, and their data may be lost"),
    "To keep a claim, first annotate it in the cluster with helm.sh/resource-policy=keep, or set its StatefulSet's retention policy to Retain.",
  ),

  // Custom resources
  "custom-refused": listing("The API would refuse these", withReason),

  // Storage
  "driver-full": listing("Claims that fit their driver's capacity one by one, but not together", itemAlone),
  "capacity-unreported": listing("Claims whose driver reports its capacity, which the input lacks", itemAlone),
  "claim-has-selector": listing("Claims with a selector, for which drivers usually make no volume", itemAlone),
  "disk-not-shareable": listing("Claims for several nodes, whose driver usually makes volumes for one", itemAlone),
  "zone-assumed": listing(
    "Claims whose driver chooses a zone before the pod is scheduled, which is taken to suit the pod",
    itemAlone,
  ),
  "disk-still-attached": withAdvice(
    listing("The disks of these claims are still attached to a node without their pod, so a new pod may have to wait"),
    "Ask again when their VolumeAttachments are gone.",
  ),
  "preemption-keeps-disks": withAdvice(
    listing("These workloads preempt pods with disks, which does not help if the node has reached its limit of disks"),
    "Compare that node's VolumeAttachments with the limit in its CSINode.",
  ),

  // Scheduling
  "spread-counts-lost-nodes": withAdvice(
    listing("While the lost Nodes are only unreachable, a required spread counts them and keeps pods of these Pending"),
    "Set its nodeTaintsPolicy to Honor.",
  ),
  "pods-do-not-fit": ({ about: [workload] }) =>
    `In the cluster as it is now, ${workload?.object} does not get all its pods: ${workload?.reason}`,

  // The control plane
  "no-control-plane-node": () => "No control-plane node is left, so no pod can be scheduled.",
  "store-may-lose-quorum": () => `Sauropod's store may lose its quorum with the zone. ${onlyMirrored}`,
  "store-only-mirrored": () => onlyMirrored,
  "control-plane-assumed": () => "The other figures assume a working control plane.",
};

const sentencesWithFacts: { [Code in keyof FactsByCode]: Sentence<{ readonly facts: FactsByCode[Code] }> } = {
  "kind-not-served": ({ about, facts }) =>
    `Kubernetes ${facts.clusterVersion} no longer serves the kinds of these: ${listOf(about)}.`,
  "values-reused": ({ facts: { release, namespace } }) =>
    "This answer is for the chart's defaults, but helm upgrade without values reuses the release's: " +
    `give \`--values <(helm get values ${release} -n ${namespace} -o yaml)\`, or --reset-values.`,
  "helm-partly-checked"({ facts }) {
    const conflicts = facts.isUpgrade
      ? "Helm 4's conflicts with edited labels, annotations or CRDs and with edits that the input does not show, "
      : "";
    const assumed = facts.isUpgrade
      ? "ends with a deployed revision and has no failed one, and that you upgrade without --reuse-values"
      : "finds no release";
    return `This answer does not check ${conflicts}the templates' lookups, Helm's timeout, or Helm's own record of ` +
      `the release. It assumes that helm history ${assumed}.`;
  },
  "order-matters": ({ facts }) =>
    `The answer depends on the order in which the pods arrive: in ${facts.failed} of ${facts.tried} orders, a pod finds no node.`,
  "dump-lacks-pods": ({ facts }) => facts.sentences,
  "dump-incomplete": ({ facts }) => facts.sentences,
  "pods-unchecked": ({ facts }) => `${counted(facts.count, "pod")} without a node could not be checked.`,
  "no-requests": ({ about, facts: { count, placed } }) => [
    `${count} of ${counted(placed, "placed pod")} ${count === 1 ? "requests" : "request"} no CPU and no memory.`,
    "Such pods fit even on a node whose CPU and memory are all taken. To learn whether there is room for them, " +
    `set the requests of ${listOf(about)}.`,
  ],
  "etcd-loses-quorum": ({ facts }) =>
    `${lostNodesText(facts)} ${facts.alongWith === "unready pods" ? "take" : "run"} ${facts.down} of ${facts.all} ` +
    "members of etcd, which loses its quorum, so no pod can be scheduled.",
  "etcd-may-lose-quorum": ({ facts }) =>
    `${lostNodesText(facts)} include ${facts.down} of ${facts.all} control-plane nodes. ` +
    "If etcd runs on those, it loses its quorum.",
  "no-ready-component": ({ facts }) => `No ready ${facts.component} is left, so no pod can be replaced.`,
};

export function sentenceOf(remark: Remark): string {
  return sentencesOf(remark).join(" ");
}

/** The text of an answer may put each of these on a line of its own. */
export function sentencesOf(remark: Remark): readonly string[] {
  return ["facts" in remark ? sentenceWithFacts(remark) : plainSentences[remark.code](remark)].flat();
}

function sentenceWithFacts<Code extends keyof FactsByCode>(remark: RemarkOf<Code>): ReturnType<Sentence> {
  return sentencesWithFacts[remark.code](remark);
}

/** Returns a sentence that ends with the first few names. */
function listing(lead: string, textOf = inFull): Sentence {
  return ({ about }) => `${lead}: ${listOf(about, textOf)}.`;
}

/** Returns a sentence that names every webhook or binding, since any of them may be the one that refuses. */
function unchecked(lead: string): Sentence {
  return ({ about }) => {
    const groups = Array.from(
      Map.groupBy(about, ({ reason }) => reason),
      ([reason, own]) => `${[...new Set(own.map(itemAlone))].join(", ")}${reason === undefined ? "" : ` (${reason})`}`,
    );
    return `${lead}: ${groups.join("; ")}.`;
  };
}

function withAdvice(sentence: Sentence, advice: string): Sentence {
  return (remark) => `${sentence(remark)} ${advice}`;
}

function listOf(about: readonly Mention[], textOf = inFull): string {
  return someOf([...new Set(about.map(textOf))].sort(), namesShown);
}

function inFull({ object, item, reason }: Mention): string {
  return `${item === undefined ? "" : `${item} of `}${object}${reason === undefined ? "" : ` (${reason})`}`;
}

function withReason({ object, reason }: Mention): string {
  return `${object} (${reason})`;
}

function itemAlone({ object, item = object }: Mention): string {
  return item;
}

function reasonAlone({ object, reason = object }: Mention): string {
  return reason;
}

function lostNodesText({ how, alongWith }: QuorumFacts): string {
  if (alongWith === "unready nodes") return `The ${how} and the unready nodes`;
  return alongWith === null ? `The ${how} nodes` : `The ${how} nodes and unready pods`;
}
