/**
 * `deno task conformance [--only TEXT] [--containers]` runs the catalogue on two clusters of its own, one after the other.
 * The first has three of each control-plane component and two hollow nodes; `--containers` skips it. The second has two
 * workers with real containers, and needs root and busybox. The exit code is 1 if a check fails, or if none runs.
 */
import { utf8 } from "../../base/bytes.ts";
import { stringify } from "yaml";
import { clusterPaths, dataDirectory } from "../../cluster/directory/home.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { connectStore } from "../../store/mod.ts";
import { cliFlags, findKubectl } from "../e2e/harness.ts";
import { type Api, apiOver } from "./api.ts";
import { containerChecks } from "./checks.ts";
import { connect } from "./connect.ts";
import { containerObstacle, runWithContainers } from "./container_cluster.ts";
import { kubectlAt } from "./kubectl.ts";
import { type CheckResult, report, runCatalogue, selectChecks } from "./run.ts";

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
    await cluster("up", "--name", name, ...shape);
    const { api, servers, close } = await access();
    console.log(`Kubernetes 1.36, ${servers.length} apiservers over TLS: ${servers.join(" ")}`);
    const kubectl = kubectlAt(
      await findKubectl(),
      `${dataDirectory(name)}/${clusterPaths.kubeconfig}`,
      `${scratch}/cache`,
    );
    return await runCatalogue(api, { kubectl, compact }, keys).finally(close);
  } finally {
    await cluster("down", "--name", name);
  }
}

const at = Deno.args.indexOf("--only");
const keys = selectChecks(at < 0 ? "" : Deno.args[at + 1] ?? "");
const { real = [], hollow = [] } = Object.groupBy(keys, (key) => key in containerChecks ? "real" : "hollow");
const outcomes: CheckResult[] = [];
try {
  if (hollow.length > 0 && !Deno.args.includes("--containers")) outcomes.push(...await runWithHollowNodes(hollow));
  if (real.length > 0) {
    const obstacle = containerObstacle();
    console.log(
      `${obstacle === null ? "Running" : "Skipping"} the checks with real containers${
        obstacle === null ? "" : `: ${obstacle}`
      }`,
    );
    if (obstacle === null) outcomes.push(...await runWithContainers(real));
  }
} finally {
  report(outcomes, console.log);
  await Deno.remove(scratch, { recursive: true });
}
Deno.exit(outcomes.length > 0 && outcomes.every((it) => it.state === "passed") ? 0 : 1);
