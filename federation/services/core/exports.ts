/** Validates the exports of one Service and merges them by the conflict rules of KEP-1645. */
import type { NewCondition } from "../../../api/conditions.ts";
import { compareStrings, quote } from "../../../api/go_text.ts";
import { equalJson } from "../../../api/json_value.ts";
import { isBeingDeleted } from "../../../api/meta.ts";
import type { ImportedPort, ServiceImportSpec } from "../../../api/multicluster.ts";
import { labelValueProblems, qualifiedNameProblems } from "../../../api/names.ts";
import { omitUndefined } from "../../../base/objects.ts";
import type { ServiceSource, SourceObjects } from "./types.ts";

/** The ServiceImport properties requested by one export, or merged from all of them. */
export interface ExportedProperties {
  readonly spec: ServiceImportSpec;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface ClusterExport extends ExportedProperties {
  readonly cluster: string;
}

type Problem = Pick<NewCondition, "reason" | "message">;

function problemOf({ service, serviceExport }: SourceObjects): Problem | null {
  if (service === undefined) return { reason: "NoService", message: "There is no Service of this name" };
  if (service.spec?.type === "ExternalName") {
    return { reason: "InvalidServiceType", message: "A Service of type ExternalName cannot be exported" };
  }
  // Invalid metadata would make every member reject the ServiceImport, breaking the Service's other exports too.
  const { exportedLabels = {}, exportedAnnotations = {} } = serviceExport?.spec ?? {};
  const errors = [
    ...Object.entries(exportedLabels).flatMap(([key, value]) =>
      [...qualifiedNameProblems(key), ...labelValueProblems(value)].map((error) =>
        `exportedLabels[${quote(key)}]: ${error}`
      )
    ),
    ...Object.keys(exportedAnnotations).flatMap((key) =>
      qualifiedNameProblems(key.toLowerCase()).map((error) => `exportedAnnotations[${quote(key)}]: ${error}`)
    ),
  ];
  return errors[0] === undefined ? null : { reason: "InvalidMetadata", message: errors[0] };
}

/** The valid exports, the oldest first. */
export function validExports(sources: readonly ServiceSource[]): ClusterExport[] {
  const found = sources.flatMap(({ cluster, objects }) => {
    if (objects?.serviceExport === undefined || isBeingDeleted(objects.serviceExport) || problemOf(objects) !== null) {
      return [];
    }
    const { metadata, spec } = objects.serviceExport;
    const labels = spec?.exportedLabels ?? {};
    const annotations = spec?.exportedAnnotations ?? {};
    return [{ cluster, created: metadata?.creationTimestamp ?? "", spec: specOf(objects), labels, annotations }];
  });
  return found.sort((a, b) => compareStrings(a.created, b.created) || compareStrings(a.cluster, b.cluster));
}

function specOf({ service }: SourceObjects): ServiceImportSpec {
  const { clusterIP, ports = [], sessionAffinity, sessionAffinityConfig, internalTrafficPolicy, trafficDistribution } =
    service?.spec ?? {};
  return omitUndefined({
    type: clusterIP === "None" ? "Headless" : "ClusterSetIP",
    ports: ports.map(({ name, port, protocol = "TCP", appProtocol }) =>
      omitUndefined({ name: name || undefined, port, protocol, appProtocol })
    ),
    sessionAffinity,
    sessionAffinityConfig,
    internalTrafficPolicy,
    trafficDistribution,
  });
}

export function isSamePort(a: ImportedPort, b: ImportedPort): boolean {
  return a.port === b.port && (a.protocol ?? "TCP") === (b.protocol ?? "TCP");
}

/**
 * Merges exports. The oldest decides everything except the ports, which are a union; on a name or number clash the
 * older port wins.
 * @param exports sorted oldest first
 */
export function mergeExports(exports: readonly ExportedProperties[]): ExportedProperties | null {
  const [oldest] = exports;
  if (oldest === undefined) return null;
  const ports: ImportedPort[] = [];
  for (const port of exports.flatMap(({ spec }) => spec.ports)) {
    if (!ports.some((each) => each.name === port.name || isSamePort(each, port))) ports.push(port);
  }
  return { ...oldest, spec: { ...oldest.spec, ports } };
}

/** The properties on which all exports must agree, keyed by the Conflict condition's reason. */
const comparedProperties: Readonly<Record<string, (exported: ExportedProperties) => unknown>> = {
  TypeConflict: ({ spec }) => spec.type,
  PortConflict: ({ spec }) => spec.ports.toSorted((a, b) => compareStrings(a.name ?? "", b.name ?? "")),
  SessionAffinityConflict: ({ spec }) => spec.sessionAffinity ?? "None",
  SessionAffinityConfigConflict: ({ spec }) => spec.sessionAffinityConfig ?? {},
  InternalTrafficPolicyConflict: ({ spec }) => spec.internalTrafficPolicy ?? "Cluster",
  TrafficDistributionConflict: ({ spec }) => spec.trafficDistribution ?? "",
  LabelsConflict: ({ labels }) => labels,
  AnnotationsConflict: ({ annotations }) => annotations,
};

function conflictOf([oldest, ...others]: readonly ClusterExport[]): Problem | null {
  if (oldest === undefined) return null;
  const conflicts = Object.entries(comparedProperties).flatMap(([reason, read]) => {
    const clusters = others.filter((each) => !equalJson(read(each), read(oldest))).map(({ cluster }) => cluster);
    return clusters.length === 0 ? [] : [{ reason, text: `${reason} with ${clusters.join(", ")}` }];
  });
  if (conflicts.length === 0) return null;
  return {
    reason: conflicts.map(({ reason }) => reason).join(","),
    message: `The export of ${oldest.cluster} is the oldest, and takes precedence: ` +
      conflicts.map(({ text }) => text).join("; "),
  };
}

export function exportConditions(own: SourceObjects, exports: readonly ClusterExport[]): NewCondition[] {
  const problem = problemOf(own);
  const conflict = problem === null ? conflictOf(exports) : null;
  const conflictCondition = conflict === null
    ? { type: "Conflict", status: "False", reason: "NoConflicts", message: "" }
    : { type: "Conflict", status: "True", ...conflict };
  if (problem !== null) {
    return [
      { type: "Valid", status: "False", ...problem },
      { type: "Ready", status: "False", reason: "Failed", message: problem.message },
      conflictCondition,
    ];
  }
  return [
    { type: "Valid", status: "True", reason: "Valid", message: "" },
    { type: "Ready", status: "True", reason: "Exported", message: "" },
    conflictCondition,
  ];
}
