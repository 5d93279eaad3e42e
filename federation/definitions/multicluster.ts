/** The CustomResourceDefinitions of the Multi-Cluster Services API. */
import type { Manifest } from "../../addons/common/manifests.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { multiclusterVersions, serviceExports, serviceImports } from "../../api/multicluster.ts";
import { customResourceDefinitions } from "../../api/resources.ts";
import {
  conditionColumn,
  conditions,
  crdBuilder,
  integer,
  list,
  listOf,
  object,
  oneOf,
  string,
  stringMap,
  withDescription,
} from "./schema.ts";

const definition = crdBuilder();

const exportSchema = withDescription(
  "Makes the Service of the same name available to the other clusters of the federation.",
  object({
    spec: object({
      exportedLabels: withDescription("Labels for the ServiceImports.", stringMap),
      exportedAnnotations: withDescription("Annotations for the ServiceImports.", stringMap),
    }),
    status: object({ conditions }),
  }),
);

const port = object({ name: string, protocol: string, appProtocol: string, "port!": integer(1, 65_535) });

const importSchema = withDescription(
  "A Service that clusters of the federation export. Its name is NAME.NAMESPACE.svc.clusterset.local.",
  object({
    spec: object({
      "type!": oneOf("ClusterSetIP", "Headless"),
      "ports!": { type: "array", items: port },
      ips: withDescription("Its addresses in this cluster.", list(string, 2)),
      ipFamilies: list(string, 2),
      sessionAffinity: string,
      sessionAffinityConfig: object({ clientIP: object({ timeoutSeconds: integer(0) }) }),
      internalTrafficPolicy: string,
      trafficDistribution: string,
    }),
    status: object({ clusters: listOf(object({ "cluster!": string }), "cluster"), conditions }),
  }),
);

function inAllVersions([, object]: Manifest): CustomResourceDefinition {
  const { spec, ...rest } = object as CustomResourceDefinition;
  const versions = spec.versions.flatMap((version) =>
    multiclusterVersions.map((name) => ({ ...version, name, storage: name === version.name }))
  );
  return { ...rest, spec: { ...spec, versions } };
}

export const exportDefinition: CustomResourceDefinition = inAllVersions(
  definition(serviceExports, exportSchema, { Valid: conditionColumn("Valid"), Conflict: conditionColumn("Conflict") }),
);
export const importDefinition: CustomResourceDefinition = inAllVersions(
  definition(serviceImports, importSchema, { Type: ".spec.type", IP: ".spec.ips[0]" }),
);

/** These are installed on the hub too, so that policies can propagate ServiceExports. */
export const multiclusterDefinitions: readonly Manifest[] = [exportDefinition, importDefinition]
  .map((each) => [customResourceDefinitions, each]);
