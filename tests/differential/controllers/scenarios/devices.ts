import type { Json } from "../../../../api/json_value.ts";
import { hold, labels, object, pod, podSpec, running } from "../manifests.ts";
import {
  condition,
  count,
  create,
  event,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  tell,
} from "../scenario.ts";

const request = { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "$NS-gpu" } }] } };
const claimTemplate = object("ResourceClaimTemplate", "gpu", { spec: { metadata: { labels }, spec: request } });
const allocated = { status: { allocation: true, reservedFor: true } };

function user(name: string, source: Json): Json {
  return pod(name, podSpec("ready", { restartPolicy: "Never", resourceClaims: [{ name: "gpu", ...source }] }));
}

/** A class, and one device of it on the node of zone a. */
const oneDevice = create(
  object("DeviceClass", "$NS-gpu", {
    spec: { selectors: [{ cel: { expression: 'device.driver == "$NS.example.com"' } }] },
  }),
  object("ResourceSlice", "$NS-gpus", {
    spec: {
      driver: "$NS.example.com",
      nodeName: "node-a",
      pool: { name: "pool", generation: 1, resourceSliceCount: 1 },
      devices: [{ name: "gpu0" }],
    },
  }),
);

/** The scheduler may try a pod before it knows the pod's claim, the class or the slice. */
const races = /^Event .*FailedScheduling/;

export const devices: Scenario[] = [
  {
    name: "a claim from a template is allocated, and goes when its pod ends",
    needs: "DynamicResourceAllocation",
    slice: true,
    races,
    steps: [
      oneDevice,
      create(claimTemplate),
      settle(has("DeviceClass/*")),
      create(user("a", { resourceClaimTemplateName: "gpu" })),
      settle(has("ResourceClaim/*", allocated), has("Pod/a", running)),
      tell("Pod/a", "exit-0"),
      settle(gone("ResourceClaim/*")),
    ],
  },
  {
    name: "a shared claim is freed with its last pod",
    needs: "DynamicResourceAllocation",
    races,
    steps: [
      oneDevice,
      create(object("ResourceClaim", "gpu", { spec: request }), user("a", { resourceClaimName: "gpu" })),
      settle(has("Pod/a", running)),
      create(user("b", { resourceClaimName: "gpu" })),
      settle(count("Pod/*", 2, running)),
      remove("Pod/*"),
      settle(gone("Pod/*"), status("ResourceClaim/gpu", { allocation: null })),
    ],
  },
  {
    name: "a pod waits for the only device",
    needs: "DynamicResourceAllocation",
    races,
    steps: [
      oneDevice,
      create(object("ResourceClaim", "a", { spec: request }), object("ResourceClaim", "b", { spec: request })),
      create(user("a", { resourceClaimName: "a" })),
      settle(has("Pod/a", running)),
      create(user("b", { resourceClaimName: "b" })),
      settle(condition("Pod/b", "PodScheduled", { status: "False" })),
      remove("Pod/a"),
      settle(has("Pod/b", running)),
    ],
  },
  {
    name: "the template is missing",
    needs: "DynamicResourceAllocation",
    steps: [create(user("a", { resourceClaimTemplateName: "gpu" })), settle(event("FailedResourceClaimCreation"))],
  },
  {
    name: "the first available of two requests",
    needs: "DynamicResourceAllocation",
    races,
    steps: [
      oneDevice,
      create(
        object("ResourceClaim", "gpu", {
          spec: {
            devices: {
              requests: [{
                name: "gpu",
                firstAvailable: [{ name: "two", deviceClassName: "$NS-gpu", count: 2 }, {
                  name: "one",
                  deviceClassName: "$NS-gpu",
                }],
              }],
              config: [{ opaque: { driver: "$NS.example.com", parameters: { a: 1 } } }],
            },
          },
        }),
        user("a", { resourceClaimName: "gpu" }),
      ),
      settle(has("Pod/a", running), has("ResourceClaim/gpu", allocated)),
    ],
  },
  {
    name: "the class is missing",
    needs: "DynamicResourceAllocation",
    races,
    steps: [
      create(object("ResourceClaim", "gpu", { spec: request })),
      settle(has("ResourceClaim/gpu")),
      create(user("a", { resourceClaimName: "gpu" })),
      settle(condition("Pod/a", "PodScheduled", { status: "False" })),
    ],
  },
  {
    name: "a taint on the device evicts its pod",
    needs: "DRADeviceTaints",
    races,
    steps: [
      oneDevice,
      create(object("ResourceClaim", "gpu", { spec: request }), {
        ...user("a", { resourceClaimName: "gpu" }),
        metadata: { name: "a", ...hold },
      }),
      settle(has("Pod/a", running)),
      patch("ResourceSlice/*", {
        spec: { devices: [{ name: "gpu0", taints: [{ key: "hot", effect: "NoExecute" }] }] },
      }),
      settle(status("Pod/a", { phase: "Failed" }), status("ResourceClaim/gpu", { allocation: null })),
    ],
  },
];
