/** Defaults of pods and pod templates. @see kubernetes pkg/apis/core/v1/defaults.go */
import type { Container, IntOrString, Lifecycle, Pod, PodSpec, PodTemplateSpec, Probe, Volume } from "../gen/types.ts";
import { podLimits, podRequests } from "../pods.ts";
import { formatQuantity } from "../quantity.ts";
import { setClaimSpecDefaults } from "./claims.ts";
import { unset } from "./common.ts";
import { setPodStatusDefaults } from "./pod_status.ts";
import { roundToMilli } from "./resource_lists.ts";
import { setVolumeSourceDefaults } from "./volume_sources.ts";
import type { Features } from "../versions/mod.ts";

/** Sets the defaults that a PodSpec gets in pods and templates alike. */
function defaultPodSpec(spec: PodSpec): void {
  if (unset(spec.dnsPolicy)) spec.dnsPolicy = "ClusterFirst";
  if (unset(spec.restartPolicy)) spec.restartPolicy = "Always";
  spec.securityContext ??= {};
  spec.terminationGracePeriodSeconds ??= 30;
  if (unset(spec.schedulerName)) spec.schedulerName = "default-scheduler";
  defaultServiceAccount(spec);
  for (const volume of spec.volumes ?? []) defaultVolume(volume);
  for (const container of spec.containers ?? []) defaultContainer(container);
  for (const container of spec.initContainers ?? []) defaultContainer(container);
  for (const container of spec.ephemeralContainers ?? []) defaultContainer(container);
  roundToMilli(spec.overhead);
  roundToMilli(spec.resources?.limits);
  roundToMilli(spec.resources?.requests);
}

/** Keeps the deprecated `serviceAccount` in sync with `serviceAccountName`, which takes precedence. */
function defaultServiceAccount(spec: PodSpec): void {
  if (unset(spec.serviceAccountName)) {
    if (!unset(spec.serviceAccount)) spec.serviceAccountName = spec.serviceAccount;
  } else {
    spec.serviceAccount = spec.serviceAccountName;
  }
}

export function setPodTemplateDefaults(template: PodTemplateSpec | undefined): void {
  if (template !== undefined) defaultPodSpec(template.spec ??= { containers: [] });
}

/** Sets the defaults that only a Pod gets, so that a template stays as its author wrote it. */
export function setPodDefaults(pod: Pod, features?: Features): void {
  // As in Go, an absent spec is treated as empty: it is defaulted, then fails validation for having no containers.
  const spec = pod.spec ??= { containers: [] };
  for (const container of [...spec.containers ?? [], ...spec.initContainers ?? []]) {
    const limits = container.resources?.limits;
    if (limits === undefined || container.resources === undefined) continue;
    container.resources.requests = { ...limits, ...container.resources.requests };
  }
  if (features?.has("PodLevelResources") !== false) defaultPodResources(spec);
  spec.enableServiceLinks ??= true;
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) spec.terminationGracePeriodSeconds = 1;
  if (spec.hostNetwork === true) {
    for (const container of [...spec.containers ?? [], ...spec.initContainers ?? []]) {
      for (const port of container.ports ?? []) if ((port.hostPort ?? 0) === 0) port.hostPort = port.containerPort;
    }
  }
  defaultPodSpec(spec);
  setPodStatusDefaults(pod.status);
}

/** Defaults missing pod-level resources from the containers' totals, then missing requests from the limits. */
function defaultPodResources(spec: PodSpec): void {
  const { resources } = spec;
  if (resources === undefined || (resources.limits ?? resources.requests) === undefined) return;
  const containers: Pod = { spec: { ...spec, resources: {}, overhead: {} } };
  const isCompute = (name: string) => name === "cpu" || name === "memory";
  const isHuge = (name: string) => name.startsWith("hugepages-");
  for (const [name, sum] of podLimits(containers)) {
    if (isHuge(name) && resources.requests?.[name] === undefined) {
      (resources.limits ??= {})[name] ??= formatQuantity(sum);
    }
  }
  if (resources.limits === undefined) return;
  for (const [name, sum] of podRequests(containers)) {
    if (isCompute(name)) (resources.requests ??= {})[name] ??= formatQuantity(sum);
  }
  for (const [name, limit] of Object.entries(resources.limits)) {
    if (isCompute(name) || isHuge(name)) (resources.requests ??= {})[name] ??= limit;
  }
}

function defaultContainer(container: Container): void {
  if (unset(container.imagePullPolicy)) {
    container.imagePullPolicy = imageTag(container.image ?? "") === "latest" ? "Always" : "IfNotPresent";
  }
  if (unset(container.terminationMessagePath)) container.terminationMessagePath = "/dev/termination-log";
  if (unset(container.terminationMessagePolicy)) container.terminationMessagePolicy = "File";
  // Upstream always serializes this field, so clients expect `resources: {}`.
  container.resources ??= {};
  roundToMilli(container.resources.limits);
  roundToMilli(container.resources.requests);
  for (const port of container.ports ?? []) if (unset(port.protocol)) port.protocol = "TCP";
  for (const variable of container.env ?? []) {
    const reference = variable.valueFrom?.fieldRef;
    if (reference !== undefined && unset(reference.apiVersion)) reference.apiVersion = "v1";
    if (variable.valueFrom?.fileKeyRef !== undefined) variable.valueFrom.fileKeyRef.optional ??= false;
  }
  for (const probe of [container.livenessProbe, container.readinessProbe, container.startupProbe]) defaultProbe(probe);
  defaultLifecycle(container.lifecycle);
}

/** Matches a registry, path, tag and digest. No part is ambiguous, so matching takes linear time. */
const imageReference =
  /^(?:[a-zA-Z0-9]+(?:(?:\.|-+)[a-zA-Z0-9]+)*(?::\d+)?\/)?[a-z0-9]+(?:(?:[._/]|__|-+)[a-z0-9]+)*(?::(\w[\w.-]{0,127}))?(@[A-Za-z][\w+.-]*:[0-9a-f]{32,})?$/;
const imageLengthMax = 512;

/** Returns an image's tag: `latest` if it has neither tag nor digest, "" if it has only a digest or is invalid. */
export function imageTag(image: string): string {
  const match = image.length > imageLengthMax || /^[0-9a-f]{64}$/.test(image) ? null : imageReference.exec(image);
  if (match === null) return "";
  return match[1] ?? (match[2] === undefined ? "latest" : "");
}

function defaultProbe(probe: Probe | undefined): void {
  if (probe === undefined) return;
  if ((probe.timeoutSeconds ?? 0) === 0) probe.timeoutSeconds = 1;
  if ((probe.periodSeconds ?? 0) === 0) probe.periodSeconds = 10;
  if ((probe.successThreshold ?? 0) === 0) probe.successThreshold = 1;
  if ((probe.failureThreshold ?? 0) === 0) probe.failureThreshold = 3;
  defaultHttpGet(probe.httpGet);
  if (probe.grpc !== undefined) probe.grpc.service ??= "";
}

function defaultLifecycle(lifecycle: Lifecycle | undefined): void {
  defaultHttpGet(lifecycle?.postStart?.httpGet);
  defaultHttpGet(lifecycle?.preStop?.httpGet);
}

interface HttpGet {
  path?: string;
  scheme?: string;
  port: IntOrString;
}

function defaultHttpGet(action: HttpGet | undefined): void {
  if (action === undefined) return;
  if (unset(action.path)) action.path = "/";
  if (unset(action.scheme)) action.scheme = "HTTP";
}

function defaultVolume(volume: Volume): void {
  if (Object.keys(volume).every((key) => key === "name")) volume.emptyDir = {};
  if (volume.secret !== undefined) volume.secret.defaultMode ??= 0o644;
  if (volume.configMap !== undefined) volume.configMap.defaultMode ??= 0o644;
  if (volume.downwardAPI !== undefined) {
    volume.downwardAPI.defaultMode ??= 0o644;
    for (const item of volume.downwardAPI.items ?? []) {
      if (item.fieldRef !== undefined && unset(item.fieldRef.apiVersion)) item.fieldRef.apiVersion = "v1";
    }
  }
  setVolumeSourceDefaults(volume);
  if (volume.ephemeral?.volumeClaimTemplate !== undefined) {
    setClaimSpecDefaults(volume.ephemeral.volumeClaimTemplate.spec);
  }
  if (volume.projected !== undefined) {
    volume.projected.defaultMode ??= 0o644;
    for (const source of volume.projected.sources ?? []) {
      if (source.serviceAccountToken !== undefined) source.serviceAccountToken.expirationSeconds ??= 3600;
      for (const item of source.downwardAPI?.items ?? []) {
        if (item.fieldRef !== undefined && unset(item.fieldRef.apiVersion)) item.fieldRef.apiVersion = "v1";
      }
    }
  }
  if (volume.image !== undefined && unset(volume.image.pullPolicy)) {
    volume.image.pullPolicy = imageTag(volume.image.reference ?? "") === "latest" ? "Always" : "IfNotPresent";
  }
}
