import type { Container, SELinuxOptions } from "../../../api/gen/types.ts";
import { allContainers } from "../../../api/pods.ts";
import {
  type Check,
  containerText,
  joinQuoted,
  plural,
  sortedSet,
  type Subject,
  violatingContainerNames,
  type Violation,
  violationLocationText,
} from "./check.ts";

/**
 * The `baseline` checks, which prevent known privilege escalations. Order and messages match upstream.
 * @see kubernetes staging/src/k8s.io/pod-security-admission/policy
 */
export const baselineChecks: readonly Check[] = [
  { id: "appArmorProfile", since: 0, run: appArmor },
  { id: "capabilities_baseline", since: 0, coveredBy: "capabilities_restricted", run: capabilities },
  { id: "hostNamespaces", since: 0, run: hostNamespaces },
  { id: "hostPathVolumes", since: 0, coveredBy: "restrictedVolumes", run: hostPaths },
  { id: "hostPorts", since: 0, run: hostPorts },
  { id: "hostProbesAndHostLifecycle", since: 34, run: probeHosts },
  { id: "privileged", since: 0, run: privileged },
  { id: "procMount", since: 0, hostUsersOnly: true, coveredBy: "procMount_restricted", run: procMount },
  { id: "seLinuxOptions", since: 0, run: seLinux },
  { id: "seccompProfile_baseline", since: 0, coveredBy: "seccompProfile_restricted", run: seccomp },
  { id: "sysctls", since: 0, run: sysctls },
  { id: "windowsHostProcess", since: 0, run: hostProcess },
];

const appArmorAnnotation = "container.apparmor.security.beta.kubernetes.io/";

function appArmor({ metadata, spec }: Subject): Violation | null {
  const isBadType = (type: string | undefined) =>
    type !== undefined && type !== "RuntimeDefault" && type !== "Localhost";
  const podType = spec.securityContext?.appArmorProfile?.type;
  const values: string[] = isBadType(podType) ? [podType as string] : [];
  const names = violatingContainerNames(spec, ({ securityContext }) => {
    const type = securityContext?.appArmorProfile?.type;
    if (isBadType(type)) values.push(type as string);
    return isBadType(type);
  });
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key, value]) =>
    key.startsWith(appArmorAnnotation) && value !== "" && value !== "runtime/default" && !value.startsWith("localhost/")
  );
  if (values.length === 0 && annotations.length === 0) return null;
  const setters = [
    violationLocationText(isBadType(podType), names),
    annotations.length === 0 ? "" : plural("annotation", annotations.length),
  ].filter((text) => text !== "").join(" and ");
  const bad = [...sortedSet(values), ...sortedSet(annotations.map(([key, value]) => `${key}="${value}"`))];
  return {
    reason: plural("forbidden AppArmor profile", bad.length),
    detail: `${setters} must not set AppArmor profile type to ${joinQuoted(bad)}`,
  };
}

const allowedCapabilities: ReadonlySet<string> = new Set(
  ("AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID " +
    "SYS_CHROOT").split(" "),
);

function capabilities({ spec }: Subject): Violation | null {
  const added = ({ securityContext }: Container) =>
    (securityContext?.capabilities?.add ?? []).filter((it) => !allowedCapabilities.has(it));
  const names = violatingContainerNames(spec, (container) => added(container).length > 0);
  if (names.length === 0) return null;
  const list = joinQuoted(sortedSet(allContainers(spec).flatMap(added)));
  return {
    reason: "non-default capabilities",
    detail: `${containerText(names)} must not include ${list} in securityContext.capabilities.add`,
  };
}

function hostNamespaces({ spec }: Subject): Violation | null {
  const shared = (["hostNetwork", "hostPID", "hostIPC"] as const).filter((name) => spec[name] === true);
  return shared.length === 0
    ? null
    : { reason: "host namespaces", detail: shared.map((name) => `${name}=true`).join(", ") };
}

function hostPaths({ spec }: Subject): Violation | null {
  const names = (spec.volumes ?? []).filter((it) => it.hostPath !== undefined).map((it) => it.name);
  if (names.length === 0) return null;
  return { reason: "hostPath volumes", detail: `${plural("volume", names.length)} ${joinQuoted(names)}` };
}

function hostPorts({ spec }: Subject): Violation | null {
  const portsOf = ({ ports }: Container) =>
    (ports ?? []).flatMap(({ hostPort = 0 }) => hostPort === 0 ? [] : [hostPort]);
  const names = violatingContainerNames(spec, (container) => portsOf(container).length > 0);
  if (names.length === 0) return null;
  const ports = sortedSet(allContainers(spec).flatMap(portsOf).map(String));
  const uses = names.length === 1 ? "uses" : "use";
  return {
    reason: "hostPort",
    detail: `${containerText(names)} ${uses} ${plural("hostPort", ports.length)} ${ports.join(", ")}`,
  };
}

function probeHosts({ spec }: Subject): Violation | null {
  const hostsOf = ({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container) =>
    [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop]
      .flatMap((it) => [it?.httpGet?.host ?? "", it?.tcpSocket?.host ?? ""]).filter((host) => host !== "");
  const names = sortedSet(violatingContainerNames(spec, (container) => hostsOf(container).length > 0));
  if (names.length === 0) return null;
  const hosts = sortedSet(allContainers(spec).flatMap(hostsOf));
  const uses = names.length === 1 ? "uses" : "use";
  const reason = "probe or lifecycle host";
  return { reason, detail: `${containerText(names)} ${uses} ${plural(reason, hosts.length)} ${joinQuoted(hosts)}` };
}

function privileged({ spec }: Subject): Violation | null {
  const names = violatingContainerNames(spec, ({ securityContext }) => securityContext?.privileged === true);
  if (names.length === 0) return null;
  return { reason: "privileged", detail: `${containerText(names)} must not set securityContext.privileged=true` };
}

export function procMount({ spec }: Subject): Violation | null {
  const typeOf = ({ securityContext }: Container) => securityContext?.procMount ?? "Default";
  const names = violatingContainerNames(spec, (container) => typeOf(container) !== "Default");
  if (names.length === 0) return null;
  const types = joinQuoted(sortedSet(allContainers(spec).map(typeOf).filter((type) => type !== "Default")));
  return { reason: "procMount", detail: `${containerText(names)} must not set securityContext.procMount to ${types}` };
}

function seLinux({ spec }: Subject, minor: number): Violation | null {
  const allowed = ["", "container_t", "container_init_t", "container_kvm_t"];
  if (minor >= 31) allowed.push("container_engine_t");
  const types: string[] = [];
  let setsUser = false;
  let setsRole = false;
  const isBad = (options: SELinuxOptions | undefined) => {
    const { type = "", user = "", role = "" } = options ?? {};
    if (!allowed.includes(type)) types.push(type);
    if (user !== "") setsUser = true;
    if (role !== "") setsRole = true;
    return !allowed.includes(type) || user !== "" || role !== "";
  };
  const isPodBad = isBad(spec.securityContext?.seLinuxOptions);
  const names = violatingContainerNames(spec, ({ securityContext }) => isBad(securityContext?.seLinuxOptions));
  if (!isPodBad && names.length === 0) return null;
  const bad = [
    ...(types.length > 0 ? [`${plural("type", sortedSet(types).length)} ${joinQuoted(sortedSet(types))}`] : []),
    ...(setsUser ? ["user may not be set"] : []),
    ...(setsRole ? ["role may not be set"] : []),
  ];
  const setters = violationLocationText(isPodBad, names);
  return {
    reason: "seLinuxOptions",
    detail: `${setters} set forbidden securityContext.seLinuxOptions: ${bad.join("; ")}`,
  };
}

export function isAllowedSeccompType(type: string | undefined): boolean {
  return type === "RuntimeDefault" || type === "Localhost";
}

/** The policies before v1.19 read the annotations that the fields have since replaced. */
function seccomp(subject: Subject, minor: number): Violation | null {
  if (minor >= 19) return checkSeccomp(subject);
  const keys = allContainers(subject.spec).map(({ name }) => `container.seccomp.security.alpha.kubernetes.io/${name}`);
  const bad = sortedSet(["seccomp.security.alpha.kubernetes.io/pod", ...keys].flatMap((key) => {
    const value = subject.metadata.annotations?.[key];
    return value === undefined || /^((runtime|docker)\/default$|localhost\/)/.test(value) ? [] : [`${key}="${value}"`];
  }));
  if (bad.length === 0) return null;
  return { reason: "seccompProfile", detail: `forbidden ${plural("annotation", bad.length)} ${bad.join(", ")}` };
}

/** Reports seccomp profiles that are explicitly set to a forbidden type. An unset profile is allowed. */
export function checkSeccomp({ spec }: Subject): Violation | null {
  const podType = spec.securityContext?.seccompProfile?.type;
  const isPodBad = podType !== undefined && !isAllowedSeccompType(podType);
  const typeOf = ({ securityContext }: Container) => securityContext?.seccompProfile?.type;
  const isBad = (container: Container) => typeOf(container) !== undefined && !isAllowedSeccompType(typeOf(container));
  const names = violatingContainerNames(spec, isBad);
  if (!isPodBad && names.length === 0) return null;
  const values = allContainers(spec).filter(isBad).map((container) => typeOf(container) ?? "");
  const list = joinQuoted(sortedSet(isPodBad ? [podType, ...values] : values));
  return {
    reason: "seccompProfile",
    detail: `${violationLocationText(isPodBad, names)} must not set securityContext.seccompProfile.type to ${list}`,
  };
}

/** Maps each safe sysctl to the first Kubernetes minor version that allows it. */
const safeSysctls: Readonly<Record<string, number>> = {
  "kernel.shm_rmid_forced": 0,
  "net.ipv4.ip_local_port_range": 0,
  "net.ipv4.tcp_syncookies": 0,
  "net.ipv4.ping_group_range": 0,
  "net.ipv4.ip_unprivileged_port_start": 0,
  "net.ipv4.ip_local_reserved_ports": 27,
  "net.ipv4.tcp_keepalive_time": 29,
  "net.ipv4.tcp_fin_timeout": 29,
  "net.ipv4.tcp_keepalive_intvl": 29,
  "net.ipv4.tcp_keepalive_probes": 29,
  "net.ipv4.tcp_rmem": 32,
  "net.ipv4.tcp_wmem": 32,
  "net.ipv4.tcp_notsent_lowat": 37,
  "net.ipv4.tcp_slow_start_after_idle": 37,
};

function sysctls({ spec }: Subject, minor: number): Violation | null {
  const unsafe = (spec.securityContext?.sysctls ?? []).map((it) => it.name)
    .filter((name) => !Object.hasOwn(safeSysctls, name) || (safeSysctls[name] ?? 0) > minor);
  return unsafe.length === 0 ? null : { reason: "forbidden sysctls", detail: unsafe.join(", ") };
}

function hostProcess({ spec }: Subject): Violation | null {
  const isPodBad = spec.securityContext?.windowsOptions?.hostProcess === true;
  const names = violatingContainerNames(spec, (it) => it.securityContext?.windowsOptions?.hostProcess === true);
  if (!isPodBad && names.length === 0) return null;
  const setters = violationLocationText(isPodBad, names);
  return { reason: "hostProcess", detail: `${setters} must not set securityContext.windowsOptions.hostProcess=true` };
}
