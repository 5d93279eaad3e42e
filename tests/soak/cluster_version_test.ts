/**
 * Each seed draws an application with features that some version of Kubernetes has introduced. `bench --add` gets a dump
 * of the real control plane, and no flag for its version. It must say that the application fits just if that control
 * plane accepts it and keeps its fields. The survey must doubt the other applications, and only those.
 */
import assert from "node:assert/strict";
import { CliError } from "../../cluster/system/mod.ts";
import { runBench } from "../../experiments/bench_command.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { readCluster } from "../../experiments/input/mod.ts";
import { readForCluster } from "../../experiments/survey/release.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { manifestText, node, objectOf, workload } from "../kit/objects.ts";
import { chooser } from "../kit/random.ts";
import { numberVariable, seedRange } from "../kit/seeds.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { upstreamPrograms } from "../long/upstream.ts";

interface Feature {
  readonly container?: object;
  readonly pod?: object;
  readonly serviceName?: string;
  readonly service?: object;
}

const restartRule = { action: "Restart", exitCodes: { operator: "In", values: [1] } };
const features: readonly Feature[] = [
  {},
  { serviceName: "1-app" },
  { service: { trafficDistribution: "PreferSameNode" } },
  { service: { externalIPs: ["192.0.2.01"] } },
  { container: { restartPolicy: "Never" } },
  { container: { restartPolicy: "Never", restartPolicyRules: [restartRule] } },
  { container: { env: [{ name: "1 a", value: "b" }] } },
  { container: { lifecycle: { preStop: { sleep: { seconds: 0 } } } } },
  {
    container: { env: [{ name: "A", valueFrom: { fileKeyRef: { volumeName: "v", path: "p", key: "A" } } }] },
    pod: { volumes: [{ name: "v", emptyDir: {} }] },
  },
  { pod: { volumes: [{ name: "v", image: { reference: "data" } }] } },
  { pod: { hostnameOverride: "other" } },
  { pod: { dnsConfig: { searches: ["_a.example.test"] } } },
  { pod: { tolerations: [{ key: "a", operator: "Gt", value: "1" }] } },
];

function applicationWith({ container, pod, serviceName = "app", service }: Feature): object[] {
  return [
    objectOf("v1", "Service", serviceName, { spec: { ports: [{ port: 80 }], ...service } }),
    workload("Deployment", "app", 1, { containers: [{ name: "c", image: "app", ...container }], ...pod }),
  ];
}

/** @param stored kubectl's list of the application's objects, as the API would store them */
function keepsFields(stored: string, { pod = {}, container = {} }: Feature): boolean {
  const spec = JSON.parse(stored).items[1].spec.template.spec;
  return Object.keys(pod).every((field) => field in spec) &&
    Object.keys(container).every((field) => field in spec.containers[0]);
}

async function fitsInBench(input: string, application: string): Promise<boolean> {
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  // Some of the features are on no list, and the cluster has no pods.
  const accept = ["not-modelled", "dump-incomplete"] as const;
  return (await runBench({ input, add: [application], accept }, hooks)).capacity[0]?.verdict === "fits";
}

async function fitsInSurvey(file: string, application: string): Promise<boolean> {
  const dump = await readCluster({ file }, { isForInstallation: true });
  return !(await readForCluster(dump, { add: [application] })).remarks?.some(({ code }) => code !== "not-modelled");
}

/** Returns undefined if the application is refused as invalid. */
function ifValid(fits: Promise<boolean>, application: string): Promise<boolean | undefined> {
  return fits.catch((error) => {
    if (error instanceof CliError && error.message.includes(application)) return undefined;
    throw error;
  });
}

testWith([...upstreamPrograms(), "kubectl"], "an application is judged by its cluster's version", async () => {
  await using cluster = await RealCluster.start({ admits: true });
  using scratch = new Scratch();
  const kubeletVersion: string = JSON.parse(await cluster.kubectl("get", "--raw", "/version")).gitVersion;
  const status = { ...node("n0").status, nodeInfo: { kubeletVersion } };
  await cluster.kubectl("create", "--validate=false", "-f", scratch.write(manifestText([{ ...node("n0"), status }])));
  await cluster.settle();
  const input = scratch.write(await cluster.dump());
  const drawn = seedRange(1, numberVariable("VERSION_SEEDS", 30)).map((seed): Feature => {
    const choose = chooser(seed);
    return { ...choose(...features), ...choose(...features) };
  });
  const wrong: string[] = [];
  const seen = new Set<boolean>();
  for (const feature of [...features, ...drawn]) {
    const application = scratch.write(manifestText(applicationWith(feature)));
    const stored = await cluster.kubectl("apply", "--dry-run=server", "-o", "json", "-f", application).catch(() =>
      null
    );
    const isAccepted = stored !== null && keepsFields(stored, feature);
    seen.add(isAccepted);
    const inBench = await ifValid(fitsInBench(input, application), application) ?? false;
    if (inBench !== isAccepted) wrong.push(`bench: ${JSON.stringify(feature)}: ${isAccepted}`);
    // The survey reads manifests by the default version's rules, which refuse a few that older versions accept.
    const inSurvey = await ifValid(fitsInSurvey(input, application), application);
    if (inSurvey === !isAccepted) wrong.push(`survey: ${JSON.stringify(feature)}: ${isAccepted}`);
  }
  assert.deepEqual(wrong, []);
  assert.equal(seen.size, 2);
});
