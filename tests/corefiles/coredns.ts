/** Runs the real CoreDNS. The caller must have a network and a mount namespace of its own. */
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { objects } from "./cluster.ts";
import { earlierCorefile, render, type Scenario } from "./generate.ts";
import { ask, type Exchange, files, startUpstreams } from "./network.ts";
import { environment, type Outcome } from "./outcome.ts";

const address = { host: "127.0.0.1", port: 1053 };
const corefilePath = "/mnt/Corefile";
const startTimeoutMs = 60_000;
/** A cached record loses a second of its TTL after this long. */
const sameSecondMs = 950;
const attempts = 5;
const listKinds: Readonly<Record<string, readonly [string, string]>> = {
  namespaces: ["v1", "NamespaceList"],
  pods: ["v1", "PodList"],
  services: ["v1", "ServiceList"],
  endpointslices: ["discovery.k8s.io/v1", "EndpointSliceList"],
};

function serveApi(request: Request): Response {
  const { pathname, searchParams } = new URL(request.url);
  if (searchParams.has("watch")) {
    return new Response(new ReadableStream(), { headers: { "content-type": "application/json" } });
  }
  if (pathname === "/version") return Response.json({ major: "1", minor: "34" });
  const resource = pathname.split("/").at(-1) ?? "";
  const [apiVersion, kind] = listKinds[resource] ?? ["v1", "APIResourceList"];
  return Response.json({ apiVersion, kind, metadata: { resourceVersion: "1" }, items: objects[resource] });
}

async function run(command: string, ...args: string[]): Promise<void> {
  const { success, stderr } = await new Deno.Command(command, { args }).output();
  if (!success) throw new Error(`${command} ${args.join(" ")} failed: ${new TextDecoder().decode(stderr)}`);
}

async function mountFiles(): Promise<void> {
  await run("ip", "link", "set", "lo", "up");
  await run("mount", "-t", "tmpfs", "none", "/mnt");
  for (const [path, content] of Object.entries(files)) {
    const copy = `/mnt/${path.split("/").at(-1)}`;
    await Deno.writeTextFile(copy, content);
    if (copy !== path) await run("mount", "--bind", copy, path);
  }
}

function spawn() {
  const args = ["-conf", corefilePath, "-dns.port", String(address.port)];
  const child = new Deno.Command("coredns", { args, env: environment, stdout: "piped", stderr: "piped" }).spawn();
  let output = "";
  let hasEnded = false;
  const ended = Promise.all([child.stdout, child.stderr].map(async (stream) => {
    for await (const text of stream.pipeThrough(new TextDecoderStream())) output += text;
  })).then(() => child.status).then(() => hasEnded = true);
  return {
    /** Waits for a line of the log. Returns false if the process ends first. */
    async prints(pattern: RegExp): Promise<boolean> {
      const deadline = performance.now() + startTimeoutMs;
      while (!pattern.test(output) && !hasEnded) {
        if (performance.now() > deadline) throw new Error(`CoreDNS did not print ${pattern}:\n${output}`);
        await new Promise((resolve) => setTimeout(resolve, 20));
      }
      return !hasEnded;
    },
    lastLine: () => output.trim().split("\n").at(-1) ?? "",
    reload: () => child.kill("SIGUSR1"),
    async [Symbol.asyncDispose]() {
      if (!hasEnded) child.kill("SIGKILL");
      await ended;
    },
  };
}

export async function startOracle() {
  await mountFiles();
  const platform = createDenoPlatform({ component: "judge", logSink: () => {} });
  const upstreams = await startUpstreams(platform);
  const shutdown = new AbortController();
  const server = Deno.serve({ hostname: address.host, port: 0, signal: shutdown.signal, onListen() {} }, serveApi);
  const write = (corefile: string) =>
    Deno.writeTextFile(
      corefilePath,
      render(corefile, { port: address.port, api: `http://${address.host}:${server.addr.port}` }),
    );
  const banner = /^CoreDNS-\d/m;

  async function exchangesOf({ queries, isSlow }: Scenario): Promise<Exchange[] | null> {
    upstreams.takeAsked();
    const startedAt = performance.now();
    const exchanges: Exchange[] = [];
    for (const query of queries) exchanges.push(await ask(query, address, upstreams, platform));
    return isSlow || performance.now() - startedAt < sameSecondMs ? exchanges : null;
  }

  async function attempt(scenario: Scenario): Promise<Outcome | null> {
    let becomesReady: boolean;
    let refusal = "";
    await write(scenario.corefile);
    {
      await using coredns = spawn();
      becomesReady = await coredns.prints(banner) &&
        await (await fetch(`http://${address.host}:8181/ready`)).text() === "OK";
      if (!becomesReady) refusal = coredns.lastLine();
      if (becomesReady && !scenario.isReloaded) {
        const exchanges = await exchangesOf(scenario);
        return exchanges && { becomesReady, exchanges };
      }
    }
    await write(earlierCorefile);
    await using coredns = spawn();
    if (!await coredns.prints(banner)) throw new Error("CoreDNS refused the earlier Corefile");
    await write(scenario.corefile);
    // The signal takes the same path as the plug-in `reload`, without its interval.
    coredns.reload();
    if (!await coredns.prints(/Reloading complete|\[ERROR\] SIGUSR1/)) throw new Error("CoreDNS ended in a reload");
    const exchanges = await exchangesOf(scenario);
    return exchanges && { becomesReady, refusal, exchanges };
  }

  return {
    /** Returns null if the machine was too slow for the TTLs to be compared. */
    async run(scenario: Scenario): Promise<Outcome | null> {
      for (let i = 0; i < attempts; i++) {
        const outcome = await attempt(scenario);
        if (outcome !== null) return outcome;
      }
      return null;
    },
    async close(): Promise<void> {
      shutdown.abort();
      await upstreams.close();
    },
  };
}
