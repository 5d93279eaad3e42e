/**
 * `deno task conformance [--only TEXT] [--containers] [--kubernetes-version 1.37]` runs the catalogue on two clusters of its
 * own, at the same time. TEXT is part of a name, or several parts separated by `|`.
 * The first cluster has three of each control-plane component and two hollow nodes; `--containers` skips it. The second has two
 * workers with real containers, and needs busybox, and root or user namespaces. The exit code is 1 if a check fails, or if none runs.
 */
import { utf8 } from "../../base/bytes.ts";
import { stringify } from "yaml";
import { dataDirectory } from "../../cluster/directory/home.ts";
import { clusterPaths } from "../../cluster/directory/paths.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { connectStore } from "../../store/mod.ts";
import { cliFlags, findKubectl } from "../e2e/harness.ts";
import { refuse } from "../kit/task.ts";
import { type Api, apiOver } from "./api.ts";
import { catalogue, catalogueVersions } from "./catalogue.ts";
import { containerChecks } from "./checks.ts";
import { connect } from "./connect.ts";
import { containerObstacle, runWithContainers } from "./container_cluster.ts";
import { kubectlAt } from "./kubectl.ts";
import { type CheckResult, report, runCatalogue, selectChecks } from "./run.ts";

function option(flag: string): string | undefined {
  return Deno.args.includes(flag) ? Deno.args[Deno.args.indexOf(flag) + 1] ?? "" : undefined;
}

const version = catalogueVersions.find((it) => it === (option("--kubernetes-version") ?? catalogueVersions[0])) ??
  refuse(`--kubernetes-version must be ${catalogueVersions.join(" or ")}`);
const name = `conformance-${Deno.pid}`;
/** The user's own file stays as it is. */
const scratch = await Deno.makeTempDir({ prefix: "sauropod-conformance-" });
const kubeconfig = `${scratch}/kubeconfig`;

async function cluster(...args: string[]): Promise<string> {
  const command = new Deno.Command(Deno.execPath(), { args: [...cliFlags, ...args], env: { KUBECONFIG: kubeconfig } });
  const { code, stdout, stderr } = await command.output();
  if (code !== 0) throw new Error(`cluster ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
  return new TextDecoder().decode(stdout).trim();
}

interface Access {
  readonly api: Api;
  readonly servers: readonly string[];
  close(): void;
}

/** Every apiserver by its own address, in turn. */
async function access(): Promise<Access> {
  const connection = connect(await cluster("kubeconfig", "--name", name));
  const { server: balancer, send } = connection;
  const answer = await send(`${balancer}/api/v1/namespaces/default/endpoints/kubernetes`);
  const endpoints = await answer.json();
  const servers: string[] = endpoints.subsets.flatMap((
    it: { addresses: { ip: string }[]; ports: { port: number }[] },
  ) => it.addresses.map(({ ip }) => `https://${ip}:${it.ports[0]?.port}`));
  if (servers.length < 3) throw new Error(`${servers.length} apiservers: ${stringify(endpoints.subsets)}`);
  let next = 0;
  const api = apiOver((path, init) => send(`${servers[next++ % servers.length]}${path}`, init));
  return { api, servers, close: connection[Symbol.dispose] };
}

/** Compacts the members' store to where it is: as a read says that all members agree on, the status of one may be behind. */
async function compact(): Promise<void> {
  // All members are listed, since the leader's address that they report is valid only in the cluster's own directory.
  const endpoints = [0, 1, 2].map((i) => `unix:${dataDirectory(name)}/run/store-${i}.sock`);
  const store = connectStore({ endpoints }, createDenoPlatform({ component: "conformance", logLevel: "error" }));
  try {
    const { revision } = await store.range({ key: utf8("/registry/health"), countOnly: true });
    await store.compact(revision);
  } finally {
    store.close();
  }
}

async function runWithHollowNodes(keys: readonly string[]): Promise<CheckResult[]> {
  try {
    // Without a pod network, the Endpoints of the API are the apiservers' own addresses, for any user.
    const shape = ["--control-planes", "3", "--workers", "0", "--hollow-nodes", "2", "--runtime", "hollow"];
    await cluster("up", "--name", name, "--kubernetes-version", version, "--timers=upstream", "--wait=150s", ...shape);
    const { api, servers, close } = await access();
    console.log(`Kubernetes ${version}, ${servers.length} apiservers over TLS: ${servers.join(" ")}`);
    const kubectl = kubectlAt(
      await findKubectl(),
      `${dataDirectory(name)}/${clusterPaths.kubeconfig}`,
      `${scratch}/cache`,
    );
    return await runCatalogue(api, { kubectl, compact, progress: console.log }, keys).finally(close);
  } finally {
    await cluster("down", "--name", name);
  }
}

async function runWithContainersIfPossible(keys: readonly string[], volumeNames: string[]): Promise<CheckResult[]> {
  const obstacle = await containerObstacle();
  if (obstacle === null) return await runWithContainers(version, keys, volumeNames);
  console.log(`Skipping the checks with real containers: ${obstacle}`);
  return [];
}

const only = new RegExp((option("--only") ?? "").split("|").map(RegExp.escape).join("|"));
const keys = selectChecks(version, only);
const volumeNames = catalogue(version).filter((it) => it.kind === "volume" && only.test(it.name)).map((it) => it.name);
const { real = [], hollow = [] } = Object.groupBy(keys, (key) => key in containerChecks ? "real" : "hollow");
const runs = await Promise.allSettled([
  hollow.length > 0 && !Deno.args.includes("--containers") ? runWithHollowNodes(hollow) : [],
  real.length + volumeNames.length > 0 ? runWithContainersIfPossible(real, volumeNames) : [],
]);
const outcomes = runs.flatMap((it) => it.status === "fulfilled" ? it.value : []);
report(version, outcomes, console.log);
await Deno.remove(scratch, { recursive: true });
for (const it of runs) if (it.status === "rejected") throw it.reason;
Deno.exit(outcomes.length > 0 && outcomes.every((it) => it.state === "passed") ? 0 : 1);
