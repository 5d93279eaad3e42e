/** Decides from a pod's manifest what the model can run, and names the rest. */
import type { Container, PodTemplateSpec, Volume } from "../../../api/gen/types.ts";
import { asRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers } from "../../../api/pods.ts";
import { parseInteger } from "../../../api/quantity.ts";
import { envReferences } from "../../../kubelet/portable.ts";
import { findImage, type Image } from "./images.ts";

type Template = Readonly<PodTemplateSpec>;

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** The fields that the model follows, that the real components follow, or that change nothing in these images. */
const knownFields = {
  pod: words(`activeDeadlineSeconds affinity automountServiceAccountToken containers dnsPolicy enableServiceLinks
    hostAliases hostNetwork hostname imagePullSecrets initContainers nodeName nodeSelector os overhead preemptionPolicy
    priority priorityClassName readinessGates restartPolicy schedulerName schedulingGates securityContext serviceAccount
    serviceAccountName setHostnameAsFQDN subdomain terminationGracePeriodSeconds tolerations topologySpreadConstraints
    volumes`),
  container: words(`args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports readinessProbe
    resizePolicy resources restartPolicy restartPolicyRules securityContext startupProbe stdin stdinOnce
    terminationMessagePath terminationMessagePolicy tty volumeMounts workingDir`),
  security: words(`allowPrivilegeEscalation capabilities fsGroup fsGroupChangePolicy privileged readOnlyRootFilesystem
    runAsGroup runAsNonRoot runAsUser seccompProfile supplementalGroups`),
  volume: words("name configMap downwardAPI emptyDir ephemeral hostPath persistentVolumeClaim projected secret"),
  lifecycle: words("postStart preStop"),
};
const scriptingAnnotation = /^sauropod\.dev\/(ready-after|never-ready|exit-code|exit-after|crash)$/;
/** The directories in which a real node has files of its own. */
const systemPath = /^\/($|(bin|boot|dev|etc|lib|proc|run|sbin|sys|usr|var\/(log|lib|run))(\/|$))/;

export function containerNamed({ spec }: Template, name: string): Container | undefined {
  return [...allContainers(spec), ...spec?.ephemeralContainers ?? []].find((each) => each.name === name);
}

/** Returns the ConfigMaps and Secrets whose values an export has removed, as `KIND/NAME`. */
export function emptiedSourcesOf(objects: readonly KubeObject[]): Set<string> {
  return new Set(objects.flatMap((object) => {
    const values = ["data", "stringData", "binaryData"].flatMap((name) =>
      Object.values(asRecord(asRecord(object)[name]))
    );
    return values.length > 0 && values.every((value) => value === "") ? `${object.kind}/${object.metadata?.name}` : [];
  }));
}

/** Returns the reason, as a noun phrase, for which nothing at all runs in a container. */
export function obstacleOf(pod: Template, container: Container, emptied: ReadonlySet<string>): string | undefined {
  const { name, image = "" } = container;
  if (findImage(image) === undefined) return `the image ${image}`;
  const annotation = Object.keys(pod.metadata?.annotations ?? {}).find((each) => scriptingAnnotation.test(each));
  if (annotation !== undefined) return `the program of a pod with the annotation ${annotation}`;
  if (
    /\bredacted-\d+\b/.test(JSON.stringify(container)) || sourcesOf(pod, container).some((each) => emptied.has(each))
  ) {
    return `the container ${name}, whose command or settings the export has removed,`;
  }
  const isUnknownProbe = [container.startupProbe, container.livenessProbe, container.readinessProbe]
    .some((probe) => probe?.grpc ?? (probe?.httpGet?.scheme === "HTTPS" || (probe?.httpGet ?? probe?.tcpSocket)?.host));
  return isUnknownProbe ? `the container ${name}, which has a probe with gRPC, HTTPS or a host,` : undefined;
}

function sourcesOf({ spec }: Template, container: Container): string[] {
  const { configMaps, secrets } = envReferences(container);
  const mounted = spec?.volumes?.filter(({ name }) => container.volumeMounts?.some((each) => each.name === name)) ?? [];
  const projected = mounted.flatMap((each) => each.projected?.sources ?? []);
  return [
    ...[...configMaps, ...[...mounted, ...projected].map((each) => each.configMap?.name)].map((name) =>
      `ConfigMap/${name}`
    ),
    ...[...secrets, ...mounted.map((each) => each.secret?.secretName), ...projected.map((each) => each.secret?.name)]
      .map((name) => `Secret/${name}`),
  ];
}

/** Returns the settings that could change a real container's fate, but without which the modelled one runs. */
export function ignoredSettingsOf({ spec }: Template, container: Container, image: Image): string[] {
  const { resources: { limits = {} } = {}, volumeMounts = [] } = container;
  const security = { ...spec?.securityContext, ...container.securityContext };
  const { memory } = limits;
  const isTight = memory !== undefined && parseInteger(`${memory}`) < image.safeMebibytes * 2 ** 20;
  const variable = container.env?.find(({ name }) => /^(PATH|LD_\w+|NODE_OPTIONS)$/.test(name));
  return [
    ...unknownFieldsOf(spec, knownFields.pod, "spec"),
    ...unknownFieldsOf(container, knownFields.container, "containers[]"),
    ...unknownFieldsOf(security, knownFields.security, "securityContext"),
    ...unknownFieldsOf(container.lifecycle, knownFields.lifecycle, "lifecycle"),
    ...spec?.volumes?.flatMap(ignoredVolumeSettingsOf) ?? [],
    ...isTight ? [`the use of memory, which may exceed the limit of ${memory},`] : [],
    ..."ephemeral-storage" in limits ? ["the limit of ephemeral-storage"] : [],
    ...security.capabilities?.drop?.length && !security.runAsUser ? ["the loss of root's capabilities"] : [],
    ...security.seccompProfile?.type === "Localhost" ? ["a seccomp profile of the node"] : [],
    ...variable ? [`the effect of the variable ${variable.name}`] : [],
    ...volumeMounts.filter(({ mountPath }) => changesPrograms(mountPath)).map((each) =>
      `a volume at ${each.mountPath}`
    ),
  ];
}

/** Whether a volume would hide or add programs, or feed the entrypoint of nginx. */
function changesPrograms(mountPath: string): boolean {
  return /^\/(etc|usr|usr\/local|dev|proc)?\/?$/.test(mountPath) ||
    /^((\/usr(\/local)?)?\/(s?bin|lib(64)?)|\/docker-entrypoint\.\w+|\/etc\/nginx\/templates|\/server\.js)(\/|$)/.test(
      mountPath,
    );
}

function ignoredVolumeSettingsOf(volume: Volume): string[] {
  const { hostPath, emptyDir } = volume;
  const needsNode = hostPath && (systemPath.test(hostPath.path) || !/^(DirectoryOrCreate)?$/.test(hostPath.type ?? ""));
  return [
    ...unknownFieldsOf(volume, knownFields.volume, "volumes[]"),
    ...needsNode ? [`the node's own content at ${hostPath.path}`] : [],
    ...emptyDir?.sizeLimit === undefined ? [] : ["the sizeLimit of an emptyDir"],
  ];
}

function unknownFieldsOf(fields: object | undefined, known: ReadonlySet<string>, path: string): string[] {
  return Object.entries(fields ?? {})
    .filter(([name, value]) => !known.has(name) && value !== undefined && (value !== false || name === "hostUsers"))
    .map(([name]) => `the field ${path}.${name}`);
}

/** Returns the commands of a container: its own, and those of its probes and hooks. */
export function commandsOf(container: Container, image: Image): (readonly string[])[] {
  const { command = [], args = [], startupProbe, livenessProbe, readinessProbe, lifecycle } = container;
  const handlers = [startupProbe, livenessProbe, readinessProbe, lifecycle?.postStart, lifecycle?.preStop];
  return [
    command.length > 0 ? [...command, ...args] : image.commandOf(args),
    ...handlers.flatMap((handler) => handler?.exec?.command ? [handler.exec.command] : []),
  ];
}
