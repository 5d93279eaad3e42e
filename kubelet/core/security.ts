import type { Container, Pod, SeccompProfile } from "../../api/gen/types.ts";
import type { ContainerIsolation } from "./isolation_types.ts";
import { formatPodRef } from "./containers.ts";
import { defaultKubeletRoot } from "./csi_paths.ts";
import { mountAt, type NodeMount } from "./node_mounts.ts";

export interface SeccompSettings {
  /** The directory of Localhost seccomp profiles. */
  readonly seccompDirectory: string;
  /** Whether containers without a profile get RuntimeDefault instead of Unconfined. */
  readonly seccompDefault?: boolean | undefined;
  /** The node's extra mounts, which can supply profiles under /var/lib/kubelet/seccomp, as in a kind cluster. */
  readonly nodeMounts?: readonly NodeMount[] | undefined;
}

/**
 * Derives a container's privileges from its security context, falling back to the pod's.
 * @throws RangeError for a Localhost profile without a file
 */
export function securityOf(
  pod: Readonly<Pod>,
  container: Readonly<Container>,
  node: SeccompSettings,
): Omit<ContainerIsolation, "resources" | "oomScoreAdj" | "stopSignal"> {
  const containerContext = container.securityContext ?? {};
  const podContext = pod.spec?.securityContext ?? {};
  const privileged = containerContext.privileged ?? false;
  const uid = containerContext.runAsUser ?? podContext.runAsUser;
  const gid = containerContext.runAsGroup ?? podContext.runAsGroup;
  return {
    privileged,
    user: {
      ...(uid === undefined ? {} : { uid }),
      ...(gid === undefined ? {} : { gid }),
      groups: [
        ...(podContext.fsGroup === undefined ? [] : [podContext.fsGroup]),
        ...podContext.supplementalGroups ?? [],
      ],
      groupsPolicy: podContext.supplementalGroupsPolicy === "Strict" ? "Strict" : "Merge",
    },
    capabilities: {
      add: (containerContext.capabilities?.add ?? []).map(capabilityName),
      drop: (containerContext.capabilities?.drop ?? []).map(capabilityName),
    },
    // no_new_privs is set only if the field is explicitly false.
    allowPrivilegeEscalation: containerContext.allowPrivilegeEscalation ?? true,
    readOnlyRoot: containerContext.readOnlyRootFilesystem ?? false,
    seccomp: privileged
      ? { type: "Unconfined" }
      : seccompOf(containerContext.seccompProfile ?? podContext.seccompProfile, node),
    procMount: containerContext.procMount === "Unmasked" ? "Unmasked" : "Default",
  };
}

function capabilityName(name: string): string {
  const upper = name.toUpperCase();
  return upper.startsWith("CAP_") ? upper.slice(4) : upper;
}

function seccompOf(profile: SeccompProfile | undefined, node: SeccompSettings): ContainerIsolation["seccomp"] {
  if (profile === undefined ? node.seccompDefault : profile.type === "RuntimeDefault") {
    return { type: "RuntimeDefault" };
  }
  if (profile?.type !== "Localhost") return { type: "Unconfined" };
  const { localhostProfile = "" } = profile;
  if (localhostProfile === "") {
    throw new RangeError("localhostProfile must be set if seccompProfile type is Localhost.");
  }
  const mount = mountAt(node.nodeMounts ?? [], `${defaultKubeletRoot}/seccomp/${localhostProfile}`);
  return {
    type: "Localhost",
    path: mount === null ? `${node.seccompDirectory}/${localhostProfile}` : mount.hostPath + mount.rest,
  };
}

/**
 * Returns why `runAsNonRoot` forbids the container, or null if it may run.
 * @param imageUser the image's `USER`, or undefined if the runtime has no images
 */
export function runAsNonRootError(
  pod: Readonly<Pod>,
  container: Readonly<Container>,
  imageUser: string | undefined,
): string | null {
  const own = container.securityContext;
  const shared = pod.spec?.securityContext;
  if ((own?.runAsNonRoot ?? shared?.runAsNonRoot) !== true) return null;
  const where = `(pod: ${JSON.stringify(formatPodRef(pod))}, container: ${container.name})`;
  const uid = own?.runAsUser ?? shared?.runAsUser;
  if (uid !== undefined) return uid === 0 ? `container's runAsUser breaks non-root policy ${where}` : null;
  if (imageUser === undefined) return null;
  const name = imageUser.split(":")[0] ?? "";
  if (name === "" || /^0+$/.test(name)) return `container has runAsNonRoot and image will run as root ${where}`;
  if (/^\d+$/.test(name)) return null;
  return `container has runAsNonRoot and image has non-numeric user (${name}), cannot verify user is non-root ${where}`;
}
