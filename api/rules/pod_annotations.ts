/** Validation of well-known annotations on pods and pod templates. */
import { type FieldError, forbidden, invalid } from "../field_errors.ts";
import type { AppArmorProfile, Pod, PodSpec, SeccompProfile } from "../gen/types.ts";
import { quote } from "../go_text.ts";
import { equalJson } from "../json_value.ts";
import { unset, validateLocalDescendingPath } from "./common.ts";
import { containersWithPaths } from "./pod_containers.ts";
import { validateAppArmor } from "./security.ts";

type Annotations = Readonly<Record<string, string>>;

export const mirrorAnnotation = "kubernetes.io/config.mirror";
export const appArmorPrefix = "container.apparmor.security.beta.kubernetes.io/";
const deletionCost = "controller.kubernetes.io/pod-deletion-cost";
const podSeccomp = "seccomp.security.alpha.kubernetes.io/pod";
const seccompPrefix = "container.seccomp.security.alpha.kubernetes.io/";

/** @param path of the annotations */
export function validatePodAnnotations(
  annotations: Annotations | undefined,
  spec: PodSpec,
  path: string,
): FieldError[] {
  if (annotations === undefined) return [];
  const names = new Set(containersWithPaths(spec, "").map(({ container }) => container.name));
  return Object.entries(annotations).flatMap(([key, value]) => {
    const at = `${path}[${key}]`;
    if (key === mirrorAnnotation && unset(spec.nodeName)) {
      return [invalid(at, value, "must set spec.nodeName if mirror pod annotation is set")];
    }
    if (key === deletionCost && !(/^(0|-\d+|[1-9]\d*)$/.test(value) && Number(value) === (Number(value) | 0))) {
      return [invalid(at, value, "must be a 32bit integer")];
    }
    if (key === podSeccomp || key.startsWith(seccompPrefix)) return validateSeccomp(value, `${path}.${key}`);
    if (!key.startsWith(appArmorPrefix)) return [];
    const name = key.slice(appArmorPrefix.length);
    return [
      ...names.has(name) ? [] : [invalid(at, name, "container not found")],
      ...value === "" || profileOf(value) ? [] : [invalid(at, value, `invalid AppArmor profile name: ${quote(value)}`)],
    ];
  });
}

export function validateAnnotatedProfiles(
  annotations: Annotations | undefined,
  spec: PodSpec,
  specPath: string,
): FieldError[] {
  if (annotations === undefined) return [];
  const errors = mismatch("seccomp", annotations[podSeccomp], spec.securityContext?.seccompProfile, specPath);
  for (const { container: { name, securityContext: context }, path } of containersWithPaths(spec, specPath)) {
    errors.push(...mismatch("seccomp", annotations[seccompPrefix + name], context?.seccompProfile, path));
    if (spec.os?.name === "windows") continue;
    const profile = context?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
    errors.push(...mismatch("apparmor", annotations[appArmorPrefix + name], profile, path));
  }
  return errors;
}

function validateSeccomp(value: string, path: string): FieldError[] {
  if (value.startsWith("localhost/")) return validateLocalDescendingPath(value.slice("localhost/".length), path);
  return value === "docker/default" || profileOf(value)
    ? []
    : [invalid(path, value, "must be a valid seccomp profile")];
}

function profileOf(annotation: string): AppArmorProfile | undefined {
  if (annotation === "unconfined") return { type: "Unconfined" };
  if (annotation === "runtime/default") return { type: "RuntimeDefault" };
  if (!annotation.startsWith("localhost/")) return undefined;
  return { type: "Localhost", localhostProfile: annotation.slice("localhost/".length) };
}

/** Reports an error if the annotation and the field specify different profiles. */
function mismatch(
  what: "seccomp" | "apparmor",
  annotation: string | undefined,
  field: SeccompProfile | undefined,
  holder: string,
): FieldError[] {
  if (annotation === undefined || field === undefined) return [];
  if (!["Localhost", "RuntimeDefault", "Unconfined"].includes(field.type)) return [];
  const named = profileOf(what === "seccomp" && annotation === "docker/default" ? "runtime/default" : annotation);
  const path = `${holder}.securityContext.${what === "seccomp" ? "seccomp" : "appArmor"}Profile`;
  if (named?.type !== field.type) return [forbidden(`${path}.type`, `${what} type in annotation and field must match`)];
  if (field.type !== "Localhost" || named.localhostProfile === field.localhostProfile) return [];
  return [forbidden(`${path}.localhostProfile`, `${what} profile in annotation and field must match`)];
}

const derivedProfiles = new WeakSet<object>();

/** Returns whether the profile was copied from an annotation in this request, which triggers a warning. */
export function isDerivedProfile(profile: object | undefined): boolean {
  return profile !== undefined && derivedProfiles.has(profile);
}

/** Copies a new pod's AppArmor annotations to the fields that kubelets read. */
export function applyAppArmorAnnotations({ metadata, spec }: Pod): void {
  if (metadata?.annotations === undefined || spec === undefined || spec.os?.name === "windows") return;
  for (const { container } of containersWithPaths(spec, "")) {
    const profile = profileOf(metadata.annotations[appArmorPrefix + container.name] ?? "");
    if (profile === undefined || container.securityContext?.appArmorProfile !== undefined) continue;
    if (validateAppArmor(profile, "").length > 0 || equalJson(profile, spec.securityContext?.appArmorProfile)) continue;
    container.securityContext = { ...container.securityContext, appArmorProfile: profile };
    derivedProfiles.add(profile);
  }
}

export function validatePodAnnotationUpdate(next: Pod, old: Pod): FieldError[] {
  const now = next.metadata?.annotations ?? {};
  const before = old.metadata?.annotations ?? {};
  return Object.keys({ ...before, ...now }).flatMap((key) => {
    const what = key.startsWith(appArmorPrefix)
      ? "AppArmor annotations"
      : key === mirrorAnnotation && "mirror pod annotation";
    if (what === false || now[key] === before[key]) return [];
    const verb = before[key] === undefined ? "add" : "remove or update";
    return [forbidden(`metadata.annotations[${key}]`, `may not ${verb} ${what}`)];
  });
}

/** Copies a new pod's AppArmor fields to the annotations that kubelets before 1.30 read. */
export function annotateAppArmorFields({ metadata = {}, spec }: Pod): void {
  if (spec === undefined || spec.os?.name === "windows") return;
  for (const { container } of containersWithPaths(spec, "")) {
    const { type = "", localhostProfile } = container.securityContext?.appArmorProfile ??
      spec.securityContext?.appArmorProfile ?? {};
    const annotation = type === "Localhost" && localhostProfile !== undefined
      ? `localhost/${localhostProfile}`
      : ["unconfined", "runtime/default"].find((each) => profileOf(each)?.type === type);
    if (annotation !== undefined) (metadata.annotations ??= {})[appArmorPrefix + container.name] ??= annotation;
  }
}
