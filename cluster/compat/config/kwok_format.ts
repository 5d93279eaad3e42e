import { readKubernetesVersion } from "./cluster_fields.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { type FieldHandler, ignoreField } from "../../../base/validation/reader.ts";

/** kwokctl's configuration: https://kwok.sigs.k8s.io/docs/user/configuration, pkg/apis/config/v1alpha1. */
export const kwokFormat = { apiVersion: "config.kwok.x-k8s.io/v1alpha1", kind: "KwokctlConfiguration" } as const;

/** Reads a kwokctl configuration as one control plane with simulated nodes. Like kwok, it tolerates unknown fields. */
export function readKwokConfig(draft: ConfigBuilder, documents: readonly DocumentNode[]): void {
  for (const document of documents) {
    const kind = draft.textOf(document, "kind");
    if (kind === kwokFormat.kind) readKwokctl(draft, document);
    else if (kind === "KwokConfiguration") readController(draft, document);
    else draft.refuse(document, `a ${kind} changes how nodes and pods are simulated, which is always alike here`);
  }
  draft.nodes.push({ isHollow: true, labels: {}, taints: [] });
  draft.set("controlPlanes", 1, documents[0] ?? { kind: "scalar", text: "", line: 1, path: "" });
  draft.notes.push(
    "kwokctl's clusters begin without nodes, this one with a simulated one: --hollow-nodes N makes more",
    "unlike in kwok, a Node that you apply is not simulated and stays NotReady: use sauropod node add --hollow",
  );
}

/** Returns a handler that notes any value. Many of kwok's switches are on by default, so `false` asks for something. */
function alwaysNoted(draft: ConfigBuilder, why: string): FieldHandler {
  return (tree) => tree.kind === "scalar" && tree.text === "false" ? draft.note(tree, why) : draft.noted(why)(tree);
}

const head = { apiVersion: ignoreField, kind: ignoreField, metadata: ignoreField, status: ignoreField };

function readKwokctl(draft: ConfigBuilder, tree: DocumentNode): void {
  const refusePatches = draft.refused("component patches are not supported: remove them to create the cluster");
  const patches = (tree: DocumentNode) => {
    for (const patch of draft.items(tree)) {
      draft.fields(patch, {
        name: ignoreField,
        extraArgs(list) {
          for (const arg of draft.items(list)) {
            const isLogging = /^(v|log[.-]level)$/.test(draft.textOf(arg, "key"));
            (isLogging ? draft.noted("the log level cannot be set") : refusePatches)(arg);
          }
        },
      }, refusePatches);
    }
  };
  const noteIgnored = alwaysNoted(draft, "has no meaning here");
  draft.fields(tree, {
    ...head,
    options: (options) =>
      draft.fields(options, {
        kubeApiserverPort: (each) => draft.say("port", each),
        kubeVersion: (each) => readKubernetesVersion(draft, each),
        kubeFeatureGates(each) {
          draft.say("featureGates", each);
          draft.areGatesOptional = true;
        },
        kubeAuditPolicy: (each) => draft.say("auditPolicy", each),
        disableKubeScheduler(each) {
          if (draft.isTrue(each)) draft.set("scheduler", "none", each);
        },
        disableKubeControllerManager: draft.refused("a cluster has a controller manager"),
        kubeSchedulerConfig: (each) => draft.say("schedulerConfig", each),
      }, noteIgnored),
    components: refusePatches,
    componentsPatches: patches,
  }, noteIgnored);
}

function readController(draft: ConfigBuilder, tree: DocumentNode): void {
  const managed = alwaysNoted(draft, "simulated nodes are kept by their own process");
  draft.fields(tree, { ...head, options: (options) => draft.fields(options, {}, managed) }, managed);
}
