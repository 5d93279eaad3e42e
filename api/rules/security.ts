/** Validation of pod and container security contexts. */
import { duplicate, type FieldError, invalid, required, tooLong } from "../field_errors.ts";
import type { AppArmorProfile, PodSpec, SeccompProfile, SecurityContext } from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { rangeText } from "../names.ts";
import {
  duplicateDetector,
  oneOf,
  validateEach,
  validateLocalDescendingPath,
  validateOptionalOneOf,
} from "./common.ts";
import { validateWindowsOptions } from "./operating_system.ts";

const idMax = 2 ** 31 - 1;
const profileTypes = ["Localhost", "RuntimeDefault", "Unconfined"];
const pathBytesMax = 4095;

function validateId(id: number | undefined, path: string): FieldError[] {
  return id !== undefined && (id < 0 || id > idMax) ? [invalid(path, id, rangeText(0, idMax))] : [];
}

function validateSeccomp(profile: SeccompProfile | undefined, path: string): FieldError[] {
  if (profile === undefined) return [];
  const { type, localhostProfile: file } = profile;
  const at = `${path}.localhostProfile`;
  const errors = type === ""
    ? [required(`${path}.type`, "type is required when seccompProfile is set")]
    : oneOf(type, `${path}.type`, profileTypes);
  if (type !== "Localhost") {
    return file === undefined
      ? errors
      : [...errors, invalid(at, profile, "can only be set when seccomp type is Localhost")];
  }
  return file === undefined
    ? [required(at, "must be set when seccomp type is Localhost")]
    : validateLocalDescendingPath(file, at);
}

export function validateAppArmor(profile: AppArmorProfile | undefined, path: string): FieldError[] {
  if (profile === undefined) return [];
  const { type, localhostProfile: name } = profile;
  const at = `${path}.localhostProfile`;
  if (type === "") return [required(`${path}.type`, "type is required when appArmorProfile is set")];
  if (!profileTypes.includes(type)) return oneOf(type, `${path}.type`, profileTypes);
  if (type !== "Localhost") {
    return name === undefined ? [] : [invalid(at, name, "can only be set when AppArmor type is Localhost")];
  }
  if (name === undefined || name === "") return [required(at, "must be set when AppArmor type is Localhost")];
  return [
    ...name === name.trim() ? [] : [invalid(at, name, "must not be padded with whitespace")],
    ...byteLength(name) > pathBytesMax ? [tooLong(at, pathBytesMax)] : [],
  ];
}

export function validatePodSecurity(spec: PodSpec, path: string): FieldError[] {
  const context = spec.securityContext ?? {};
  const errors: FieldError[] = [];
  if (spec.shareProcessNamespace === true && spec.hostPID === true) {
    const text = "ShareProcessNamespace and HostPID cannot both be enabled";
    errors.push(invalid(`${path}.shareProcessNamespace`, true, text));
  }
  if (Object.keys(context).length === 0) return errors;
  for (const field of ["fsGroup", "runAsUser", "runAsGroup"] as const) {
    errors.push(...validateId(context[field], `${path}.${field}`));
  }
  return [
    ...errors,
    ...validateEach(context.supplementalGroups, `${path}.supplementalGroups`, validateId),
    ...validateSysctls(spec, `${path}.sysctls`),
    ...validateOptionalOneOf(context.fsGroupChangePolicy, `${path}.fsGroupChangePolicy`, ["Always", "OnRootMismatch"]),
    ...validateSeccomp(context.seccompProfile, `${path}.seccompProfile`),
    ...validateWindowsOptions(context.windowsOptions, `${path}.windowsOptions`),
    ...validateAppArmor(context.appArmorProfile, `${path}.appArmorProfile`),
    ...validateOptionalOneOf(context.supplementalGroupsPolicy, `${path}.supplementalGroupsPolicy`, ["Merge", "Strict"]),
    // MountOption needs the gate SELinuxMount, which is off.
    ...validateOptionalOneOf(context.seLinuxChangePolicy, `${path}.seLinuxChangePolicy`, ["Recursive"]),
  ];
}

// This pattern can backtrack quadratically, so it is only run on names of up to 253 characters.
const sysctlPattern = "^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
const sysctlName = new RegExp(sysctlPattern);
const ipcSysctl = /^(kernel[./](sem|shm|msg)|fs[./]mqueue[./])/;

function validateSysctls({ securityContext, hostNetwork, hostIPC }: PodSpec, path: string): FieldError[] {
  const isRepeat = duplicateDetector();
  return validateEach(securityContext?.sysctls, path, ({ name }, item) => {
    const at = `${item}.name`;
    const errors: FieldError[] = [];
    if (name === "") errors.push(required(at));
    else if (name.length > 253 || !sysctlName.test(name)) {
      errors.push(invalid(at, name, `must have at most 253 characters and match regex ${sysctlPattern}`));
    } else if (isRepeat(name)) errors.push(duplicate(at, name));
    if (hostNetwork && /^net[./]/.test(name)) {
      errors.push(invalid(at, name, "may not be specified when 'hostNetwork' is true"));
    }
    if (hostIPC && ipcSysctl.test(name)) errors.push(invalid(at, name, "may not be specified when 'hostIPC' is true"));
    return errors;
  });
}

/** @param hostUsers the pod has no user namespace of its own */
export function validateContainerSecurity(
  context: SecurityContext | undefined,
  hostUsers: boolean,
  path: string,
): FieldError[] {
  if (context === undefined) return [];
  const errors = [
    ...validateId(context.runAsUser, `${path}.runAsUser`),
    ...validateId(context.runAsGroup, `${path}.runAsGroup`),
    ...validateOptionalOneOf(context.procMount, `${path}.procMount`, ["Default", "Unmasked"]),
    ...validateSeccomp(context.seccompProfile, `${path}.seccompProfile`),
    ...validateWindowsOptions(context.windowsOptions, `${path}.windowsOptions`),
    ...validateAppArmor(context.appArmorProfile, `${path}.appArmorProfile`),
  ];
  if (hostUsers && context.procMount === "Unmasked") {
    errors.push(invalid(`${path}.procMount`, "Unmasked", "`hostUsers` must be false to use `Unmasked`"));
  }
  if (context.allowPrivilegeEscalation !== false) return errors;
  const refuse = (what: string) =>
    errors.push(invalid(path, context, `cannot set \`allowPrivilegeEscalation\` to false and ${what}`));
  if (context.privileged === true) refuse("`privileged` to true");
  if (context.capabilities?.add?.includes("CAP_SYS_ADMIN") === true) refuse("`capabilities.Add` CAP_SYS_ADMIN");
  return errors;
}
