import type { ApiRequest } from "../servers.ts";
import { type Case, named, patchTypes, request, sequence, single } from "./case.ts";
import { apps, core, deployment, scratch, scratchApps, uniqueName } from "./fixtures.ts";

interface Kind {
  readonly path: string;
  readonly head: object;
}

const configMap = { path: `${scratch}/configmaps`, head: { apiVersion: "v1", kind: "ConfigMap" } };
const service = { path: `${scratch}/services`, head: { apiVersion: "v1", kind: "Service" } };
const workload = { path: `${scratchApps}/deployments`, head: { apiVersion: "apps/v1", kind: "Deployment" } };

/** A manager, with `!` to force or `~` for a merge patch, and what it sends. */
type Step = readonly [manager: string, config: { readonly metadata?: object; readonly [field: string]: unknown }];

function story({ path, head }: Kind, first: Step, ...rest: readonly Step[]): Case {
  const name = uniqueName();
  const send = ([manager, config]: Step): ApiRequest =>
    request(
      "PATCH",
      `${path}/${name}?fieldManager=${manager.replace(/[!~]$/, "")}${manager.endsWith("!") ? "&force=true" : ""}`,
      { ...head, ...config, metadata: { name, ...config.metadata } },
      manager.endsWith("~") ? patchTypes.merge : patchTypes.apply,
    );
  const steps = [first, ...rest].map(([manager, config]) => `${manager} ${JSON.stringify(config)}`);
  const title = steps.join(" THEN ").replaceAll(JSON.stringify({ spec: base }), "a Deployment");
  return named(title, sequence(send(first), ...rest.map(send)));
}

const mapConfigs = [
  ...[undefined, null, {}, { k: "v" }, { k: "other" }, { k: null }, { x: "y" }].map((data) => ({ data })),
  ...[null, [], ["a.b/c"], ["a.b/d", "a.b/c"], ["a.b/c", "a.b/c"]].map((finalizers) => ({ metadata: { finalizers } })),
  ...[null, {}].map((labels) => ({ metadata: { labels } })),
  ...[null, false].map((immutable) => ({ immutable })),
];
const filled = { data: { k: "v" }, metadata: { finalizers: ["a.b/c"], labels: { a: "b" } } };

const container = { name: "c", image: "image:1", args: ["x"], env: [{ name: "A", value: "1" }] };
const base =
  deployment("", { template: { metadata: { labels: { app: "a" } }, spec: { containers: [container] } } }).spec;
const inPod = (spec: object) => ({ template: { spec } });
const inContainer = (fields: object) => inPod({ containers: [{ name: "c", ...fields }] });
const specs = [
  ...[null, {}, { replicas: null }, { replicas: 2 }, { replicas: 0 }, { replicas: "1" }, { paused: false }],
  ...[{ strategy: {} }, { strategy: null }, { selector: { matchLabels: { app: "b" } } }, { unknown: 1 }],
  ...[[], null, [{ name: "c" }, { name: "c" }], [{ image: "x" }], [null], ["x"], {}, [{ name: "d", image: "x" }]]
    .map((containers) => inPod({ containers })),
  ...[{ nodeSelector: {} }, { tolerations: [] }, { volumes: [] }, { securityContext: {} }].map(inPod),
  ...[
    ...[[], null, ["x"], ["y"]].map((args) => ({ args })),
    ...[[], null, [{ name: "A", value: "" }], [{ name: "B" }, { name: "A" }], [{ name: "B" }, { name: "B" }]]
      .map((env) => ({ env })),
    ...[[{ containerPort: 80 }], [{ containerPort: 80 }, { containerPort: 80, protocol: "TCP" }], [{ name: "x" }]]
      .map((ports) => ({ ports })),
    ...[{}, null, { limits: { cpu: "1000m" } }, { limits: { cpu: 1 } }, { limits: { cpu: "x" } }]
      .map((resources) => ({ resources })),
    ...[{ image: "image:2", args: ["y"] }, { image: 1 }, { unknown: 1, other: 2 }, { stdin: "x" }],
  ].map(inContainer),
];

const headless = (ports: unknown) => ({ spec: { clusterIP: "None", selector: { a: "b" }, ports } });
const http = { name: "http", port: 80 };
const ports = [[], [http], [{ ...http, protocol: "UDP" }], [{ ...http, targetPort: "web" }], [{
  name: "https",
  port: 443,
}]];
const lastApplied = (data: object) => ({
  metadata: {
    annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ ...configMap.head, data }) },
  },
});

const heads = [{}, { kind: "ConfigMap" }, { apiVersion: "v1" }, { apiVersion: "v1", kind: "Secret" }]
  .concat({ apiVersion: "v2", kind: "ConfigMap" }, configMap.head);

export const applies: readonly Case[] = [
  ...mapConfigs.flatMap((config) => [
    story(configMap, ["a", config]),
    story(configMap, ["a", config], ["a", {}]),
    ...["a", "b", "b!"].map((manager) => story(configMap, ["a", filled], [manager, config])),
    story(configMap, ["a", config], ["b", filled]),
    story(configMap, ["a", filled], ["b!", config], ["a", {}]),
    story(configMap, ["a", {}], ["u~", filled], ["a", config]),
  ]),
  ...specs.flatMap((spec) => ["b", "b!"].map((manager) => story(workload, ["a", { spec: base }], [manager, { spec }]))),
  story(workload, ["a", { spec: base, status: { replicas: 1 } }]),
  story(workload, ["a", { spec: base }], ["a", { spec: { ...base, replicas: undefined } }]),
  story(workload, ["a", { spec: base }], ["a", { spec: { ...base, replicas: null } }]),
  ...heads.flatMap((head) =>
    ["a", "new"].map((name) =>
      single("PATCH", `${core}/configmaps/${name}?dryRun=All&fieldManager=m`, head, patchTypes.apply)
    )
  ),
  ...["a", "absent"].flatMap((name) =>
    [
      ["status", { ...workload.head, status: { collisionCount: 1 }, spec: { replicas: 7 } }],
      ["scale", { apiVersion: "autoscaling/v1", kind: "Scale", spec: { replicas: 0 } }],
      ["scale", { apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "other" } }],
    ].flatMap(([subresource, body]) =>
      ["false", "true"].map((force) =>
        single(
          "PATCH",
          `${apps}/deployments/${name}/${subresource}?dryRun=All&fieldManager=m&force=${force}`,
          body,
          patchTypes.apply,
        )
      )
    )
  ),
  ...ports.flatMap((next) =>
    ["a", "b", "b!"].map((manager) => story(service, ["a", headless([http])], [manager, headless(next)]))
  ),
  ...["v", "other"].map((k) =>
    story(configMap, ["a", {}], ["u~", { ...lastApplied({ k }), data: { k: "v" } }], ["kubectl", {
      data: { k: "new" },
    }])
  ),
  story(configMap, ["a", filled], ["u~", { metadata: { managedFields: [{}] } }], ["b", { data: { k: "new" } }]),
  story(configMap, ["a", filled], ["u~", { data: { k: "new", l: "1" } }], ["w~", { data: { m: "1" } }], ["a", {
    data: { k: "", l: "", m: "" },
  }]),
  story(configMap, ["a", filled], ["b", filled], ["a", {}]),
  story(configMap, ["a", filled], ["u~", { data: null }], ["a", filled]),
];
