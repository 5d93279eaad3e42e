import type { KubeObject } from "../../../../api/meta.ts";
import type { KubectlSession } from "./session.ts";

export const changeCause = "kubernetes.io/change-cause";
export const recordFlag = { record: { deprecation: "--record will be removed in the future" } } as const;

/** Writes the command line into the object, if `--record` asks for that. */
export function recordCommand({ name, given }: KubectlSession, object: KubeObject): void {
  if (!given.isSet("record")) return;
  const line = [name, ...given.operands, ...given.longForms].join(" ");
  object.metadata = { ...object.metadata, annotations: { ...object.metadata?.annotations, [changeCause]: line } };
}
