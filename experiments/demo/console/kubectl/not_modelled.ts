import type { Pod } from "../../../../api/gen/types.ts";
import { getPath } from "../../../../api/json_value.ts";
import { controllerOf } from "../../../../api/pods.ts";
import type { Found } from "./selection.ts";
import type { KubectlSession } from "./session.ts";

/** The components without which objects of these kinds, or Secrets of this type, have no effect. */
const missingComponents = new Map<unknown, string>([
  ["Ingress", "An Ingress controller is not modelled, so the Ingress gets no address."],
  ["ResourceClaim", "Device drivers are not modelled."],
  ["ResourceClaimTemplate", "Device drivers are not modelled."],
  ["CertificateSigningRequest", "The signing of certificates is not modelled."],
  ["kubernetes.io/service-account-token", "The signing of tokens is not modelled."],
]);

/** Returns a sentence if the page's cluster stores an object but lacks the component that would act on it. */
export function missingComponentOf({ info: { kind }, object }: Found): string | undefined {
  return missingComponents.get(kind === "Secret" ? getPath(object, "type") : kind);
}

/** Warns in one line if the state of these pods or workloads rests on something that is not modelled. */
export function warnOfMarkedPods(session: KubectlSession, shown: readonly Found[]): void {
  const { model, view } = session.context;
  if (model === undefined) return;
  const keys = new Set(
    shown.map(({ info, object: { metadata } }) => `${metadata?.namespace} ${info.kind}/${metadata?.name}`),
  );
  const [first, ...others] = view.pods.list().filter((pod) =>
    namesOf(pod).some((name) => keys.has(`${pod.metadata?.namespace} ${name}`)) && model.notModelled(pod).length > 0
  );
  if (first === undefined) return;
  const rest = others.length === 0 ? "" : ` ${others.length + 1} of these pods have parts that are not modelled.`;
  session.warn(`pod/${first.metadata?.name}: ${model.notModelled(first).join(" ")}${rest}`);
}

/** Returns the names of a pod and its controllers. A Deployment or a CronJob gives its own name to what it creates. */
function namesOf({ metadata }: Readonly<Pod>): string[] {
  const { kind = "", name = "" } = controllerOf(metadata) ?? {};
  const creator = kind === "ReplicaSet" ? "Deployment" : kind === "Job" ? "CronJob" : "";
  return [`Pod/${metadata?.name}`, `${kind}/${name}`, `${creator}/${name.replace(/-\w+$/, "")}`];
}
