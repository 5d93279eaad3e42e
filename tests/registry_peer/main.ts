/**
 * `deno task soak:registry [FROM [TO]]`: pushes to Distribution's registry and pulls from it, with latency and passing
 * failures. Each must succeed exactly if skopeo succeeds with the same login and no failures, and give the same image.
 */
import { createImageStore, ImageError, type ImageStore } from "../../containers/mod.ts";
import { digestOfBytes, dockerArchive, machine, streamOf, tarOf } from "../../containers/images/testing.ts";
import { archives } from "../../platform/deno/archives.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { testRandom } from "../../platform/testing.ts";
import { unpackingInProcess } from "../dockerfiles/sauropod.ts";
import { chooser } from "../kit/random.ts";
import { CommandLine, judgeSeeds, refuse } from "../kit/task.ts";
import { createTokenIssuer, logins, type Scheme, startDistribution } from "./distribution.ts";
import { calm, type Conditions, faultKinds, type Proxy, startProxy } from "./proxy.ts";

const commandLine = new CommandLine("deno task soak:registry [FROM [TO]]");
const seeds = commandLine.seeds(Deno.args, { lastByDefault: 100 });
const missing = requires("docker-registry", "skopeo", "openssl");
if (missing !== null) refuse(missing);

await using stack = new AsyncDisposableStack();
const directory = await Deno.makeTempDir({ prefix: "registry-" });
stack.defer(() => Deno.remove(directory, { recursive: true }));
const platform = createDenoPlatform({ component: "test", logLevel: "error", logSink() {} });
const issuer = await createTokenIssuer(directory);
const proxies: Record<Scheme, Proxy> = { password: await openRegistry("password"), token: await openRegistry("token") };
const counts = new Map<string, number>();

async function openRegistry(scheme: Scheme): Promise<Proxy> {
  const proxy = stack.use(await startProxy(issuer));
  const tokens = scheme === "token" ? { ...issuer, realm: `http://${proxy.host}/token` } : null;
  proxy.upstreamPort = stack.use(await startDistribution(`${directory}/${scheme}`, tokens)).port;
  return proxy;
}

/** Writes the config.json that both programs read, and returns its path. */
async function logIn(host: string, login: keyof typeof logins): Promise<string> {
  const auths = login === "none" ? {} : { [host]: { auth: btoa(logins[login]) } };
  await Deno.writeTextFile(`${directory}/${login}.json`, JSON.stringify({ auths }));
  return `${directory}/${login}.json`;
}

function openStore(name: string, path: string): Promise<ImageStore> {
  return createImageStore({ ...platform, archives, processes: unpackingInProcess(platform.disk) }, {
    directory: `${directory}/stores/${name}`,
    machine,
    unpacker: { program: "", args: [], env: {} },
    registries: { hosts: [], dockerConfig: { path, env: {} }, roots: null },
  });
}

/** Returns the digest of skopeo's output, or `denied`. */
async function skopeo(...args: readonly string[]): Promise<string> {
  // Given another user's ID, skopeo keeps its cache in XDG_DATA_HOME, and not in /var/lib.
  const places = { HOME: directory, TMPDIR: directory, XDG_DATA_HOME: directory, _CONTAINERS_ROOTLESS_UID: "1" };
  const env = { PATH: Deno.env.get("PATH") ?? "", ...places };
  const command = new Deno.Command("skopeo", { args: ["--insecure-policy", ...args], clearEnv: true, env });
  const { success, stdout, stderr } = await command.output();
  if (success) return digestOfBytes(stdout);
  const message = new TextDecoder().decode(stderr);
  if (/unauthorized|denied|authentication required|invalid username/i.test(message)) return "denied";
  throw new Error(`skopeo: ${message}`);
}

function outcomeOf(error: unknown): string {
  return error instanceof ImageError && error.kind === "unauthorized" ? "denied" : String(error);
}

/** Returns the differences of one case. */
async function runCase(seed: number): Promise<string[]> {
  const pick = chooser(seed);
  const random = testRandom(seed);
  const scheme = pick<Scheme>("password", "token", "token");
  const login = pick<keyof typeof logins>("writer", "writer", "writer", "writer", "reader", "wrong", "none");
  const proxy = proxies[scheme];
  const repository = `${proxy.host}/${pick("public", "private", "private")}/${seed}`;
  const layers = Array.from({ length: pick(1, 3, 5) }, (_, i) => {
    return tarOf([{ path: `${i}`, text: `${seed} `.repeat(pick(1, 1_000, 400_000)) }]);
  });
  const maxDelayMs = pick(1, 90, 300);
  /** Three faults are as many as one request may meet before it is given up. */
  const conditions = (requests: number): Conditions => ({
    delayMs: () => random.int(maxDelayMs),
    faults: new Map(Array.from({ length: pick(0, 1, 2, 3, 3) }, () => [random.int(requests), pick(...faultKinds)])),
  });
  const archive = dockerArchive({ name: `${repository}/ours:1`, layers });
  await Deno.writeFile(`${directory}/image.tar`, archive);
  const writer = await logIn(proxy.host, "writer");
  const config = await logIn(proxy.host, login);
  const copy = (path: string) =>
    skopeo(
      "copy",
      "--dest-tls-verify=false",
      `--authfile=${path}`,
      `docker-archive:${directory}/image.tar`,
      `docker://${repository}/theirs:1`,
    );
  const inspect = (path: string, name: string, ...flags: string[]) =>
    skopeo(
      "inspect",
      "--raw",
      ...flags,
      "--tls-verify=false",
      `--authfile=${path}`,
      `docker://${repository}/${name}:1`,
    );

  const mayPush = await copy(config) !== "denied";
  if (!mayPush && await copy(writer) === "denied") throw new Error("The registry refuses the login that may write");
  const withLogin = await inspect(config, "theirs", "--config");
  // docs/images.md names the one difference: a pull whose login is refused is also tried anonymously.
  const expectedPull = withLogin === "denied"
    ? await inspect(await logIn(proxy.host, "none"), "theirs", "--config")
    : withLogin;
  const source = await openStore("source", config);
  await source.load(streamOf(archive));
  proxy.set(conditions(8 + 4 * layers.length));
  const pushed = await source.push(`${repository}/ours:1`).catch(outcomeOf);
  proxy.set(conditions(5 + layers.length));
  const target = await openStore("target", config);
  const pulled = await target.pull(`${repository}/theirs:1`).then(({ id }) => id, outcomeOf);
  proxy.set(calm);
  // The registry accepts a manifest only if it has all blobs, and a blob only with the right digest.
  const expectedPush = !mayPush ? "denied" : pushed.startsWith("sha256:") ? await inspect(writer, "ours") : "success";
  await Deno.remove(`${directory}/stores`, { recursive: true });

  const struck = proxy.struck.splice(0);
  const outcomes = [
    `push ${mayPush ? "allowed" : "denied"}`,
    `pull ${
      expectedPull === "denied"
        ? "denied"
        : withLogin === "denied"
        ? "allowed only without the login, as documented"
        : "allowed"
    }`,
  ];
  for (
    const what of [
      ...outcomes.map((each) => `${scheme}: ${each}`),
      ...struck.map((each) => `fault ${each.split(" ")[0]}`),
    ]
  ) {
    counts.set(what, (counts.get(what) ?? 0) + 1);
  }
  const differences = [
    ...pushed === expectedPush ? [] : [`push: expected ${expectedPush}, got ${pushed}`],
    ...pulled === expectedPull ? [] : [`pull: expected ${expectedPull}, got ${pulled}`],
  ];
  return differences.map((line) => `seed ${seed} (${[scheme, login, ...struck].join(", ")}): ${line}`);
}

const differing = await judgeSeeds(seeds, runCase);
for (const [what, count] of [...counts].sort()) console.log(`${String(count).padStart(5)} ${what}`);
console.log("Not tried: TLS, mirrors, redirects and credential helpers");
console.log(`${differing} of ${seeds.length} cases differ`);
