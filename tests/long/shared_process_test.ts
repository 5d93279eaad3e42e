import assert from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { identifyProcess } from "../../cluster/system/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";

const sharers = ["proxy-worker-1", "proxy-worker-2", "etcd-0"];
/** A component that has not responded in this time counts as silent. One that must respond gets far longer. */
const silenceMs = 500;

/** Starts an `etcdctl watch`, which holds one connection to the gateway. */
function watchKey(flags: readonly string[]) {
  const args = [...flags, "watch", "--rev=1", "/key"];
  const child = new Deno.Command("etcdctl", { args, env: { ETCDCTL_API: "3" }, stdout: "piped" }).spawn();
  let output = "";
  const read = child.stdout.pipeTo(new WritableStream({ write: (chunk) => void (output += fromUtf8(chunk)) }));
  return {
    hasSeen: (value: string) => output.includes(value),
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await Promise.all([read, child.status]);
    },
  };
}

/** Returns the output of `status -w` once it matches `wanted`. */
async function watchedStatus(test: TestHome, wanted: RegExp): Promise<string> {
  const [program = "", ...args] = test.commandLine(["status", "-w"]);
  const options = { args, env: test.env, stdout: "piped", signal: AbortSignal.timeout(60_000) } as const;
  await using watcher = new Deno.Command(program, options).spawn();
  let output = "";
  for await (const text of watcher.stdout.pipeThrough(new TextDecoderStream())) {
    if (wanted.test(output += text)) return output;
  }
  assert.fail(`status -w never showed ${wanted}: ${output.slice(-2_000)}`);
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["etcdctl", "ss"], "a fault of a component in a shared process leaves the others serving", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    await test.clusterOk("up", "--control-planes=1", "--workers=2", "--addons=none", "--wait=120s", "--output=json");
    const directory = `${test.home}/clusters/default`;
    const state = async () => JSON.parse(await Deno.readTextFile(`${directory}/run/state.json`));
    async function pids(): Promise<(number | undefined)[]> {
      const { components }: { components: { name: string; pid: number }[] } = await state();
      return sharers.map((name) => components.find((each) => each.name === name)?.pid);
    }
    const allReady = () => test.until("all are ready", async () => (await test.cluster(["status"])).code === 0);
    const { etcd, etcdTls } = await test.status();
    const flags = [
      ...[`--endpoints=${etcd.join()}`, `--cacert=${etcdTls?.caFile}`],
      ...[`--cert=${etcdTls?.certFile}`, `--key=${etcdTls?.keyFile}`, "--command-timeout=20s", "--dial-timeout=20s"],
    ];
    const put = async (value: string) =>
      succeeded(await run("etcdctl", [...flags, "put", "/key", value], { env: { ETCDCTL_API: "3" } }));
    const nodeAddresses = await test.ok("get", "nodes", "-o=jsonpath={.items[*].status.addresses[0].address}");
    const [firstProxy = "", secondProxy = ""] = nodeAddresses.split(" ").map((each) => `${each}:10249`);
    const gateway = `${new URL(etcd[0] ?? "").hostname}:2382`;
    async function probe(address: string, withinMs = 20_000): Promise<string> {
      using client = Deno.createHttpClient({ poolMaxIdlePerHost: 0 });
      const options = { client, signal: AbortSignal.timeout(withinMs) };
      return await fetch(`http://${address}/readyz`, options)
        .then((response) => response.text(), (error) => error.name === "TimeoutError" ? "silent" : "refused");
    }
    await test.until("the gateway is ready", async () => await probe(gateway) === "ok");
    const [shared] = await pids();
    assert.deepEqual(await pids(), [shared, shared, shared]);

    await using watch = watchKey(flags);
    await put("first");
    await test.until("the watch is open", async () => watch.hasSeen("first"));
    const clientPorts = async () => {
      const sockets = succeeded(await run("ss", ["-Htn", "state", "established", "dport", "=", ":2379"]));
      return sockets.match(/:\d+/g);
    };
    const ports = await clientPorts();
    assert.equal(ports?.length, 2);

    await t.step("a paused gateway keeps its connections and is silent", async () => {
      await test.clusterOk("chaos", "pause", "etcd-0");
      const putting = put("second");
      assert.deepEqual([await probe(firstProxy), await probe(secondProxy)], ["ok", "ok"]);
      assert.equal(await probe(gateway, silenceMs), "silent");
      const table = (await test.cluster(["status"])).stdout;
      assert.match(table, /^etcd-0 +paused /m);
      assert.match(table, /^proxy-worker-1 +Ready /m);
      assert.ok(!watch.hasSeen("second"));
      assert.match(await test.clusterOk("chaos", "resume", "etcd-0"), /resumed etcd-0/);
      await putting;
      await test.until("the watch goes on", async () => watch.hasSeen("second"));
    });

    await t.step("a paused proxy is silent", async () => {
      await test.clusterOk("chaos", "pause", "proxy-worker-2");
      assert.deepEqual([await probe(firstProxy), await probe(secondProxy, silenceMs)], ["ok", "silent"]);
      await put("third");
      await test.clusterOk("chaos", "heal");
      assert.equal(await probe(secondProxy), "ok");
    });

    await t.step("a new supervisor adopts the shared process", async () => {
      const { supervisor } = await state();
      Deno.kill(supervisor.pid, "SIGKILL");
      await test.until("the supervisor is gone", async () => identifyProcess(supervisor.pid) === null);
      assert.match(await watchedStatus(test, /its supervisor has ended/), /^proxy-worker-1 +unknown /m);
      await test.clusterOk("start");
      assert.deepEqual(await pids(), [shared, shared, shared]);
    });

    await t.step("a killed proxy is gone, and comes back in a process of its own", async () => {
      await test.clusterOk("chaos", "kill", "proxy-worker-1", "--for=10m");
      assert.deepEqual([await probe(firstProxy), await probe(secondProxy)], ["refused", "ok"]);
      await test.clusterOk("chaos", "heal");
      await test.until("the proxy is back", async () => await probe(firstProxy) === "ok");
      const [own, ...others] = await pids();
      assert.ok(own !== undefined && own !== shared);
      assert.deepEqual(others, [shared, shared]);
      assert.deepEqual(await clientPorts(), ports, "the gateway's client has kept its connection throughout");
    });

    await t.step("each component writes its own log", async () => {
      const hasLogged = async (name: string) =>
        (await Deno.readTextFile(`${directory}/logs/${name}.log`)).includes("the gateway's member is down");
      await test.clusterOk("chaos", "kill", "store-0");
      await test.until("the gateway has logged the loss of its member", () => hasLogged("etcd-0"));
      assert.ok(!await hasLogged("proxy-worker-2"));
      assert.equal(await Deno.readTextFile(`${directory}/logs/shared.log`), "");
    });

    await t.step(
      "after a SIGKILL of the shared process, its components come back in processes of their own",
      async () => {
        assert.ok(shared !== undefined);
        Deno.kill(shared, "SIGKILL");
        await test.until("each has a process", async () => {
          const now = await pids();
          return !now.includes(shared) && !now.includes(undefined);
        });
        await allReady();
        assert.equal(new Set(await pids()).size, sharers.length);
        await put("fourth");
      },
    );

    await t.step("SAUROPOD_SHARE_PROCESSES=0 gives each a process of its own from the start", async () => {
      await test.clusterOk("stop");
      succeeded(await test.cluster(["start"], { env: { SAUROPOD_SHARE_PROCESSES: "0" }, timeoutMs: 120_000 }));
      await test.until("each has a process", async () => !(await pids()).includes(undefined));
      assert.equal(new Set(await pids()).size, sharers.length);
    });
  });
});
