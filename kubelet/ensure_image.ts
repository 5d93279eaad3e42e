import type { Pod, Secret } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { pods, secrets } from "../api/resources.ts";
import { errorMessage } from "../base/errors.ts";
import { referenceTo } from "../client/mod.ts";
import { formatGoDuration } from "./core/backoff.ts";
import { parseImage, pullPolicyOf, shouldPull } from "./core/image.ts";
import { credentialsFor, loginsOf, type RegistryLogin } from "./core/pull_credentials.ts";
import type { StartFailure } from "./core/types.ts";
import type { CopyImage } from "./image_puller.ts";
import type { NodeContext } from "./node_context.ts";
import type { ImageInfo } from "./runtime/types.ts";

export type RecordEvent = (type: "Normal" | "Warning", reason: string, message: string) => void;

export type ImageResult =
  | { readonly ok: true; readonly image: ImageInfo }
  | { readonly ok: false; readonly failure: Pick<StartFailure, "kind" | "reason" | "message"> };

/** Makes an image available according to its pull policy, emitting upstream's events. Never rejects. */
export async function ensureImage(
  node: NodeContext,
  pod: Readonly<Pod>,
  wanted: { readonly image: string; readonly policy: string | undefined },
  recordEvent: RecordEvent,
): Promise<ImageResult> {
  const { image } = wanted;
  function failed(reason: string, message: string): ImageResult {
    recordEvent("Warning", "Failed", `Error: ${reason}`);
    return { ok: false, failure: { kind: "image", reason, message } };
  }
  const name = parseImage(image);
  if (name === null) {
    const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": ` +
      "invalid reference format";
    recordEvent("Warning", "InspectFailed", message);
    return failed("InvalidImageName", message);
  }
  const policy = pullPolicyOf(name, wanted.policy);
  const present = await node.runtime.imageStatus(name.reference).catch(() => null);
  /** A failed copy must not fall back to a registry, where the same name may be an unrelated image. */
  const copyFrom = async (machines: Parameters<CopyImage>[1]): Promise<ImageResult | null> => {
    try {
      const copied = await node.copyImage?.(name.reference, machines) && await node.runtime.imageStatus(name.reference);
      if (!copied) return null;
      recordEvent("Normal", "Pulled", `Using image "${image}", which was built or loaded on a machine of the cluster`);
      return { ok: true, image: copied };
    } catch (error) {
      const message = `Failed to copy image "${image}" from another machine: ${errorMessage(error)}`;
      recordEvent("Warning", "Failed", message);
      return failed("ErrImagePull", message);
    }
  };
  // Workers are trusted less than registries, so they supply an image only as a last resort.
  const copied = present !== null || policy === "Always"
    ? null
    : await copyFrom("controlPlanes") ?? (policy === "Never" ? await copyFrom("workers") : null);
  if (copied !== null) return copied;
  if (!shouldPull(policy, present !== null)) {
    if (present !== null) {
      recordEvent(
        "Normal",
        "Pulled",
        `Container image "${image}" already present on machine and can be accessed by the pod`,
      );
      return { ok: true, image: present };
    }
    const message = `Container image "${image}" is not present with pull policy of Never`;
    recordEvent("Warning", "ErrImageNeverPull", message);
    return failed("ErrImageNeverPull", message);
  }
  const credentials = credentialsFor(image, await pullLogins(node, pod));
  recordEvent("Normal", "Pulling", `Pulling image "${image}"`);
  try {
    const pulled = await node.puller.pull(name.reference, credentials);
    const [took, waited] = [pulled.pullMs, pulled.totalMs].map((ms) => formatGoDuration(Math.max(1, Math.round(ms))));
    const size = `Image size: ${pulled.image.sizeBytes} bytes.`;
    recordEvent(
      "Normal",
      "Pulled",
      `Successfully pulled image "${image}" in ${took} (${waited} including waiting). ${size}`,
    );
    return { ok: true, image: pulled.image };
  } catch (error) {
    // `Always` asks the registry first, as in Kubernetes.
    const copied = (policy === "Always" ? await copyFrom("controlPlanes") : null) ?? await copyFrom("workers");
    if (copied !== null) return copied;
    const message = errorMessage(error);
    recordEvent("Warning", "Failed", `Failed to pull image "${image}": ${message}`);
    return failed("ErrImagePull", message);
  }
}

/**
 * Reads the logins in the pod's pull secrets, including its ServiceAccount's. An unreadable secret is reported and
 * skipped.
 */
async function pullLogins(node: NodeContext, pod: Readonly<Pod>): Promise<RegistryLogin[]> {
  const logins: RegistryLogin[] = [];
  const missing: string[] = [];
  for (const { name = "" } of pod.spec?.imagePullSecrets ?? []) {
    if (name === "") continue;
    try {
      logins.push(...loginsOf(await node.client.get<Secret & KubeObject>(secrets, name, pod.metadata?.namespace)));
    } catch {
      missing.push(name);
    }
  }
  if (missing.length > 0) {
    const message =
      `Unable to retrieve some image pull secrets (${missing.join(", ")}); attempting to pull the image ` +
      "may not succeed.";
    node.events.event(referenceTo(pods, pod), "Warning", "FailedToRetrieveImagePullSecret", message);
  }
  return logins;
}
