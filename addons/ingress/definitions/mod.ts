import { customResourceDefinitions, type ResourceInfo } from "../../../api/resources.ts";
import { type Manifest, manifest } from "../../common/manifests.ts";
import * as api from "../core/gateway/objects.ts";
import { gateway, gatewayClass, referenceGrant } from "./gateways.ts";
import { grpcRoute, httpRoute } from "./routes.ts";
import { type Schema, withDescription } from "./schema.ts";

/** Returns the Gateway API 1.4 standard CRDs, except BackendTLSPolicy. The official ones may replace them. */
export function gatewayDefinitions(): Manifest[] {
  const condition = (type: string) => ({ [type]: `.status.conditions[?(@.type=="${type}")].status` });
  const hostnames = { Hostnames: ".spec.hostnames" };
  return [
    definition(api.gatewayClasses, withDescription("Which controller serves a class of Gateways.", gatewayClass), {
      Controller: ".spec.controllerName",
      ...condition("Accepted"),
    }),
    definition(api.gateways, withDescription("An address with listeners, to which routes attach.", gateway), {
      Class: ".spec.gatewayClassName",
      Address: ".status.addresses[*].value",
      ...condition("Programmed"),
    }),
    definition(api.httpRoutes, withDescription("Which HTTP requests go to which Services.", httpRoute), hostnames),
    definition(api.grpcRoutes, withDescription("Which gRPC calls go to which Services.", grpcRoute), hostnames),
    definition(
      api.referenceGrants,
      withDescription("Lets objects of other namespaces refer to this one's.", referenceGrant),
      {},
    ),
  ];
}

/** CRDs in a k8s.io group require the approval annotation. Gateway API tools read the other two. */
const annotations = {
  "api-approved.kubernetes.io": "https://github.com/kubernetes-sigs/gateway-api/pull/3328",
  [`${api.group}/bundle-version`]: "v1.4.0",
  [`${api.group}/channel`]: "standard",
};

function definition(info: ResourceInfo, schema: Schema, columns: Readonly<Record<string, string>>): Manifest {
  const { group, kind, resource: plural, singular, shortNames } = info;
  return manifest(customResourceDefinitions, { name: `${plural}.${group}`, annotations }, {
    spec: {
      group,
      scope: info.namespaced ? "Namespaced" : "Cluster",
      names: { kind, plural, singular, shortNames, categories: ["gateway-api"] },
      versions: (info === api.grpcRoutes ? ["v1"] : ["v1", "v1beta1"]).map((name) => ({
        name,
        served: true,
        storage: name === info.version,
        schema: { openAPIV3Schema: schema },
        subresources: info === api.referenceGrants ? {} : { status: {} },
        additionalPrinterColumns: [
          ...Object.entries(columns).map(([name, jsonPath]) => ({ name, type: "string", jsonPath })),
          { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
        ],
      })),
    },
  });
}
