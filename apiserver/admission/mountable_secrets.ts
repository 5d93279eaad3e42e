import type { Container, Pod, ServiceAccount } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import { errorWithoutReason, forbidden } from "../../api/status.ts";
import { displayName } from "./plugin.ts";

const annotation = "kubernetes.io/enforce-mountable-secrets";

/**
 * Limits a pod to the Secrets that its ServiceAccount lists, if the account asks for that. A pod that has ephemeral
 * containers is not new, so only those are checked. As upstream, projected volumes are not.
 * @throws ApiError 403, or as upstream 500 for an ephemeral container
 */
export function restrictSecrets(account: Readonly<ServiceAccount>, pod: Readonly<Pod>): void {
  const setting = account.metadata?.annotations?.[annotation];
  if (setting === undefined || !/^(1|t|T|true|True|TRUE)$/.test(setting) || pod.spec === undefined) return;
  const { volumes = [], initContainers = [], containers = [], ephemeralContainers, imagePullSecrets = [] } = pod.spec;
  const refuse = (use: string, kind: string) => {
    const why =
      `${use} is not allowed because service account ${account.metadata?.name} does not reference that ${kind}`;
    return ephemeralContainers === undefined ? forbidden(pods, displayName(pod), why) : errorWithoutReason(why);
  };
  const uses = ephemeralContainers !== undefined ? usesOf("ephemeral container", ephemeralContainers) : [
    ...volumes.flatMap(({ secret }) => secret === undefined ? [] : [{ by: "volume with", name: secret.secretName }]),
    ...usesOf("init container", initContainers),
    ...usesOf("container", containers),
  ];
  for (const { by, name = "" } of uses) {
    if (!account.secrets?.some((each) => each.name === name)) {
      throw refuse(`${by} secret.secretName="${name}"`, "secret");
    }
  }
  for (const [i, { name = "" }] of ephemeralContainers === undefined ? imagePullSecrets.entries() : []) {
    if (account.imagePullSecrets?.some((each) => each.name === name)) continue;
    throw refuse(`imagePullSecrets[${i}].name="${name}"`, "imagePullSecret");
  }
}

function usesOf(kind: string, containers: readonly Container[]): { by: string; name: string | undefined }[] {
  return containers.flatMap(({ name: container, env = [], envFrom = [] }) => [
    ...env.flatMap(({ name, valueFrom: { secretKeyRef } = {} }) =>
      secretKeyRef ? [{ by: `${kind} ${container} with envVar ${name} referencing`, name: secretKeyRef.name }] : []
    ),
    ...envFrom.flatMap(({ secretRef }) =>
      secretRef ? [{ by: `${kind} ${container} with envFrom referencing`, name: secretRef.name }] : []
    ),
  ]);
}
