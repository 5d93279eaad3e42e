/** This module validates the fields that `spec.os` rules out, and the options of Windows containers. */
import { type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type { PodSpec, WindowsSecurityContextOptions } from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { each, oneOf, validateDnsSubdomain } from "./common.ts";
import { containersWithPaths } from "./pod_containers.ts";
import { wasGiven } from "../empty_fields.ts";

const podLinuxFields = [
  "appArmorProfile",
  "seLinuxOptions",
  "seccompProfile",
  "fsGroup",
  "fsGroupChangePolicy",
  "sysctls",
  "runAsUser",
  "runAsGroup",
  "supplementalGroups",
  "supplementalGroupsPolicy",
  "seLinuxChangePolicy",
] as const;
const containerLinuxFields = [
  "appArmorProfile",
  "seLinuxOptions",
  "seccompProfile",
  "capabilities",
  "readOnlyRootFilesystem",
  "privileged",
  "allowPrivilegeEscalation",
  "procMount",
  "runAsUser",
  "runAsGroup",
] as const;

export function validateOperatingSystem(spec: PodSpec, path: string): FieldError[] {
  if (spec.os === undefined) return [];
  if (spec.os.name === "") return [required(`${path}.os.name`)];
  const contexts = containersWithPaths(spec, path).map(({ container, path }) => (
    { context: container.securityContext, path: `${path}.securityContext` }
  ));
  const set = <T extends object>(holder: T | undefined, at: string, fields: readonly (keyof T & string)[]) =>
    fields.filter((field) =>
      holder !== undefined && (field === "sysctls" ? holder[field] !== undefined : wasGiven(holder, field))
    ).map((field) => `${at}.${field}`);
  if (spec.os.name === "linux") {
    return [
      ...set(spec.securityContext, `${path}.securityContext`, ["windowsOptions"]),
      ...contexts.flatMap(({ context, path }) => set(context, path, ["windowsOptions"])),
    ]
      .map((field) => forbidden(field, "windows options cannot be set for a linux pod"));
  }
  if (spec.os.name !== "windows") return oneOf(spec.os.name, `${path}.os`, ["linux", "windows"]);
  return [
    ...set(spec, path, ["hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"]),
    ...set(spec.securityContext, `${path}.securityContext`, podLinuxFields),
    ...contexts.flatMap(({ context, path }) => set(context, path, containerLinuxFields)),
  ].map((field) => forbidden(field, "cannot be set for a windows pod"));
}

const credentialSpecBytesMax = 64 * 1024;

export function validateWindowsOptions(options: WindowsSecurityContextOptions | undefined, path: string): FieldError[] {
  const { gmsaCredentialSpecName: name, gmsaCredentialSpec: spec, runAsUserName: user } = options ?? {};
  const specProblems = spec === ""
    ? ["gmsaCredentialSpec cannot be an empty string"]
    : byteLength(spec ?? "") > credentialSpecBytesMax
    ? ["gmsaCredentialSpec size must be under 64 KiB"]
    : [];
  return [
    ...name === undefined ? [] : validateDnsSubdomain(name, `${path}.gmsaCredentialSpecName`),
    ...each(specProblems, `${path}.gmsaCredentialSpec`, spec),
    ...user === undefined ? [] : each(userNameProblems(user), `${path}.runAsUserName`, user),
  ];
}

const netBiosName = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const dnsName = /^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(\.[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$/;

function userNameProblems(name: string): string[] {
  if (name === "") return ["runAsUserName cannot be an empty string"];
  if (/\p{Cc}/u.test(name)) return ["runAsUserName cannot contain control characters"];
  const [user = "", domain, ...more] = name.split("\\").reverse();
  if (more.length > 0) return ["runAsUserName cannot contain more than one backslash"];
  const problems: string[] = [];
  if (domain !== undefined && domain.length >= 256) problems.push("Domain length must be under 256 characters");
  if (domain !== undefined && !netBiosName.test(domain) && !dnsName.test(domain)) {
    problems.push("Domain doesn't match the NetBios nor the DNS format");
  }
  if (user === "") problems.push("User cannot be empty");
  else if (user.length > 104) problems.push("User length must not be longer than 104 characters");
  if (/^[. ]+$/.test(user)) problems.push("User cannot contain only periods or spaces");
  if (/["/\\:;|=,+*?<>@[\]]/.test(user)) {
    problems.push('User cannot contain the following characters: "/\\:;|=,+*?<>@[]');
  }
  return problems.map((problem) => `runAsUserName's ${problem}`);
}

/** Checks that either all or none of a pod's containers are HostProcess, and that such a pod uses `hostNetwork`. */
export function validateHostProcess(spec: PodSpec, path: string): FieldError[] {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  const containers = containersWithPaths(spec, path);
  const errors: FieldError[] = [];
  let count = 0;
  for (const { container, path } of containers) {
    const ofContainer = container.securityContext?.windowsOptions?.hostProcess;
    if (ofContainer ?? ofPod) count++;
    if (ofContainer === undefined || ofPod === undefined || ofContainer === ofPod) continue;
    const text = `pod hostProcess value must be identical if both are specified, was ${ofPod}`;
    errors.push(invalid(`${path}.securityContext.windowsOptions.hostProcess`, ofContainer, text));
  }
  if (count === 0) return errors;
  if (count < containers.length) {
    const text = "If pod contains any hostProcess containers then all containers must be HostProcess containers";
    errors.push(invalid(path, "", text));
  }
  if (spec.hostNetwork !== true) {
    errors.push(
      invalid(`${path}.hostNetwork`, false, "hostNetwork must be true if pod contains any hostProcess containers"),
    );
  }
  return errors;
}
