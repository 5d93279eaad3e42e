/** What a cluster of several machines must get through. LOSSES, ORDERS, PARTITION_SECONDS and DELAY_SECONDS shorten it. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import type { ConfigMap, Deployment, Lease, Pod, Service } from "../../api/gen/types.ts";
import { configMaps, deployments, leases, pods, secrets, services } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { readRoster } from "../../cluster/machines/roster_object.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { requires, skipIf } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { root, run, succeeded } from "../e2e/harness.ts";
import { homeVariables, type Machine, shell } from "../../experiments/machines.ts";
import { makeNetwork, readySince, Writer } from "./network.ts";

const firstName = Deno.hostname().toLowerCase();
const lean = ["--control-planes", "1", "--addons", "none"];
const [faketime = ""] = (await run("sh", ["-c", "ls /usr/lib/*/faketime/libfaketime.so.1"])).stdout.split("\n");
const denoCache = Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME")}/.cache/deno`;
const setting = (name: string, otherwise: number) => Number(Deno.env.get(name) ?? otherwise);
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const eventually = <T>(description: string, check: () => Promise<T | false | undefined>) =>
  until(() => check().catch(() => false as const), { description, timeoutMs: 90_000, intervalMs: 100 });

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}

function figure(what: string, seconds: readonly number[]): void {
  const sorted = seconds.toSorted((a, b) => a - b).map((each) => each.toFixed(2));
  console.log(`${what}: median ${sorted[sorted.length >> 1]} s, worst ${sorted.at(-1)} s, of ${sorted.length}`);
}

/** What this machine's member knows of the store's leader, from its own metrics. */
async function memberOf(machine: Machine): Promise<{ isLeader: boolean; hasLeader: boolean; changes: number }> {
  const spec = JSON.parse(await Deno.readTextFile(`${machine.directory}/cluster.json`));
  const { members } = spec.roster.machines.find(({ id }: { id: string }) => id === spec.machineId);
  const text = await shell(
    `${machine.enter} curl -sf http://127.${spec.slice}.0.${30 + members[0].number}:2381/metrics`,
  );
  const value = (name: string) => Number(new RegExp(`^etcd_server_${name} (\\S+)`, "m").exec(text)?.[1]);
  return {
    isLeader: value("is_leader") === 1,
    hasLeader: value("has_leader") === 1,
    changes: value("leader_changes_seen_total"),
  };
}

async function holderOf(client: RestClient): Promise<string | undefined> {
  return (await client.get<Lease>(leases, "kube-controller-manager", "kube-system")).spec?.holderIdentity;
}

async function namesIn(client: RestClient): Promise<string[]> {
  return (await readRoster(client))?.roster.machines.map(({ name }) => name) ?? [];
}

/** Three replicas behind a Service. @returns its URL */
async function deployEcho(client: RestClient): Promise<string> {
  const [labels, metadata] = [{ app: "echo" }, { name: "echo", namespace: "default" }];
  const spread = { maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" };
  const readinessProbe = { httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 1 };
  const spec = {
    terminationGracePeriodSeconds: 1,
    topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels: labels } }],
    containers: [{ name: "echo", image: "sauropod.dev/echo:1", readinessProbe }],
  };
  const template = { metadata: { labels }, spec };
  await client.create<Deployment>(deployments, {
    metadata,
    spec: { replicas: 3, selector: { matchLabels: labels }, template },
  });
  const ports = [{ port: 80, targetPort: 8080 }];
  const service = await client.create<Service>(services, { metadata, spec: { selector: labels, ports } });
  return `http://${service.spec?.clusterIP}/healthz`;
}

async function untilAnswers(machine: Machine, url: string): Promise<void> {
  using client = machine.client();
  await eventually("three replicas are ready on live nodes", async () => {
    const ready = await readySince(client);
    const { items } = await client.list<Pod>(pods, { namespace: "default" });
    return items.filter((pod) => ready[pod.spec?.nodeName ?? ""] && pod.status?.containerStatuses?.[0]?.ready).length >=
      3;
  });
  const ask = `for i in 1 2 3 4 5 6 7 8 9; do ${machine.enter} curl -sf -m 1 ${url}; done`;
  await eventually(`${url} answers on ${machine.name}`, () => shell(ask));
}

asRootInOwnNetwork(import.meta.url, () => {
  Deno.test(
    skipIf(requires("curl"), "figures: joins under load, losses of the leader's machine, a partition"),
    async (t) => {
      await using network = await makeNetwork();
      const all = [await network.add("a"), await network.add("b"), await network.add("c")] as const;
      const [a, b, c] = all;
      await a.up("--workers", "1", "--addons", "none");
      const command = await a.invite("--control-plane");
      await t.step("no write fails during a join", async () => {
        using client = a.client();
        await using writer = new Writer(client);
        figure("join", [await secondsOf(() => b.join(command)), await secondsOf(() => c.join(command))]);
        await c.untilSurvivesAnyLoss();
        await writer.assertNoneLost(client);
        assert.deepEqual(writer.failures, []);
      });
      await t.step("no write is lost with the leader's machine, and no other node is NotReady", async () => {
        const [gaps, takeovers]: [number[], number[]] = [[], []];
        for (let loss = 0; loss < setting("LOSSES", 50); loss++) {
          const leads = await Promise.all(all.map(memberOf));
          const lost = all[leads.findIndex(({ isLeader }) => isLeader)] ?? a;
          const witness = lost === b ? c : b;
          using client = witness.client();
          const [before, holder] = [await readySince(client), await holderOf(client)];
          const lostNumbers = (await readRoster(client))?.roster.machines.find(({ address }) =>
            address === lost.address
          )?.controlPlanes;
          await using writer = new Writer(client);
          await writer.untilMore();
          const lostAt = performance.now();
          await lost.powerOff();
          if (lostNumbers?.some((number) => holder === `controller-manager-${number}`)) {
            await eventually("another controller manager leads", async () => await holderOf(client) !== holder);
            takeovers.push((performance.now() - lostAt) / 1000);
          }
          await writer.untilMore();
          await writer.assertNoneLost(client);
          gaps.push(writer.longestGapMs / 1000);
          // Past the grace period of nodes.
          await sleep(lostAt + 14_000 - performance.now());
          const [after, lostNode] = [await readySince(client), lost === a ? "worker-1" : lost.name];
          assert.deepEqual({ ...after, [lostNode]: null }, { ...before, [lostNode]: null });
          succeeded(await lost.powerOn());
          await witness.untilSurvivesAnyLoss();
        }
        figure("writes work again", gaps);
        figure("controllers lead again", takeovers);
      });
      await t.step("a member is back after a partition", async () => {
        await c.setLink("down");
        await eventually("it has lost its leader", async () => !(await memberOf(c)).hasLeader);
        await sleep(setting("PARTITION_SECONDS", 180) * 1000);
        await c.setLink("up");
        figure("member back", [
          await secondsOf(() => eventually("it has a leader", async () => (await memberOf(c)).hasLeader)),
        ]);
        await c.untilSurvivesAnyLoss();
      });
      const hasNetem = (await run("sh", ["-c", "tc qdisc add dev port-a root netem delay 10ms"])).code === 0;
      await t.step({
        ...skipIf(hasNetem ? null : "tc netem is not available", "a round trip of 20 ms causes no election"),
        async fn() {
          await shell("tc qdisc add dev port-b root netem delay 10ms; tc qdisc add dev port-c root netem delay 10ms");
          const before = await memberOf(a);
          await sleep(setting("DELAY_SECONDS", 600) * 1000);
          assert.deepEqual(await memberOf(a), before);
        },
      });
    },
  );

  Deno.test(
    skipIf(requires("curl"), "replacement: every machine in turn, the first one first, then a worker joins"),
    async () => {
      await using network = await makeNetwork();
      const [a, b, c] = await network.addCluster(...lean, "--encrypt-secrets", "--tls-san", "api.example.org");
      using first = a.client();
      const url = await deployEcho(first);
      await untilAnswers(b, url);
      let alive = [a, b, c];
      for (const [old, name] of [[a, "d"], [b, "e"], [c, "f"]] as const) {
        alive = alive.filter((each) => each !== old);
        const witness = alive.at(-1) ?? c;
        using client = witness.client();
        await using writer = new Writer(client);
        if (old === b) {
          await b.ok("node", "drain", "b");
          await b.ok("leave");
        } else {
          await old.powerOff();
          await witness.ok("machine", "remove", old === a ? firstName : old.name);
        }
        await untilAnswers(witness, url);
        const successor = await network.add(name);
        await successor.join(await witness.invite("--control-plane"));
        await successor.untilSurvivesAnyLoss();
        await untilAnswers(successor, url);
        await writer.assertNoneLost(client);
        alive.push(successor);
      }
      const [d = a, e = a] = alive;
      const worker = await network.add("w");
      await worker.join(await d.invite());
      await d.powerOff();
      using client = e.client();
      const before = await readySince(client);
      assert.deepEqual(Object.keys(before), ["d", "e", "f", "w"]);
      await eventually("d is NotReady", async () => (await readySince(client))["d"] === null);
      assert.deepEqual(await readySince(client), { ...before, d: null }, "the worker has found the other machines");
      await shell(
        `curl -sf --cacert ${e.directory}/pki/ca.crt --connect-to ::${e.address}: https://api.example.org:7443/readyz`,
      );
      await worker.ok("leave");
    },
  );

  Deno.test("power: all three off and on in every order, and a rolling upgrade", async () => {
    await using network = await makeNetwork();
    const [a, b, c] = await network.addCluster(...lean);
    using client = a.client();
    const orders = [[a, b, c], [a, c, b], [b, a, c], [b, c, a], [c, a, b], [c, b, a]];
    for (const order of orders.slice(0, setting("ORDERS", 6))) {
      await using writer = new Writer(client);
      await writer.untilMore();
      for (const machine of order) await machine.powerOff();
      await writer.stop();
      const starts = [];
      for (const machine of order) {
        starts.push(machine.powerOn("--wait", "120s"));
        await sleep(4_000);
      }
      (await Promise.all(starts)).forEach(succeeded);
      await writer.assertNoneLost(client);
      await a.untilSurvivesAnyLoss();
    }
    await using writer = new Writer(client);
    await Promise.all([b, c].map((machine) => machine.ok("upgrade", "--wait", "120s")));
    await writer.assertNoneLost(client);
    assert.deepEqual(writer.failures, []);
    await c.powerOff();
    assert.match(
      (await a.run(["upgrade"])).stderr,
      /Cannot restart this machine's store member while c does not respond/,
    );
  });

  Deno.test("recovery: two are lost, return and are refused; a backup is restored on an empty machine", async () => {
    await using network = await makeNetwork();
    const [a, b, c] = await network.addCluster(...lean);
    using client = c.client();
    await using writer = new Writer(client);
    await writer.untilMore();
    await writer.stop();
    await c.ok("stop");
    assert.match((await c.run(["recover"])).stderr, /still runs, and may have newer data/);
    await c.ok("start");
    // These two go on as a store of their own, behind a switch of their own.
    await shell("ip link add other up type bridge; ip link set port-a master other; ip link set port-b master other");
    assert.match(await c.ok("recover"), /recovered \d+ keys from store-2/);
    await writer.assertNoneLost(client);
    await eventually("their Nodes are gone", async () => Object.keys(await readySince(client)).join() === "c");
    await b.killProcesses();
    await shell("ip link set port-a master switch; ip link set port-b master switch; ip link delete other");
    assert.match((await b.run(["start"])).stderr, /no longer belongs to cluster "b"/);
    await eventually("a has stopped", async () => /no longer belongs/.test((await a.run(["status"])).stderr));
    const command = await c.invite("--control-plane");
    for (const machine of [a, b]) {
      await machine.ok("down");
      await machine.join(command);
    }
    await c.untilSurvivesAnyLoss();

    const file = `${a.home}/whole.backup`;
    await b.ok("backup", "save", file);
    for (const machine of [a, b, c]) await machine.powerOff();
    const empty = await network.add("e");
    await empty.ok("backup", "restore", file);
    assert.match(await empty.ok("status"), /store-\d+ \(leader\)/);
    const listed = await empty.run(["kubectl", "--", "get", "configmaps"]);
    assert.ok(writer.acknowledged.every((name) => listed.stdout.includes(name)), listed.stderr);
  });

  Deno.test(
    skipIf(requires("nft", faketime || "libfaketime.so.1"), "refusals and killed joins change nothing"),
    async (t) => {
      await using network = await makeNetwork();
      const [a, b] = [await network.add("a"), await network.add("b")];
      await a.up("--workers", "1", ...lean);
      const [worker, command] = [await a.invite(), await a.invite("--control-plane")];
      using client = a.client();
      const asBefore = () =>
        eventually(
          "the cluster is as it was",
          async () =>
            (await namesIn(client)).join() === firstName && Object.keys(await readySince(client)).join() === "worker-1",
        );
      const refused = async (args: readonly string[], sentence: RegExp, env = {}) => {
        assert.match((await b.run([...args, "--node-name", "b"], env)).stderr, sentence);
        assert.equal(
          await Deno.stat(b.directory).catch(() => null),
          null,
        );
        await asBefore();
      };
      await t.step("a wrong token or key, a worker's token, a clock that is off", async () => {
        await refused(command.with(3, "abcdef.0123456789abcdef"), /knows no token abcdef/);
        await refused(command.with(-1, "0".repeat(64)), /--certificate-key is not the one/);
        await refused([...worker, ...command.slice(-3)], /admits workers, and no control plane/);
        const clock = { LD_PRELOAD: faketime, FAKETIME: "-1h", FAKETIME_DONT_FAKE_MONOTONIC: "1" };
        await refused(command, /clock is 3\d\d\d s behind/, clock);
        await refused(worker, /clock is 3\d\d\d s behind/, clock);
      });
      await t.step("another version", async () => {
        const target = { name: "sauropod-machines", namespace: "kube-system" };
        const { data = {} } = await client.get<ConfigMap>(configMaps, target.name, target.namespace);
        const write = (roster = "") => client.patch(configMaps, target, "merge", { data: { roster } });
        await write(data["roster"]?.replace(/"version":"[^"]+"/, '"version":"9.9.9"'));
        await refused(command, /control planes run 9\.9\.9/);
        await write(data["roster"]);
      });
      await t.step("a closed port on either side", async () => {
        for (
          const [machine, sentence] of [[a, /Cannot connect to machine .* port 2391/], [
            b,
            /cannot connect to this one/,
          ]] as const
        ) {
          const rules = "add table ip wall; add chain ip wall in { type filter hook input priority 0; }; " +
            "add rule ip wall in iifname cable tcp dport 2391 drop";
          await shell(`${machine.enter} nft '${rules}'`);
          await refused(command, sentence);
          await shell(`${machine.enter} nft delete table ip wall`);
        }
      });
      const exists = (file: string) => () => Deno.stat(`${b.directory}/${file}`).then(() => true, () => false);
      const steps = {
        "the keys are written": exists("pki/sa.key"),
        "it is in the roster": async () => (await namesIn(client)).includes("b"),
        "it has a Node": async () => "b" in await readySince(client),
        "its spec is written": exists("cluster.json"),
        "its member is a learner": async () => /"isLearner": true/.test(await a.ok("member", "list", "-o", "json")),
        "its kubelet has started": exists("logs/kubelet-237.log"),
      };
      for (const [step, hasReached] of Object.entries(steps)) {
        await t.step(`a join is killed when ${step}`, async () => {
          await using writer = new Writer(client);
          const joining = b.run([...command, "--node-name", "b", "--wait", "10s"]);
          await until(hasReached, { description: step, intervalMs: 10 });
          await b.killProcesses();
          assert.notEqual((await joining).code, 0);
          await asBefore();
          await writer.assertNoneLost(client);
          assert.deepEqual(writer.failures, []);
          await b.ok("down");
        });
      }
      assert.match(await b.join(command), /votes once a third/);
      await t.step("the keys go with their token, and settings reach the other machine", async () => {
        const hasKeys = async () =>
          (await client.list(secrets, { namespace: "kube-system" })).items.some(({ metadata }) =>
            metadata?.name?.startsWith("sauropod-keys-")
          );
        assert.ok(await hasKeys());
        await b.ok("token", "delete", command[3] ?? "");
        await eventually("the keys are deleted", async () => !await hasKeys());
        await b.ok("addons", "enable", "dns");
        await eventually(
          "a knows of it",
          async () => /"dns"/.test(await Deno.readTextFile(`${a.directory}/cluster.json`)),
        );
      });
      await t.step("a learner that is left alone recovers the cluster", async () => {
        await a.powerOff();
        assert.match(await b.ok("recover"), /recovered \d+ keys/);
      });
    },
  );

  Deno.test(
    skipIf(requires(faketime || "libfaketime.so.1"), "renewal: running machines renew their certificates in turn"),
    async () => {
      await using network = await makeNetwork();
      const all = await network.addCluster(...lean, "--isolate-nodes");
      const endOf = (machine: Machine) =>
        new X509Certificate(Deno.readTextFileSync(`${machine.directory}/pki/apiserver.crt`)).validToDate.getTime();
      await Promise.all(all.map((machine) => machine.ok("stop")));
      const ends = all.map(endOf);
      // Shortly before the youngest certificate is due, when a third of its year is left.
      const aheadSeconds = Math.round((Math.max(...ends) - 365 / 3 * 86_400_000 - Date.now()) / 1000) - 50;
      const env = { LD_PRELOAD: faketime, FAKETIME: `+${aheadSeconds}`, FAKETIME_DONT_FAKE_MONOTONIC: "1" };
      (await Promise.all(all.map((machine) => machine.run(["start", "--wait", "120s"], env)))).forEach(succeeded);
      const [, , c] = all;
      const log = () => Deno.readTextFileSync(`${c.directory}/logs/supervisor.log`);
      await until(() => /certificates renewed.*"proxy-\d+","msg":"component is replaced"/s.test(log()), {
        timeoutMs: 240_000,
        intervalMs: 500,
      });
      assert.ok(all.every((machine, i) => endOf(machine) > (ends[i] ?? 0)));
      await c.untilSurvivesAnyLoss();
    },
  );

  Deno.test("release: a cluster of 9da5d0b with a joined worker is upgraded, and grows to three control planes", async () => {
    await using network = await makeNetwork();
    const [a, b, c, w] = [
      await network.add("a"),
      await network.add("b"),
      await network.add("c"),
      await network.add("w"),
    ];
    const released = await Deno.makeTempDir({ prefix: "sauropod-released-" });
    await using _files = { [Symbol.asyncDispose]: () => Deno.remove(released, { recursive: true }) };
    await shell(`git -C ${root} archive 9da5d0b | tar -x -C ${released}`);
    const old = async (machine: Machine, ...args: string[]) => {
      const deno = [
        Deno.execPath(),
        "run",
        "-A",
        "-q",
        "--no-check",
        "cluster/main.ts",
        ...args,
        "--name",
        machine.name,
      ];
      const [program = "", ...enter] = machine.enter.split(" ");
      return succeeded(
        await run(program, [...enter, ...deno], {
          cwd: released,
          env: { DENO_DIR: denoCache, ...homeVariables(machine.home) },
          timeoutMs: 240_000,
        }),
      );
    };
    await old(
      a,
      "up",
      "--runtime",
      "container",
      "--workers",
      "1",
      "--listen",
      a.address,
      "--port",
      "7443",
      "--wait",
      "180s",
    );
    const printed = /cluster (join .*)/.exec(await old(a, "token", "create"))?.[1] ?? "";
    await old(w, ...printed.split(" "), "--node-name", "w");
    assert.match((await a.run(["token", "create", "--control-plane"])).stderr, /runs an older version/);
    await a.ok("upgrade");
    await w.ok("upgrade");
    const command = await a.invite("--control-plane");
    await b.join(command);
    await c.join(command);
    await c.untilSurvivesAnyLoss();
    using client = b.client();
    const before = await readySince(client);
    await a.powerOff();
    await eventually(
      "the first machine's node is NotReady",
      async () => (await readySince(client))["worker-1"] === null,
    );
    await sleep(2_000);
    assert.deepEqual(await readySince(client), { ...before, "worker-1": null });
  });
});
