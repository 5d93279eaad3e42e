import type { Container, Volume } from "../../../api/gen/types.ts";
import { allContainers } from "../../../api/pods.ts";
import { checkSeccomp, isAllowedSeccompType, procMount } from "./baseline.ts";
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

/** The checks that `restricted` adds to `baseline`, such as running as non-root and dropping capabilities. */
export const restrictedChecks: readonly Check[] = [
  { id: "allowPrivilegeEscalation", since: 8, linuxOnly: true, run: escalation },
  { id: "capabilities_restricted", since: 22, linuxOnly: true, run: capabilities },
  { id: "procMount_restricted", since: 35, run: procMount },
  { id: "restrictedVolumes", since: 0, run: volumes },
  { id: "runAsNonRoot", since: 0, hostUsersOnly: true, run: runAsNonRoot },
  { id: "runAsUser", since: 23, hostUsersOnly: true, run: runAsUser },
  { id: "seccompProfile_restricted", since: 19, linuxOnly: true, run: seccompIsSet },
];

function escalation({ spec }: Subject): Violation | null {
  const names = violatingContainerNames(
    spec,
    ({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false,
  );
  if (names.length === 0) return null;
  return {
    reason: "allowPrivilegeEscalation != false",
    detail: `${containerText(names)} must set securityContext.allowPrivilegeEscalation=false`,
  };
}

function capabilities({ spec }: Subject): Violation | null {
  const lacksDropAll = ({ securityContext }: Container) => !(securityContext?.capabilities?.drop ?? []).includes("ALL");
  const added = ({ securityContext }: Container) =>
    (securityContext?.capabilities?.add ?? []).filter((it) => it !== "NET_BIND_SERVICE");
  const withoutDropAll = violatingContainerNames(spec, lacksDropAll);
  const withAddedCaps = violatingContainerNames(spec, (container) => added(container).length > 0);
  if (withoutDropAll.length === 0 && withAddedCaps.length === 0) return null;
  const list = joinQuoted(sortedSet(allContainers(spec).flatMap(added)));
  const details = [
    ...(withoutDropAll.length > 0
      ? [`${containerText(withoutDropAll)} must set securityContext.capabilities.drop=["ALL"]`]
      : []),
    ...(withAddedCaps.length > 0
      ? [`${containerText(withAddedCaps)} must not include ${list} in securityContext.capabilities.add`]
      : []),
  ];
  return { reason: "unrestricted capabilities", detail: details.join("; ") };
}

const allowedVolumes = [
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "image",
  "persistentVolumeClaim",
  "projected",
  "secret",
];

function volumes({ spec }: Subject): Violation | null {
  const sourceOf = (volume: Volume) => Object.keys(volume).find((key) => key !== "name") ?? "unknown";
  const bad = (spec.volumes ?? []).filter((volume) => !allowedVolumes.includes(sourceOf(volume)));
  if (bad.length === 0) return null;
  const types = sortedSet(bad.map(sourceOf));
  const uses = bad.length === 1 ? "uses" : "use";
  const names = joinQuoted(bad.map((volume) => volume.name));
  const nouns = plural("restricted volume type", types.length);
  return {
    reason: "restricted volume types",
    detail: `${plural("volume", bad.length)} ${names} ${uses} ${nouns} ${joinQuoted(types)}`,
  };
}

function runAsNonRoot({ spec }: Subject): Violation | null {
  const podRunAsNonRoot = spec.securityContext?.runAsNonRoot;
  const runAsNonRootOf = ({ securityContext }: Container) => securityContext?.runAsNonRoot;
  const rootContainers = violatingContainerNames(spec, (container) => runAsNonRootOf(container) === false);
  const reason = "runAsNonRoot != true";
  if (podRunAsNonRoot === false || rootContainers.length > 0) {
    const setters = violationLocationText(podRunAsNonRoot === false, rootContainers);
    return { reason, detail: `${setters} must not set securityContext.runAsNonRoot=false` };
  }
  const unsetContainers = podRunAsNonRoot === true
    ? []
    : violatingContainerNames(spec, (container) => runAsNonRootOf(container) === undefined);
  if (unsetContainers.length === 0) return null;
  return { reason, detail: `pod or ${containerText(unsetContainers)} must set securityContext.runAsNonRoot=true` };
}

function runAsUser({ spec }: Subject): Violation | null {
  const isPodBad = spec.securityContext?.runAsUser === 0;
  const names = violatingContainerNames(spec, ({ securityContext }) => securityContext?.runAsUser === 0);
  if (!isPodBad && names.length === 0) return null;
  return { reason: "runAsUser=0", detail: `${violationLocationText(isPodBad, names)} must not set runAsUser=0` };
}

function seccompIsSet(subject: Subject): Violation | null {
  const bad = checkSeccomp(subject);
  if (bad !== null) return bad;
  const { spec } = subject;
  if (isAllowedSeccompType(spec.securityContext?.seccompProfile?.type)) return null;
  const silent = violatingContainerNames(spec, ({ securityContext }) => securityContext?.seccompProfile === undefined);
  if (silent.length === 0) return null;
  return {
    reason: "seccompProfile",
    detail: `pod or ${containerText(silent)} must set securityContext.seccompProfile.type to "RuntimeDefault" or ` +
      '"Localhost"',
  };
}
