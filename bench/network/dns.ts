import { startDns } from "../../addons/dns/mod.ts";
import { services } from "../../api/resources.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { balancerUrl } from "../../cluster/model/addresses.ts";
import { findOnPath } from "../../cluster/system/find_program.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { cpuSeconds } from "../machine.ts";
import type { NetworkInput, RecordFigure } from "./types.ts";

const names = Array.from({ length: 200 }, (_, i) => `web-${i}`);
const host = "127.0.0.1";
const pacedPerSecond = 2_000;

/** Runs dnsperf alternately against Sauropod's DNS server and CoreDNS, which both watch the same cluster. */
export async function benchDns(
  { runs, seconds }: NetworkInput,
  note: RecordFigure,
  log: (line: string) => void,
): Promise<void> {
  if (await findOnPath("dnsperf") === null) return log("DNS is left out: apt-get install dnsperf");
  await using cleanups = new AsyncDisposableStack();
  const { client, platform, spec, tls } = cleanups.use(
    await startLiveCluster({ controlPlanes: 1, hollowNodes: 0, log }),
  );
  const file = async (name: string, text: string) => {
    const path = `${Deno.env.get("SAUROPOD_HOME")}/${name}`; // Removed together with the cluster.
    await Deno.writeTextFile(path, text);
    return path;
  };
  for (const name of names) {
    await client.create(services, { metadata: { name, namespace: "default" }, spec: { ports: [{ port: 80 }] } });
  }
  // To resolve `web.default`, a pod queries A and AAAA, first with a search domain that does not match.
  const queryNames = names.flatMap((name) => [`${name}.default.default`, `${name}.default`]);
  const questions = await file(
    "questions",
    queryNames.flatMap((name) => ["A", "AAAA"].map((type) => `${name}.svc.cluster.local ${type}\n`)).join(""),
  );

  const corefile = await file("ours", corefileOf(53, ""));
  const dnsServer = startDns({ host, port: 53, ownAddress: host, corefile }, { ...platform, client });
  await cleanups.adopt(dnsServer, (each) => each.stop()).ready;
  const servers = [{ name: "DNS", port: 53, pid: Deno.pid }];
  if (await findOnPath("coredns") === null) log("CoreDNS is left out: no coredns on the PATH");
  else {
    const identity = [await file("cert", tls.cert), await file("key", tls.key), await file("ca", tls.ca)];
    const access = `endpoint ${balancerUrl(spec)}\n tls ${identity.join(" ")}`;
    const args = ["-quiet", "-conf", await file("theirs", corefileOf(54, access))];
    const { pid } = cleanups.use(new Deno.Command("coredns", { args, stdout: "null" }).spawn());
    servers.push({ name: (await output("coredns", ["-version"])).split("\n")[0] ?? "", port: 54, pid });
  }

  const dnsperf = (port: number, ...more: string[]) =>
    output("dnsperf", ["-s", host, "-p", `${port}`, "-d", questions, "-l", `${seconds}`, "-t", "1", ...more]);
  for (const { port } of servers) await dnsperf(port); // Warm-up run.
  for (let run = 0; run < runs; run++) {
    for (const { name, port, pid } of run % 2 === 0 ? servers : servers.toReversed()) {
      const before = cpuSeconds(pid);
      const answers = answersIn(await dnsperf(port));
      note(`${name}: answers a CPU second`, "", answers / (cpuSeconds(pid) - before));
      note(`${name}: answers a second`, "", answers / seconds);
      const paced = await dnsperf(port, "-v", "-Q", `${pacedPerSecond}`);
      const latenciesMs = [...paced.matchAll(/^> .* ([\d.]+)$/gm)].map(([, each]) => 1000 * Number(each));
      note(`${name}: p99 at ${pacedPerSecond} a second`, "ms", percentile(latenciesMs, 99));
    }
  }
}

function corefileOf(port: number, access: string): string {
  return `.:${port} {\n kubernetes cluster.local {\n ttl 5\n ${access}\n }\n prometheus :${
    9100 + port
  }\n cache 30\n loadbalance\n}\n`;
}

/** Returns the response count in a dnsperf report. Throws unless half are NXDOMAIN, as half of the names exist. */
function answersIn(report: string): number {
  const [found = NaN, missing = NaN] =
    /codes: +NOERROR (\d+) \S+ NXDOMAIN (\d+) \S+$/m.exec(report)?.slice(1).map(Number) ?? [];
  if (!(Math.abs(found / missing - 1) < 0.02)) throw new Error(`Wrong answers:\n${report}`);
  return found + missing;
}

/** Returns a program's output. The shell buffers it, so that reading it does not load the measured process. */
async function output(program: string, args: string[]): Promise<string> {
  const command = new Deno.Command("sh", { args: ["-c", 'printf %s "$("$@")"', "sh", program, ...args] });
  return fromUtf8((await command.output()).stdout);
}
