/** Validates the containers, init containers and ephemeral containers of a pod or template. */
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notFound,
  required,
  tooLong,
  tooMany,
} from "../field_errors.ts";
import type { Container, ContainerPort, ContainerResizePolicy, PodSpec, Volume } from "../gen/types.ts";
import { dns1123LabelProblems, portNameProblems, portNumberProblems } from "../names.ts";
import { each, oneOf, unset, validateEach, validateOptionalOneOf } from "./common.ts";
import { validateEnv, validateEnvFrom } from "./env.ts";
import { type ProbeKind, validateLifecycle, validateProbe } from "./handlers.ts";
import { validateMounts } from "./mounts.ts";
import { validateRequirements } from "./resource_lists.ts";
import { validateContainerSecurity } from "./security.ts";
import type { Features } from "../versions/mod.ts";

interface PodContext {
  readonly features: Features;
  readonly volumes: ReadonlyMap<string, Volume>;
  /** All volumes in the spec, including invalid ones. */
  readonly declaredVolumes: ReadonlyMap<string, Volume>;
  readonly hostUsers: boolean;
  readonly claimNames: ReadonlySet<string>;
  readonly graceSeconds: number | undefined;
  readonly podRestartPolicy: string | undefined;
}

const probeKinds: readonly ProbeKind[] = ["livenessProbe", "readinessProbe", "startupProbe"];
const protocols = ["SCTP", "TCP", "UDP"];

/** Validates all containers of a pod spec. @param path the spec's path */
export function validateAllContainers(
  spec: PodSpec,
  volumes: PodContext["volumes"],
  path: string,
  features: Features,
): FieldError[] {
  const podContext: PodContext = {
    features,
    volumes,
    declaredVolumes: new Map(spec.volumes?.toReversed().map((volume) => [volume.name, volume])),
    hostUsers: spec.hostUsers !== false,
    claimNames: new Set((spec.resourceClaims ?? []).flatMap((claim) => claim.name || [])),
    graceSeconds: spec.terminationGracePeriodSeconds,
    podRestartPolicy: spec.restartPolicy,
  };
  return [
    ...validateContainers(spec.containers ?? [], podContext, `${path}.containers`),
    ...validateInitContainers(spec, podContext, `${path}.initContainers`),
    ...validateEphemeralContainers(spec, podContext, `${path}.ephemeralContainers`),
  ];
}

function validateContainers(containers: readonly Container[], podContext: PodContext, path: string): FieldError[] {
  if (containers.length === 0) return [required(path)];
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [i, container] of containers.entries()) {
    const at = `${path}[${i}]`;
    errors.push(...validateCommon(container, podContext, at));
    if (names.has(container.name)) errors.push(duplicate(`${at}.name`, container.name ?? ""));
    names.add(container.name);
    errors.push(...validateLifecycle(container.lifecycle, podContext.graceSeconds, `${at}.lifecycle`));
    for (const kind of probeKinds) {
      errors.push(...validateProbe(container[kind], kind, podContext.graceSeconds, `${at}.${kind}`));
    }
    if (podContext.features.has("ContainerRestartRules")) errors.push(...validateRestart(container, podContext, at));
    else if (container.restartPolicy !== undefined) {
      errors.push(forbidden(`${at}.restartPolicy`, "may not be set for non-init containers"));
    }
  }
  return [...errors, ...hostPortConflicts(containers, path)];
}

function validateInitContainers(spec: PodSpec, podContext: PodContext, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const names = new Set((spec.containers ?? []).map((container) => container.name));
  for (const [i, container] of (spec.initContainers ?? []).entries()) {
    const at = `${path}[${i}]`;
    errors.push(...validateCommon(container, podContext, at));
    const { restartPolicy } = container;
    if (podContext.features.has("ContainerRestartRules")) errors.push(...validateRestart(container, podContext, at));
    else errors.push(...validateOptionalOneOf(restartPolicy, `${at}.restartPolicy`, ["Always"]));
    if (names.has(container.name)) errors.push(duplicate(`${at}.name`, container.name ?? ""));
    else if (!unset(container.name)) names.add(container.name);
    // Init containers run one by one, so each is checked alone.
    errors.push(...hostPortConflicts([container], path));
    if (restartPolicy === "Always") {
      errors.push(...validateLifecycle(container.lifecycle, podContext.graceSeconds, `${at}.lifecycle`));
      for (const kind of probeKinds) {
        errors.push(...validateProbe(container[kind], kind, podContext.graceSeconds, `${at}.${kind}`));
      }
      continue;
    }
    for (const field of ["lifecycle", ...probeKinds] as const) {
      if (container[field] === undefined) continue;
      errors.push(forbidden(`${at}.${field}`, "may not be set for init containers without restartPolicy=Always"));
    }
  }
  return errors;
}

function validateEphemeralContainers(spec: PodSpec, podContext: PodContext, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const others = new Set([...spec.containers ?? [], ...spec.initContainers ?? []].map((container) => container.name));
  const names = new Set(others);
  for (const [i, container] of (spec.ephemeralContainers ?? []).entries()) {
    const at = `${path}[${i}]`;
    errors.push(...validateCommon(container, podContext, at));
    if (names.has(container.name)) errors.push(duplicate(`${at}.name`, container.name ?? ""));
    names.add(container.name);
    const target = container.targetContainerName ?? "";
    if (target !== "" && !others.has(target)) errors.push(notFound(`${at}.targetContainerName`, target));
    for (
      const field of [
        "ports",
        "resizePolicy",
        "restartPolicy",
        "restartPolicyRules",
        "lifecycle",
        ...probeKinds,
      ] as const
    ) {
      if (container[field] === undefined) continue;
      errors.push(forbidden(`${at}.${field}`, "cannot be set for an Ephemeral Container"));
    }
    for (const [j, mount] of (container.volumeMounts ?? []).entries()) {
      for (const field of ["subPath", "subPathExpr"] as const) {
        if (!unset(mount[field])) {
          errors.push(forbidden(`${at}.volumeMounts[${j}].${field}`, "cannot be set for an Ephemeral Container"));
        }
      }
    }
    if (Object.keys(container.resources ?? {}).length > 0) {
      errors.push(forbidden(`${at}.resources`, "cannot be set for an Ephemeral Container"));
    }
  }
  return errors;
}

function validateCommon(container: Container, podContext: PodContext, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (unset(container.name)) errors.push(required(`${path}.name`));
  else errors.push(...each(dns1123LabelProblems(container.name), `${path}.name`, container.name));
  if (unset(container.image)) errors.push(required(`${path}.image`));
  const policies = ["File", "FallbackToLogsOnError"];
  errors.push(...oneOf(container.terminationMessagePolicy, `${path}.terminationMessagePolicy`, policies));
  errors.push(...validatePorts(container.ports ?? [], `${path}.ports`));
  errors.push(...validateEnv(container.env ?? [], podContext.declaredVolumes, `${path}.env`));
  errors.push(...validateEnvFrom(container.envFrom ?? [], `${path}.envFrom`));
  errors.push(...validateMounts(container, podContext.volumes, path));
  errors.push(...oneOf(container.imagePullPolicy, `${path}.imagePullPolicy`, ["Always", "IfNotPresent", "Never"]));
  errors.push(...validateRequirements(container.resources, podContext.claimNames, `${path}.resources`));
  errors.push(
    ...validateResizePolicy(container.resizePolicy ?? [], podContext.podRestartPolicy, `${path}.resizePolicy`),
  );
  errors.push(...validateContainerSecurity(container.securityContext, podContext.hostUsers, `${path}.securityContext`));
  return errors;
}

function validatePorts(ports: readonly ContainerPort[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [i, port] of ports.entries()) {
    const at = `${path}[${i}]`;
    if (!unset(port.name)) {
      const problems = portNameProblems(port.name);
      if (problems.length > 0) errors.push(...each(problems, `${at}.name`, port.name));
      else if (names.has(port.name)) errors.push(duplicate(`${at}.name`, port.name));
      else names.add(port.name);
    }
    if ((port.containerPort ?? 0) === 0) errors.push(required(`${at}.containerPort`));
    else errors.push(...each(portNumberProblems(port.containerPort), `${at}.containerPort`, port.containerPort));
    const hostPort = port.hostPort ?? 0;
    if (hostPort !== 0) errors.push(...each(portNumberProblems(hostPort), `${at}.hostPort`, hostPort));
    errors.push(...oneOf(port.protocol, `${at}.protocol`, protocols));
  }
  return errors;
}

function hostPortConflicts(containers: readonly Container[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  const usedHostPorts = new Set<string>();
  for (const [i, container] of containers.entries()) {
    for (const [j, port] of (container.ports ?? []).entries()) {
      if ((port.hostPort ?? 0) === 0) continue;
      const key = `${port.protocol ?? ""}/${port.hostIP ?? ""}/${port.hostPort}`;
      if (usedHostPorts.has(key)) errors.push(duplicate(`${path}[${i}].ports[${j}].hostPort`, key));
      usedHostPorts.add(key);
    }
  }
  return errors;
}

function validateResizePolicy(
  policies: readonly ContainerResizePolicy[],
  podRestartPolicy: string | undefined,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, policy] of policies.entries()) {
    if (seen.has(policy.resourceName)) errors.push(duplicate(`${path}[${i}]`, policy.resourceName ?? ""));
    seen.add(policy.resourceName);
    errors.push(...oneOf(policy.resourceName, path, ["cpu", "memory"]));
    errors.push(...oneOf(policy.restartPolicy, path, ["NotRequired", "RestartContainer"]));
    if (podRestartPolicy === "Never" && policy.restartPolicy !== "NotRequired") {
      const text = "must be 'NotRequired' when `restartPolicy` is 'Never'";
      errors.push(invalid(path, policy.restartPolicy ?? "", text));
    }
  }
  return errors;
}

/** Rejects whitespace around image names. Templates are exempt, for compatibility. @param path the list's path */
export function validateImages(containers: readonly Container[] | undefined, path: string): FieldError[] {
  return (containers ?? []).flatMap((container, i) => {
    const image = container.image ?? "";
    if (image === image.trim()) return [];
    return [invalid(`${path}[${i}].image`, image, "must not have leading or trailing whitespace")];
  });
}

const restartRulesMax = 20;
const exitCodesMax = 255;

/** Validates a container's restart policy and its exit code rules (KEP-5307). */
function validateRestart(
  { restartPolicy, restartPolicyRules: rules = [] }: Container,
  { features }: PodContext,
  path: string,
): FieldError[] {
  const actions = features.has("RestartAllContainersOnContainerExits")
    ? ["Restart", "RestartAllContainers"]
    : ["Restart"];
  const errors = validateOptionalOneOf(restartPolicy, `${path}.restartPolicy`, ["Always", "Never", "OnFailure"]);
  if (restartPolicy === undefined && rules.length > 0) {
    errors.push(required(`${path}.restartPolicy`, "must specify restartPolicy when restart rules are used"));
  }
  if (rules.length > restartRulesMax) errors.push(tooLong(`${path}.restartPolicyRules`, restartRulesMax));
  return errors.concat(validateEach(rules, `${path}.restartPolicyRules`, ({ action = "", exitCodes }, at) => {
    const count = exitCodes?.values?.length ?? 0;
    return [
      ...validateOptionalOneOf(action, `${at}.action`, actions),
      ...(exitCodes === undefined
        ? [required(`${at}.exitCodes`, "must be specified")]
        : validateOptionalOneOf(exitCodes.operator ?? "", `${at}.exitCodes.operator`, ["In", "NotIn"])),
      ...(count > exitCodesMax ? [tooMany(`${at}.exitCodes.values`, count, exitCodesMax)] : []),
    ];
  }));
}
