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
const removeKeptField = "Undo that edit with kubectl edit first, or make the manifests agree with it.";
const bindingsLead = "Bindings of admission policies that may";
/** These are the shortest names that kubectl takes, so that the user can add them to the dump's command. */
const storageKindNames: Readonly<Record<string, string>> = {
  CSIDriver: "csidrivers",
  CSINode: "csinodes",
  PersistentVolume: "pv",
  PersistentVolumeClaim: "pvc",
  StatefulSet: "sts",
  StorageClass: "sc",
  VolumeAttachment: "volumeattachments",
};

type Sentence<More = unknown> = (remark: More & { readonly about: readonly Mention[] }) => string;

const helmDeletes =
  "Helm deletes only those that helm get manifest shows for the revision that helm history calls deployed, or else the last.";

/** These sentences need only the objects that the remark is about. */
const plainSentences: Record<PlainCode, Sentence> = {
  // The API and admission
  refused: ({ about }) =>
    `The API would refuse ${about.length === 1 ? "an object" : `${counted(about.length, "object")}, such as this`}: ${
      about[0]?.reason?.replace(/\.$/, "")
    }.`,
  "unappliable-list": withAdvice(
    listing("Lists with a repeated or missing key, which Helm 4 and server-side apply refuse"),
    "Give each item a key of its own.",
  ),
  "quota-full-if-new": withAdvice(
    listing("A quota has no room for these, unless the cluster has them already"),
    "Look for them with kubectl get, or add their kinds to the dump. A Secret named sh.helm.release is Helm's record of a revision, and always new.",
  ),
  "quota-counts-finished": withAdvice(
    listing("A quota may refuse pods or Jobs later, because it also counts the finished ones of these"),
    "Raise its count/pods or count/jobs.batch, or limit pods instead.",
  ),
  "refused-without-helm": withAdvice(
    listing("An admission policy refuses these, unless Helm installs them"),
    "Give --add the chart if it does.",
  ),
  "refused-if-new": withAdvice(
    listing("The API would refuse these, unless the cluster has them already", reasonAlone),
    "Look for them with kubectl get.",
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
  "policies-not-evaluated": unchecked(
    `${bindingsLead} refuse or change the added objects, and are not evaluated`,
  ),
  "policies-may-deny-replacements": withAdvice(
    unchecked(`${bindingsLead} deny the replacements of evicted pods, and are not evaluated`),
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
  "replacement-policies-not-evaluated": unchecked(
    `${bindingsLead} refuse or change the replacements of evicted pods, and are not evaluated`,
  ),
  "namespace-selector-assumed": listing(
    "The answer assumes that your cluster limits new pods to the node selector in the annotations of these namespaces",
    itemAlone,
  ),
  "removed-kind-left-out": listing("Left out, because Kubernetes has removed their kinds"),
  "unknown-field": withAdvice(listing("Unknown fields, which kubectl and Helm 4 refuse"), "Correct or remove them."),
  "field-disabled": withAdvice(
    listing("By default, the kubelets' version of Kubernetes drops these fields"),
    "Give your control plane's version with --kubernetes-version, or a newer one if it enables their feature gates.",
  ),
  "version-differs": withAdvice(
    listing("The kubelets' version of Kubernetes refuses or changes these objects", withReason),
    "Ask the cluster with kubectl apply --dry-run=server, because its control plane may be newer or have other feature gates.",
  ),

  "no-requests": ({ about }) =>
    `Such pods fit even on a node whose CPU and memory are all taken. To learn whether there is room for them, set the requests of ${
      listOf(about)
    }.`,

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
  "omitted-fields-removed": () => "Fields that a template leaves out are taken to be removed.",
  "update-partly-checked"({ about }) {
    const uncompared = about.length === 0
      ? ""
      : `, and these objects were not compared with their versions in the cluster: ${
        someOf(about.map(inFull), namesShown)
      }`;
    return `Not every reason to refuse an update is checked${uncompared}; ` +
      "`kubectl apply --server-side --force-conflicts --dry-run=server` asks the API itself.";
  },
  "storage-may-change": withAdvice(
    listing("The API refuses a change to the path, handle or parameters of these, which the dump hides"),
    "Give a dump that is not redacted, or use --kubeconfig.",
  ),
  "recovery-unchecked": listing("These have pods that are not ready now, and whether they recover is not checked"),
  "being-deleted": withAdvice(
    listing("The cluster is deleting these objects, and applying their manifests does not stop that"),
    "Wait until they are gone, and ask again with a new dump.",
  ),
  "storage-changes": withAdvice(
    listing("The manifests change what these volumes or classes offer to claims and nodes, which is not modelled"),
    "State their present values, or apply those changes first and ask again with a new dump.",
  ),
  "claim-enters-quota": withAdvice(
    listing("These claims get another VolumeAttributesClass, and whether its quota has room for them is not checked"),
    "Ask the API with kubectl apply --dry-run=server.",
  ),
  "pending-claim-may-bind": withAdvice(
    listing("These waiting claims may get a volume that the manifests bring or name, which is not modelled"),
    "Apply the volumes and claims first, and ask again with a new dump.",
  ),
  "volume-choice-uncertain": withAdvice(
    listing("Which volumes these claims get depends on an order that Kubernetes does not guarantee"),
    "Give each of them a volumeName, and reserve that volume with a claimRef.",
  ),
  "volume-guessed": withAdvice(
    listing("The dump does not say which volumes these claims have, and the answer may depend on that"),
    "Add each claim's volumeName to the dump. If one has no volume yet, add its class, or dump again when it is bound.",
  ),
  "expansion-assumed": withAdvice(
    listing("These claims grow, which their StorageClass is taken to allow"),
    "To check that, add storageclasses to the dump.",
  ),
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
  "neighbour-placed-first": withAdvice(
    listing("These other workloads have pending pods that use claims and now find a node, before or after yours"),
    "Ask again with a new dump when they have started, which can take five minutes.",
  ),
  "neighbour-storage-lacking": withAdvice(
    listing(
      "The pending pods of these other workloads take room, but the dump does not show whether they get a volume",
    ),
    "Add their claims, volumes and StorageClasses to the dump.",
  ),
  "neighbour-may-get-volume": withAdvice(
    listing(
      "These claims of other workloads may get a volume at any time, and their pods may then take the room that yours need",
    ),
    "Apply any volumes first, and ask again with a new dump when those pods have started, which can take five minutes.",
  ),
  "may-free-room": listing(
    "These terminating pods and unfinished rollouts count as they are, but may soon free room or quota",
  ),
  "neighbour-lacks-pods": listing("These other workloads lack pods, which may take nodes before yours do"),
  "neighbour-taken-not-to-start": listing("These other workloads lack pods, which are taken never to start"),
  "strategy-keeps-settings": withAdvice(
    listing("Server-side apply, as by Helm 4, refuses the new strategy of these"),
    "First set its type, and rollingUpdate to null, in one kubectl patch.",
  ),
  "claim-annotations-change": withAdvice(
    listing(
      "StatefulSets whose claim templates have other annotations than the dump shows, which the API refuses to change",
    ),
    "Compare them with the cluster's, since the dump may be redacted.",
  ),
  "job-may-change": withAdvice(
    listing("Jobs whose variables, arguments or annotations may change, which the API refuses"),
    "If they do change, give the Jobs new names.",
  ),
  "pod-may-change": withAdvice(
    listing("Pods whose variables, arguments or volumes may change, which the API refuses"),
    "If they do change, delete the pods first.",
  ),
  "pod-has-other-fields": withAdvice(
    listing("The manifests may add, drop or clear a field of these pods, which the API would refuse"),
    "Ask the API with kubectl apply --dry-run=server, or delete the pods first.",
  ),
  "recreated": listing(
    "These Jobs are counted as if they ran again, although that happens only if they are deleted first",
  ),
  "pod-differs": withAdvice(
    listing("These pods have finished or differ from their manifests, and the API refuses most changes of a pod"),
    "Ask the API with kubectl apply --dry-run=server, or delete the pods first.",
  ),
  "pod-may-be-adopted": withAdvice(
    listing("A controller may adopt these pods, and then delete them or its own", withReason),
    "Give them labels that its selector does not match.",
  ),
  "orphan-may-be-adopted": withAdvice(
    listing("An added workload may adopt these instead of creating its own pods, or find their names taken"),
    "Check that its selector matches them. If it does, it needs no room for those replicas until it updates them.",
  ),
  "pod-stays": listing(
    "These pods are unchanged, unless their manifests drop a field that the control plane also sets, such as nodeName",
  ),
  "incomplete-in-input": listing("Not compared with the cluster's version, which is incomplete in the input"),
  "default-class-kept": listing(
    "Claims that got the default class are taken to keep it, which fails only if an earlier manifest stated that class",
  ),
  "disk-may-be-held": withAdvice(
    listing("A new pod may never start, because a pod on another node may hold one of these ReadWriteOnce claims"),
    "Use a ReadWriteMany volume, or only one pod for each claim. A Deployment then also needs the strategy Recreate, or maxSurge 0.",
  ),
  "disk-assumed-free": withAdvice(
    listing("Pods on two nodes may need these claims, and the input does not show whether their volumes allow that"),
    "They are taken to allow it. If one is a ReadWriteOnce disk, a pod may never start.",
  ),
  "driver-may-be-missing": withAdvice(
    listing(
      "A new pod may never start, because it may get a node that lacks the CSI driver that these claims or workloads need",
    ),
    "Start the driver on those nodes first, or keep the pods off them.",
  ),
  "driver-assumed": listing(
    "These claims or workloads are taken to find their CSI driver on their nodes, although the input does not show that",
  ),
  "volume-may-not-mount": unchecked(
    "A pod may never start, because Kubernetes may refuse a volume of these workloads",
  ),
  "claim-renewal-unchecked": listing(
    "Each new pod of these rollouts needs a new ephemeral volume, and whether it gets one is not checked",
  ),
  "storage-may-be-absent": listing(
    "A volume may need one of these, which Helm deletes, or creates only after a hook with a new claim",
  ),
  "taken-as-new": withAdvice(
    listing("These are taken to be new, because the input has no object of their kinds"),
    "If one exists, the API refuses most changes to it. Add its kind to the dump to check that.",
  ),
  "volume-not-bound": unchecked("These claims do not get the volumes that they name"),
  "provisioning-unfinished": withAdvice(
    listing("These claims already wait for their provisioner, which may be stuck"),
    "Read their events with kubectl describe.",
  ),
  "storage-assumed": listing(
    "No storage driver or kubelet runs, so the volumes of these are taken to be provisioned and mounted",
  ),
  "volumes-partly-known"({ about }) {
    const names = about.map(({ object }) => storageKindNames[object] ?? object);
    const list = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(names);
    return `Storage is not fully checked: the dump has no ${list}.`;
  },
  "disk-on-several-nodes": listing(
    "ReadWriteOnce claims whose pods are now on several nodes, which a disk does not allow",
  ),
  "replicas-kept": listing(
    "These workloads state no replicas and are taken to keep their number, but drop to 1 if the earlier manifests stated one",
  ),
  "replicas-handed-over": withAdvice(
    listing(
      "These workloads seem to hand their replicas over to an autoscaler, so they probably drop to 1 pod and grow again",
    ),
    "The deleted pods may not return if other pods are pending, a node is cordoned or a quota is exceeded.",
  ),
  "fields-changed-by-others": withAdvice(
    listing(
      "Another program has changed these fields, so Helm 4 refuses the upgrade if the chart sets them",
    ),
    "Run helm upgrade with --force-conflicts, or put the cluster's values into the chart.",
  ),
  "fields-added-by-others": withAdvice(
    listing("Others may have added these fields, which an update keeps although this answer leaves them out"),
    "State them in the manifests, or remove them from the cluster.",
  ),
  "kept-field-refused": withAdvice(
    listing("The API would refuse these updates, because a field that somebody has set in the cluster stays"),
    removeKeptField,
  ),
  "kept-field-perhaps-refused": withAdvice(
    listing(
      "The API refuses these updates if a field that somebody has set in the cluster stays, which depends on the tool",
    ),
    removeKeptField,
  ),
  "omitted-field-perhaps-refused": withAdvice(
    listing("The API refuses these updates if a field that the manifests leave out was set by hand, and so stays"),
    "Take the dump with --show-managed-fields, which shows who set it.",
  ),
  "pod-not-replaced": withAdvice(
    listing("The update does not replace these pending or unready pods, and may wait for them"),
    "Delete them after the update.",
  ),
  "grows-below-partition": listing(
    "StatefulSets that grow below their partition, where new pods use an earlier template that is not checked",
  ),
  "ordinals-exchanged": listing(
    "StatefulSets that may need room for their new or pending pods before they delete the pods whose ordinals they lose",
  ),
  "paused": listing("Paused Deployments, which do not run the manifest's template until you resume them"),
  "rollout-unchecked": listing(
    "Rollouts that are not checked, because their pods have ResourceClaims, a PodGroup or a scheduling gate",
  ),
  "revision-quota-unchecked": listing(
    "A quota limits the revisions of these workloads, and their rollouts are not checked against it",
  ),
  "surge-unchecked": listing("Whether a rollout has room for its extra pods is not checked"),
  "updated-by-hand": listing(
    "These workloads may be counted with their new pods, but keep their old ones until you delete those or resume the update",
  ),
  "claim-quota-kept": listing(
    "These StatefulSets delete claims when they shrink, but this answer still counts those claims against the quota",
  ),
  "claim-scaled-away": withAdvice(
    listing("A StatefulSet deletes these claims when it shrinks, and their data may be lost"),
    "To keep them, set its whenScaled to Retain in the manifests.",
  ),
  "needed-claim-scaled-away": listing("Other pods need these claims, which a StatefulSet deletes when it shrinks"),
  "rollout-assumed": listing("Taken to roll out, because the dump is redacted and may hide that nothing changes"),

  // Helm
  "labelled-as-other-release": withAdvice(
    listing("Labelled as another release's, so Helm would refuse to take them over"),
    "Check --release-name.",
  ),
  "release-secret-refused": listing("The API would refuse Helm's own Secret", reasonAlone),
  "deleted-keeps-room": listing("These workloads still count, although helm upgrade would delete them"),
  "taken-as-deleted": listing("helm upgrade deletes these, unless a failed upgrade left them behind"),
  "deletion-needed": withAdvice(
    listing("The answer may depend on helm upgrade deleting these, which it keeps if a failed upgrade left them"),
    helmDeletes,
  ),
  "pending-may-stay": withAdvice(
    listing(
      "The manifests lack these. If helm upgrade deletes only some, a pending pod of the others may take the freed room",
    ),
    helmDeletes,
  ),
  "installation-may-have-failed": withAdvice(
    listing("The cluster has these hooks already, so an installation may have failed, and Helm would then upgrade"),
    "This answer is for helm install, whose hooks may differ. It holds if helm history finds no release.",
  ),
  "failed-field-may-stay": withAdvice(
    listing(
      "These workloads are not rolled out, and the chart leaves out a field that a failed upgrade may have added",
    ),
    "Helm 3 and --server-side=false keep such a field. The answer holds if helm history shows no failed revision.",
  ),
  "rule-deleted": withAdvice(
    listing("helm upgrade deletes these while pods are being created, so a pod may or may not be subject to them"),
    "Delete them first, and ask again with a new dump.",
  ),
  "terminating-holds-quota": listing("These terminating pods are counted against the quota, which they may soon free"),
  "quota-delayed": withAdvice(
    listing(
      "A quota takes a while to notice a deletion or a higher limit, so it may refuse these objects, which Helm and kubectl send only once",
    ),
    "Raise the quota beforehand.",
  ),
  "namespace-lacking": withAdvice(
    listing("Namespaces that the cluster lacks, and Helm does not create"),
    "Create them first.",
  ),
  "namespace-too-late": listing("Helm needs the release's namespace before the chart creates it", itemAlone),
  "owned-by-others": withAdvice(
    listing("Helm would refuse to take over these, which exist and are not the release's"),
    "Rename them in the chart, or leave them out with its values.",
  ),
  "helm-annotations-lacking": listing(
    "kubectl would update these, but Helm would refuse them, because they lack its annotations",
  ),
  "hook-exists": withAdvice(
    listing("Hooks that exist already, which Helm 3 refuses without before-hook-creation"),
    "Add that policy, or delete them.",
  ),
  "needed-before-creation": withAdvice(
    listing("A hook needs these before Helm creates them"),
    "Make each of them a hook too, with a lower helm.sh/hook-weight.",
  ),
  "needed-from-earlier-revision": listing("A hook needs these from an earlier revision, which the input lacks"),
  "needed-hook-deleted": withAdvice(
    listing("Helm would delete these hooks once they succeed, and the pods need them"),
    "Remove their policy hook-succeeded.",
  ),
  "needed-object-deleted": withAdvice(
    listing("helm upgrade would delete these, which the pods need"),
    "Keep them, or their owners, in the chart.",
  ),
  "operator-object-deleted": listing("helm upgrade would delete these, which an operator's pods use"),
  "account-may-be-deleted": withAdvice(
    listing(
      "helm upgrade may delete these ServiceAccounts, which the pods keep using although their templates no longer name them",
    ),
    "Set serviceAccountName.",
  ),
  "mounted-hook-deleted": listing("Helm would wait to delete these hooks, which pods have mounted"),
  "held-hook-deleted": listing("With --wait, Helm would wait to delete these, which finished hooks hold"),
  "crd-deleted": listing("CRDs that helm upgrade would delete, with all their resources"),
  "probably-deleted": listing("helm upgrade probably deletes these, which the pods need and the chart lacks"),
  "perhaps-deleted": listing(
    "helm upgrade deletes these if an earlier revision of the chart created them, and the pods still need them",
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
    listing("Helm deletes these claims if the chart no longer has them or their owner, and their data may be lost"),
    "To keep a claim, first annotate it in the cluster with helm.sh/resource-policy=keep. For a claim from volumeClaimTemplates, instead set its StatefulSet's whenDeleted to Retain in the cluster, and remove any ownerReferences that the claim still has.",
  ),
  "hook-claim-deleted": withAdvice(
    listing("Helm deletes these claims because they or their owners are hooks, and their data may be lost"),
    "Save that data first.",
  ),
  "stateful-hook-recreated": listing(
    "Helm deletes these hooks, and they may get new, empty claims. Whether those get volumes is not checked",
  ),
  "claim-outside-chart": withAdvice(
    listing("If the new chart lacks these claims and helm get manifest lists them, Helm deletes them with their data"),
    "To keep a claim, first annotate it with helm.sh/resource-policy=keep, in the cluster and in any file that states it. If you gave Helm's output, give the chart instead, which may show that it still has these claims.",
  ),
  "claim-may-lose-policy": withAdvice(
    listing("If applying their files removes helm.sh/resource-policy=keep from these claims, Helm may delete them"),
    "Add that annotation to the files.",
  ),
  "claim-taken-to-stay": withAdvice(
    listing("These claims are taken to stay"),
    "Helm deletes any that helm get manifest lists and the new chart lacks.",
  ),
  "release-unrecognized": withAdvice(
    listing(
      "The manifests' labels name no release that is installed in their namespace. If they upgrade one, Helm may delete these claims",
    ),
    "Give the chart itself, with --release-name, to find out.",
  ),
  "deleted-if-whole-chart": withAdvice(
    listing("These are judged as staying, but helm upgrade deletes them if the manifests are the whole chart"),
    "Give the chart itself to find out.",
  ),

  // Custom resources
  "custom-refused": listing("The API would refuse these", withKeptDefinition),
  "crd-never-created": withAdvice(
    listing("Kinds whose CRDs the cluster lacks, and helm upgrade does not create", itemAlone),
    "Apply the chart's CRDs first.",
  ),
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
  "crd-too-late": withAdvice(
    listing("Kinds that Helm needs before it creates or updates their CRDs", itemAlone),
    "Apply those CRDs first.",
  ),
  "crd-absent": withAdvice(
    listing("Kinds whose CRDs must exist, although the input does not show them", itemAlone),
    "Install them first.",
  ),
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
  "allocation-moved": withAdvice(
    listing("The API refuses these unless another Service of the manifests gives them up first", itemFor),
    "Apply that Service first.",
  ),
  "cluster-ip-far": listing(
    "Cluster IPs far from those of the cluster's Services, which the API probably refuses",
    itemAlone,
  ),
  "cluster-ip-assumed": listing("Cluster IPs that are taken to be in the cluster's range", itemAlone),

  // Storage
  "driver-full": listing("Claims that fit their driver's capacity one by one, but not together", itemAlone),
  "capacity-unreported": listing("Claims whose driver reports its capacity, which the input lacks", itemAlone),
  "claim-has-selector": listing("Claims with a selector, for which drivers usually make no volume", itemAlone),
  "disk-not-shareable": listing("Claims for several nodes, whose driver usually makes volumes for one", itemAlone),
  "sharing-assumed": listing("Claims for several nodes, whose driver is taken to support that", itemAlone),
  "zone-assumed": listing(
    "Claims whose driver chooses a zone before the pod is scheduled, which is taken to suit the pod",
    itemAlone,
  ),
  "storage-class-lacking": withAdvice(
    listing("Unbound claims that need a StorageClass, of which the input has none"),
    "Add storageclasses and persistentvolumes to the dump.",
  ),
  "volume-lacking": withAdvice(
    listing("These need a PersistentVolume that exists, of which the input has none"),
    "Add persistentvolumes to the dump, or create the volumes first if the cluster has none.",
  ),
  "claims-taken-as-new": withAdvice(
    listing("The input has no claims, so these are taken to be new"),
    "If the cluster has claims, add pvc and pv to the dump, because these may exist already, or others may fill a quota.",
  ),
  "disk-still-attached": withAdvice(
    listing("The disks of these claims are still attached to a node without their pod, so a new pod may have to wait"),
    "Ask again when their VolumeAttachments are gone.",
  ),
  "preemption-keeps-disks": withAdvice(
    listing("These workloads preempt pods with disks, which does not help if the node has reached its limit of disks"),
    "Compare that node's VolumeAttachments with the limit in its CSINode.",
  ),
  "volume-unlocated": withAdvice(
    listing("The input does not show which nodes can use the volumes of these claims"),
    "Add pvc and pv to the dump.",
  ),
  "existing-claims-lacking": withAdvice(
    listing("The cluster has claims that the input lacks, which decide the volumes or the quota of these"),
    "Add pvc and pv to the dump.",
  ),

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
};

const sentencesWithFacts: { [Code in keyof FactsByCode]: Sentence<{ readonly facts: FactsByCode[Code] }> } = {
  "kind-not-served": ({ about, facts }) =>
    `Kubernetes ${facts.clusterVersion} no longer serves the kinds of these: ${listOf(about)}.`,
  "immutable-field-omitted": ({ about, facts }) =>
    `The manifests leave out these immutable fields, so the API refuses the update if the earlier manifests set them: ${
      listOf(about)
    }. State their present values` +
    (facts.hasClassOfUnknownOrigin
      ? ", or take the dump with --show-managed-fields, which shows who set a class."
      : "."),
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
  "owned-by-sibling": ({ about, facts: { sibling, resources } }) =>
    `The release ${sibling.name} in ${sibling.namespace} is of the same chart, and probably owns these ` +
    `(add ${resources} to the dump's kinds): ${listOf(about)}.`,
  "cluster-wide-unchecked"({ about, facts: { isUpgrade, resources } }) {
    const lead = isUpgrade
      ? "Cluster-wide objects whose owners and immutable fields are not checked"
      : "Cluster-wide objects that are taken to be new";
    return `${lead}: ${someOf(about.map(inFull), namesShown)} (check that the dump includes ${resources}).`;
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

export function sentenceOf(remark: Remark): string {
  return "facts" in remark ? sentenceWithFacts(remark) : plainSentences[remark.code](remark);
}

function sentenceWithFacts<Code extends keyof FactsByCode>(remark: RemarkOf<Code>): string {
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
