import assert from "node:assert/strict";
import { logsPath, logStore } from "../../../addons/logging/mod.ts";
import { askBy, bulkOf, sampleDocuments } from "../../../addons/logging/testing.ts";
import { cliPlatform } from "../../../cluster/mod.ts";
import { selfSigned } from "../../../platform/deno/mod.ts";
import { findKubectl, processesUnder, type Ran, root, run, succeeded, type TestHome } from "../../e2e/harness.ts";
import { Background, ownModule } from "../background.ts";
import { lingering, scriptPod, writeKeyPair } from "./pods.ts";

/** Without arguments it only fetches its packages. */
export function runLogClients(...args: string[]): Promise<Ran> {
  const flags = ["--allow-all", "--quiet", "--no-config", "--no-lock", "--node-modules-dir=none"];
  const options = { timeoutMs: 300_000, env: { DENO_NO_PACKAGE_JSON: "1" } };
  return run(Deno.execPath(), ["run", ...flags, `${root}tests/long/programs/log_clients.ts`, ...args], options);
}

/** In a network of the test's own, whose ports are free. */
export async function loggingSteps(t: Deno.TestContext, test: TestHome): Promise<void> {
  const kubectl = async (line: string) => (await test.ok(...line.split(" "))).trim();
  const messagesOf = (text: string) => [...text.matchAll(/^\d{4}-\S+ \S+ (.*)$/gm)].map(([, message]) => message);
  const found = async (query: string) =>
    messagesOf(await test.clusterOk("logs", "--query", query, "--since", "1h", "--tail", "9999"));
  const start = (...pod: Parameters<typeof scriptPod>) => test.apply(JSON.stringify(scriptPod(...pod)));
  const beside = (role: string, flags: string) =>
    ownModule("cluster/entry/logging.ts", role, "--kubeconfig", test.kubeconfig, ...flags.split(" "));
  await kubectl("create namespace web");
  for (const name of ["admin", "viewer"]) await kubectl(`create serviceaccount ${name}`);
  await kubectl("create clusterrolebinding admin --clusterrole cluster-admin --serviceaccount default:admin");
  await kubectl("create rolebinding viewer -n web --clusterrole view --serviceaccount default:viewer");
  const tokens = { admin: await kubectl("create token admin"), viewer: await kubectl("create token viewer") };
  await using proxy = new Background([await findKubectl(), "proxy"], { env: test.env });
  const proxied = `http://127.0.0.1:8001${logsPath}`;
  const ask = askBy((path, init) => fetch(proxied + path, init));
  const counts = (query: string, least: number) =>
    proxy.until(async () => (await ask(`GET /_count?q=${query}`)).count >= least);

  await t.step("logs --query finds lines of a deleted pod, and RBAC controls who may read them", async () => {
    await start("web", "gone", `echo INFO fine; printf 'ERROR \\033[2J\\n%040000d\\n' 0; ${lingering}`);
    await start("default", "other", `echo ERROR elsewhere; ${lingering}`);
    await counts("pod:(gone+OR+other)", 4);
    await kubectl("delete pod -n web gone");
    await counts("goodbye", 1);
    assert.deepEqual(await found("ns:web AND level:error"), ["ERROR \\u001b[2J"]);
    assert.deepEqual(await found("pod:gone NOT level:*"), ["0".repeat(40_000), "goodbye"]);
    const errors = `get --raw ${logsPath}/_count?q=ERROR --as`;
    assert.match(await kubectl(`${errors} system:serviceaccount:default:viewer`), /"count":1,/);
    assert.match((await test.kubectl(`${errors} nobody`.split(" "))).stderr, /Forbidden/);
    assert.match((await test.cluster(["logs", "-q", "a:("])).stderr, /\) is missing/);
    assert.match(await test.clusterOk("logs", "store-0", "--tail", "1"), /store-0/);
  });

  await t.step("Elastic's and Fluentd's own clients work", async () => {
    const addressOf = (service: string) =>
      kubectl(`get service -n kube-system ${service} -o jsonpath={.spec.clusterIP}`);
    const ca = atob(await kubectl(`get secret -n kube-system ${logStore.secret} -o jsonpath={.data.tls\\.crt}`));
    const guarded = { host: "127.0.0.1", port: 24225 };
    const flags =
      `--node none --data-dir ${test.home}/guarded --forward-port ${guarded.port} --elasticsearch ${proxied}`;
    await using collector = new Background(beside("collector", flags), { env: { LOG_SHARED_KEY: "secret" } });
    await collector.until(() => Deno.connect(guarded).then((connection) => (connection.close(), true)));
    const node = `https://${await addressOf("log-store")}:9200`;
    const forward = {
      host: await addressOf("log-collector"),
      port: 24224,
    };
    succeeded(
      await runLogClients(
        JSON.stringify({ node, tls: { ca, servername: logStore.host }, tokens, proxied, forward, guarded }),
      ),
    );
  });

  await t.step(
    "with the store and the collector killed under a pod that writes, every line is stored and followed once",
    async () => {
      await using follower = new Background(
        ownModule("cluster/main.ts", "logs", "-q", "pod:counter", "-f", "--tail", "9999"),
        { env: test.env },
      );
      await start(
        "web",
        "counter",
        `for i in $(seq 0 99); do seq $((i*20)) $((i*20+19)); sleep 0.06; done; ${lingering}`,
      );
      await follower.until(async () => messagesOf(follower.said).length > 0);
      for (const role of ["store", "collector"]) {
        await counts("pod:counter", 100);
        const [process, another] = (await processesUnder(`/sauropod/main.js ${role}`)).map((line) => parseInt(line))
          .filter((pid) => Deno.readTextFileSync(`/proc/${pid}/mountinfo`).includes(test.home.split("/").at(-1) ?? ""));
        assert.ok(process !== undefined && another === undefined);
        Deno.kill(process, "SIGKILL");
      }
      const all = Array.from({ length: 2_000 }, (_, n) => String(n));
      await follower.until(async () => messagesOf(follower.said).includes("1999"));
      assert.deepEqual(messagesOf(follower.said), all);
      assert.deepEqual(await found("pod:counter"), all);
    },
  );

  await t.step("on a disk of 2 MB the store takes every line, keeps the newest, and says so in an Event", async () => {
    const serving = await selfSigned("localhost", 1);
    const disk = await Deno.makeTempDir({ dir: test.home });
    const command = beside(
      "store",
      `--data-dir ${disk} --secure-port 9201 --cert-dir ${await writeKeyPair(`${test.home}/tls`, serving)}`,
    );
    await using store = new Background([
      "unshare",
      "--mount",
      "sh",
      "-c",
      'mount -t tmpfs -o size=2m none "$0" && exec "$@"',
      disk,
      ...command,
    ]);
    using stack = new DisposableStack();
    const http = stack.adopt(cliPlatform().network.http.client({ tls: { ca: serving.cert } }), (it) => it.close());
    const ask = askBy((path, init) => http.fetch(`https://localhost:9201${path}`, init));
    await store.until(async () => "version" in await ask("GET /", undefined, tokens.admin));
    for (const documents = sampleDocuments(12_000); documents.length > 0;) {
      assert.equal(
        (await ask("POST /a/_bulk", bulkOf(documents.splice(0, 200)), tokens.admin)).errors,
        false,
        store.said,
      );
    }
    const { min, max, count } =
      (await ask("POST /_search", { aggs: { n: { stats: { field: "n" } } } }, tokens.admin)).aggregations.n;
    assert.deepEqual([min > 0, count > 2_000, max, count], [true, true, 11_999, 12_000 - min]);
    await store.until(async () => /DiskFull .*removed the oldest/.test(await kubectl("get events -n kube-system")));
  });
}
