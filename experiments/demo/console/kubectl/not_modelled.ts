import type { Pod } from "../../../../api/gen/types.ts";
import { controllerOf } from "../../../../api/pods.ts";
import type { Found } from "./selection.ts";
import type { Session } from "./session.ts";

/** Warns in one line if the state of these pods or workloads rests on something that is not modelled. */
export function warnOfMarkedPods(session: Session, shown: readonly Found[]): void {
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
