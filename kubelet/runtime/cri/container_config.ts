import { utf8 } from "../../../base/bytes.ts";
import { maskedPaths, readOnlyPaths } from "../../../containers/mod.ts";
import {
  type ContainerConfig,
  type ContainerIsolation,
  type Mount,
  RuntimeError,
  type SandboxConfig,
} from "../types.ts";
import { containerNameLabel, pairsOf, podLabels, type PodOwner, stdinAnnotation, ttyAnnotation } from "./labels.ts";
import { type CriInput, groupsPolicies, profileTypes, propagations, signals } from "./messages.ts";
import { linuxResources } from "./resources.ts";
import { namespaceOptions } from "./sandbox_config.ts";

export interface CriContainerOptions {
  readonly owner: PodOwner;
  readonly sandbox: SandboxConfig;
  /** The log file's path, relative to the sandbox's log directory. */
  readonly logPath: string;
  /** The image's `USER` without its group. It is needed when the pod sets only `runAsGroup`. */
  readonly imageUser: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Converts a container's configuration to CRI. @throws {RuntimeError} for a stop signal that CRI lacks */
export function toCriContainerConfig(config: ContainerConfig, place: CriContainerOptions): CriInput<"ContainerConfig"> {
  const { name, attempt, image, command, args, env, workingDir, stdin, tty, isolation } = config;
  const { owner, sandbox, logPath } = place;
  return {
    metadata: { name, attempt },
    image: { image, user_specified_image: image },
    command,
    args,
    working_dir: workingDir,
    envs: Object.entries(env).map(([key, value]) => ({ key, value: utf8(value) })),
    mounts: config.mounts.filter(({ isDevice }) => !isDevice).map(criMount),
    devices: config.mounts.filter(({ isDevice }) => isDevice).map(({ containerPath, hostPath, readOnly }) => ({
      container_path: containerPath,
      host_path: hostPath,
      permissions: readOnly ? "r" : "mrw",
    })),
    labels: [...podLabels(sandbox, owner), { key: containerNameLabel, value: name }],
    annotations: pairsOf({ [stdinAnnotation]: String(stdin), [ttyAnnotation]: String(tty), ...place.annotations }),
    log_path: logPath,
    stdin,
    tty,
    linux: {
      ...isolation === undefined ? {} : { resources: linuxResources(isolation.resources, isolation.oomScoreAdj) },
      security_context: {
        namespace_options: namespaceOptions(sandbox.hostNetwork, sandbox.isolation),
        masked_paths: maskedPaths,
        readonly_paths: readOnlyPaths,
        ...isolation === undefined ? {} : securityContext(isolation, place.imageUser),
      },
    },
    ...isolation?.stopSignal === undefined ? {} : { stop_signal: signalOf(isolation.stopSignal) },
  };
}

function securityContext(
  isolation: ContainerIsolation,
  imageUser: string,
): CriInput<"LinuxContainerSecurityContext"> {
  const { privileged, user, capabilities, seccomp } = isolation;
  const isProcUnmasked = privileged || isolation.procMount === "Unmasked";
  return {
    privileged,
    ...userOf(user, imageUser),
    supplemental_groups: user.groups,
    supplemental_groups_policy: groupsPolicies[user.groupsPolicy],
    capabilities: { add_capabilities: capabilities.add, drop_capabilities: capabilities.drop },
    no_new_privs: !isolation.allowPrivilegeEscalation,
    readonly_rootfs: isolation.readOnlyRoot,
    seccomp: { profile_type: profileTypes[seccomp.type], localhost_ref: "path" in seccomp ? seccomp.path : "" },
    ...isProcUnmasked ? { masked_paths: [], readonly_paths: [] } : {},
  };
}

/** Returns the user fields. Runtimes reject a group without a user, so the image's user is filled in. */
function userOf(
  { uid, gid }: ContainerIsolation["user"],
  imageUser: string,
): CriInput<"LinuxContainerSecurityContext"> {
  const group = gid === undefined ? {} : { run_as_group: { value: gid } };
  if (uid !== undefined) return { run_as_user: { value: uid }, ...group };
  if (gid === undefined) return {};
  const isNumber = /^\d*$/.test(imageUser);
  return { ...isNumber ? { run_as_user: { value: Number(imageUser) } } : { run_as_username: imageUser }, ...group };
}

function criMount(mount: Mount): CriInput<"Mount"> {
  return {
    container_path: mount.containerPath,
    host_path: mount.hostPath,
    readonly: mount.readOnly,
    propagation: propagations[mount.propagation ?? "None"],
    recursive_read_only: mount.recursiveReadOnly ?? false,
    ...mount.image === undefined
      ? {}
      : { image: { image: mount.image.reference }, image_sub_path: mount.image.subPath },
  };
}

function signalOf(name: string): number {
  const known: Readonly<Record<string, number>> = signals;
  const number = known[name.replace("+", "PLUS").replace("-", "MINUS")];
  if (number !== undefined) return number;
  throw new RuntimeError("unsupported", `CRI does not support the signal ${name}`);
}
