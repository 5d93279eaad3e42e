/** These cases need other flags: dual-stack Services, and the admission plug-ins that are off or on by default. */
import type { Json } from "../../api/json_value.ts";
import { compareResponses } from "./compare.ts";
import { type Case, request, sequence, single } from "./requests/case.ts";
import { serviceCidr, startKubernetes, startSauropod } from "./servers.ts";
import type { Result, SuiteOptions } from "./suite.ts";
import { createDenyingPolicies, subresourceAdmission } from "./subresource_admission.ts";

const ranges = `${serviceCidr},fd00:96::/112`;
const enable = [
  "AlwaysAdmit",
  "AlwaysPullImages",
  "ExtendedResourceToleration",
  "LimitPodHardAntiAffinityTopology",
  "NamespaceAutoProvision",
  "PodNodeSelector",
  "PodTolerationRestriction",
];
const disable = ["ServiceAccount", "DefaultTolerationSeconds", "NamespaceLifecycle", "ValidatingAdmissionWebhook"];

let count = 0;

/** Creates a Service, and then patches it. Explicit addresses come from the range that is not allocated automatically. */
function serviceCase(spec: Json, patch?: Json): Case {
  const name = `s${++count}`;
  const ipv4 = `10.96.0.${count + 1}`;
  const ipv6 = `fd00:96::${(count + 1).toString(16)}`;
  const filled = (value: Json) => JSON.parse(JSON.stringify(value).replaceAll("$4", ipv4).replaceAll("$6", ipv6));
  const path = "/api/v1/namespaces/default/services";
  const create = request("POST", path, { metadata: { name }, spec: { ports: [{ port: 80 }], ...filled(spec) } });
  const { run } = sequence(create, ...patch ? [request("PATCH", `${path}/${name}`, { spec: filled(patch) })] : []);
  return { name: JSON.stringify([spec, patch]), run };
}

const policies = [
  {},
  ...["SingleStack", "PreferDualStack", "RequireDualStack"].map((each) => ({ ipFamilyPolicy: each })),
];
const addresses: readonly Json[] = [
  {},
  ...[["IPv6"], ["IPv4", "IPv6"], ["IPv6", "IPv4"]].map((ipFamilies) => ({ ipFamilies })),
  ...[["$6"], ["$4", "$6"], ["$6", "$4"], ["fd00:97::1"], ["10.97.0.1"]].map((list) => ({
    clusterIP: list[0],
    clusterIPs: list,
  })),
  { clusterIP: "None" },
  { clusterIP: "None", selector: { a: "b" } },
];
const changes: readonly Json[] = [
  ...policies.slice(1),
  { clusterIPs: ["$4"] },
  { ipFamilies: ["IPv4"] },
  { ipFamilyPolicy: "SingleStack", clusterIPs: ["$4"] },
  { ipFamilyPolicy: "PreferDualStack", clusterIPs: ["$4", "$6"] },
  { clusterIPs: ["$4", "fd00:96::ff"] },
  { ipFamilies: ["IPv6", "IPv4"] },
  { type: "ExternalName", externalName: "example.com" },
];
const dualStack: readonly Case[] = [
  ...policies.flatMap((policy) => addresses.map((each) => serviceCase({ ...policy, ...each }))),
  ...changes.flatMap((patch) => [
    serviceCase({ clusterIP: "$4" }, patch),
    serviceCase({ ipFamilyPolicy: "PreferDualStack", clusterIP: "$4", clusterIPs: ["$4", "$6"] }, patch),
  ]),
];

const annotations: Readonly<Record<string, Json>> = {
  selector: { "scheduler.alpha.kubernetes.io/node-selector": "disk = ssd,zone=a" },
  tolerations: {
    "scheduler.alpha.kubernetes.io/defaultTolerations": '[{"key":"a","operator":"Exists"}]',
    "scheduler.alpha.kubernetes.io/tolerationsWhitelist":
      '[{"key":"a","operator":"Exists"},{"operator":"Exists","effect":"NoSchedule"}]',
  },
};
const container = { name: "c", image: "i:1", imagePullPolicy: "Never" };
const podSpecs: readonly Json[] = [
  {},
  { initContainers: [{ ...container, name: "i", resources: { limits: { "example.com/gpu": "1", cpu: "1" } } }] },
  ...["ssd", "other"].map((disk) => ({ nodeSelector: { disk } })),
  ...["a", "b"].map((key) => ({ tolerations: [{ key, operator: "Equal", value: "x", effect: "NoExecute" }] })),
  ...["zone", "kubernetes.io/hostname"].map((topologyKey) => (
    { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey }] } } }
  )),
];
const webhook = {
  name: "absent.example.com",
  admissionReviewVersions: ["v1"],
  sideEffects: "None",
  clientConfig: { service: { name: "absent", namespace: "default" } },
  rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["*"], resources: ["pods", "configmaps"] }],
};
const admission: readonly Case[] = [
  ...["default", ...Object.keys(annotations)].flatMap((namespace) =>
    podSpecs.map((spec) => {
      const pod = { metadata: { name: "a" }, spec: { containers: [container], ...spec } };
      const { run } = single("POST", `/api/v1/namespaces/${namespace}/pods?dryRun=All`, pod);
      return { name: `${namespace} ${JSON.stringify(spec)}`, run };
    })
  ),
  single("POST", "/api/v1/namespaces/absent/configmaps?dryRun=All", { metadata: { name: "a" } }),
  sequence(
    request("POST", "/api/v1/namespaces/provisioned/configmaps", { metadata: { name: "a" } }),
    request("POST", "/api/v1/namespaces", { metadata: { name: "provisioned" } }),
  ),
  sequence(
    request("DELETE", "/api/v1/namespaces/kube-public"),
    request("POST", "/api/v1/namespaces/kube-public/configmaps", { metadata: { name: "a" } }),
  ),
];

export async function configuredSuite({ only, target }: SuiteOptions): Promise<Result[]> {
  await using kubernetes = await startKubernetes(target, [
    `--service-cluster-ip-range=${ranges}`,
    `--enable-admission-plugins=${enable}`,
    `--disable-admission-plugins=${disable}`,
  ]);
  await using sauropod = await startSauropod(target, { serviceCidr: ranges, admissionPlugins: { enable, disable } });
  for (const server of [kubernetes, sauropod]) {
    const path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
    await server.send(request("POST", path, { metadata: { name: "absent" }, webhooks: [webhook] }));
    await createDenyingPolicies(server);
    for (const [name, each] of Object.entries(annotations)) {
      await server.send(request("POST", "/api/v1/namespaces", { metadata: { name, annotations: each } }));
    }
  }
  const results: Result[] = [];
  const groups = { "dual stack": dualStack, admission, "admission of subresources": subresourceAdmission };
  for (const [group, cases] of Object.entries(groups)) {
    for (const { name, run } of cases.filter(({ name }) => only.test(`${group}: ${name}`))) {
      const [theirs, ours] = await Promise.all([run(kubernetes), run(sauropod)]);
      results.push({ group, name, refused: theirs.code >= 400, differences: compareResponses(theirs, ours) });
    }
  }
  return results;
}
