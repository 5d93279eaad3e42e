/** These are the trials that a cluster of several machines must survive. ORDERS shortens them. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import type { ConfigMap, Pod } from "../../api/gen/types.ts";
import { configMaps, nodes, pods, secrets } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { readRoster } from "../../cluster/operations/machines/roster_object.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { cliFlags, root, run, succeeded } from "../e2e/harness.ts";
import { homeVariables, type Machine, runShell, subnet } from "../../experiments/engine/subjects/machines.ts";
import { Application } from "./application.ts";
import { defineChangeTests } from "./changes.ts";
import { defineExperimentTests } from "./experiment.ts";
import { defineFigureTests } from "./figures.ts";
import { eventually, figure, makeNetwork, readySince, secondsOf, setting, sleep, Writer } from "./network.ts";

const firstName = Deno.hostname().toLowerCase();
const lean = ["--control-planes", "1", "--addons", "storage"];
const [faketime = ""] = (await run("sh", ["-c", "ls /usr/lib/*/faketime/libfaketime.so.1"])).stdout.split("\n");
const denoCache = Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME")}/.cache/deno`;

async function namesIn(client: RestClient): Promise<string[]> {
  return (await readRoster(client))?.roster.machines.map(({ name }) => name) ?? [];
}

asRootInOwnNetwork(import.meta.url, () => {
  defineFigureTests();
  defineExperimentTests();
  defineChangeTests();

  testWith(["curl"], "replacement: every machine is replaced in turn, then a worker joins", async () => {
    await using network = await makeNetwork();
    const [a, b, c] = await network.addCluster(...lean, "--encrypt-secrets", "--tls-san", "api.example.org");
    using first = a.client();
    const application = await Application.deploy(first);
    await application.untilWhole(b);
    let alive = [a, b, c];
    const silences: number[] = [];
    for (const [old, name] of [[a, "d"], [b, "e"], [c, "f"]] as const) {
      alive = alive.filter((each) => each !== old);
      const witness = alive.at(-1) ?? c;
      using client = witness.client();
      await using writer = new Writer(client);
      const replica = await application.replicaOn(old === a ? "worker-1" : old.name, client);
      const successor = await network.add(name);
      const replace = async () => {
        if (old === b) {
          await b.ok("node", "drain", "b");
          await application.abandonVolume(replica, client);
          await b.ok("leave");
        } else {
          await old.powerOff();
          await witness.ok("machine", "remove", old === a ? firstName : old.name);
          await application.abandonVolume(replica, client);
        }
        await successor.join(await witness.invite("--control-plane"));
        await successor.untilSurvivesAnyLoss();
        await application.untilWhole(successor);
      };
      silences.push(await application.longestSilence(witness, replace));
      await writer.assertNoneLost(client);
      alive.push(successor);
    }
    figure("the Service is silent", silences);
    // Until its node is given up, a third of the connections go to the lost replica.
    assert.ok(Math.max(...silences) < 15);
    const [d = a, e = a] = alive;
    const worker = await network.add("w");
    await worker.join(await d.invite());
    await application.untilWhole(e);
    await d.powerOff();
    using client = e.client();
    const before = await readySince(client);
    assert.deepEqual(Object.keys(before), ["d", "e", "f", "w"]);
    await eventually("d is NotReady", async () => (await readySince(client))["d"] === null);
    assert.deepEqual(await readySince(client), { ...before, d: null }, "the worker has found the other machines");
    await runShell(
      `curl -sf --cacert ${e.directory}/pki/ca.crt --connect-to ::${e.address}: https://api.example.org:7443/readyz`,
    );
    await worker.ok("leave");
  });

  Deno.test("power: the cluster survives all three machines off and on in every order, and a rolling upgrade", async () => {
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

  Deno.test("recovery: two lost machines are refused when they return; a backup is restored on an empty machine", async () => {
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
    await runShell(
      "ip link add other up type bridge; ip link set port-a master other; ip link set port-b master other",
    );
    assert.match(await c.ok("recover"), /recovered \d+ keys from store-2/);
    await writer.assertNoneLost(client);
    await eventually("their Nodes are gone", async () => Object.keys(await readySince(client)).join() === "c");
    await b.killProcesses();
    await runShell("ip link set port-a master switch; ip link set port-b master switch; ip link delete other");
    assert.match((await b.run(["start"])).stderr, /no longer belongs to cluster "b"/);
    await eventually("a has stopped", async () => /no longer belongs/.test((await a.run(["status"])).stderr));
    const command = await c.invite("--control-plane");
    for (const machine of [a, b]) {
      await machine.ok("down");
      await machine.join(command);
    }
    await c.untilSurvivesAnyLoss();

    await a.ok("backup", "schedule", "--every", "1h");
    const newestOn = (machine: Machine) =>
      eventually(`${machine.name} has saved a backup`, async () => {
        await sleep(1_000);
        return JSON.parse((await machine.run(["status", "-o", "json"])).stdout).backups?.newest?.file;
      });
    const [, file] = await Promise.all([a, b, c].map(newestOn));
    assert.match(await c.ok("status"), /Backups: every 1h; the newest on this machine is of 2/);
    const empty = await network.add("e");
    const restore = ["backup", "restore", file, "--listen"];
    assert.match((await empty.run([...restore, b.address])).stderr, /Invalid --listen/);
    assert.match((await empty.run([...restore, empty.address])).stderr, /still runs, and may have newer data/);
    for (const machine of [a, b, c]) await machine.powerOff();
    await empty.ok(...restore, empty.address);
    const f = await network.add("f");
    const g = await network.add("g");
    const invitation = await empty.invite("--control-plane");
    for (const machine of [f, g]) await machine.join(invitation);
    await g.untilSurvivesAnyLoss();
    using restored = g.client();
    await writer.assertNoneLost(restored);
    await (await Application.deploy(restored)).untilWhole(g);
  });

  testWith(["curl"], "virtual IP: it is refused where unusable, moves with a loss, and goes at stop", async () => {
    await using network = await makeNetwork();
    const all = [await network.add("a"), await network.add("b"), await network.add("c")] as const;
    const [a, b, c] = all;
    const address = `${subnet}.100`;
    for (
      const [unusable, sentence] of [["192.168.79.100", /not a host address in the subnet/], [
        b.address,
        /a host answers there/,
      ]] as const
    ) {
      await assert.rejects(a.up("--virtual-ip", unusable), sentence);
    }
    await a.up("--workers", "1", ...lean, "--virtual-ip", address);
    assert.match(await a.ok("kubeconfig", "--outside"), /server: https:\/\/192.168.78.100:7443/);
    const answers = () =>
      eventually(
        "the virtual IP answers",
        () => runShell(`curl -sf -m 1 --cacert ${a.directory}/pki/ca.crt https://${address}:7443/readyz`),
      );
    const holders = async () => {
      const shown = await Promise.all(all.map((machine) => runShell(`${machine.enter} ip address show cable`)));
      return all.filter((_, i) => shown[i]?.includes(`${address}/`));
    };
    await answers();
    await assert.rejects(b.join((await a.invite()).with(1, `${address}:7443`)), /is the cluster's virtual IP/);
    const command = await a.invite("--control-plane");
    await runShell(`${b.enter} sh -ec 'ip address flush cable; ip address add ${b.address}/29 dev cable'`);
    await assert.rejects(b.join(command), /cannot hold the cluster's virtual IP/);
    await runShell(`${b.enter} sh -ec 'ip address flush cable; ip address add ${b.address}/24 dev cable'`);
    for (const machine of [b, c]) await machine.join(command);
    await c.untilSurvivesAnyLoss();
    // Only an announcement, and no expiry, can correct what this side knows of the address.
    await runShell("ip ntable change name arp_cache dev switch base_reachable 3600000");
    const moves: number[] = [];
    for (const isPoweredOff of [true, false]) {
      await answers();
      const [holder = a, ...others] = await holders();
      assert.deepEqual(others, []);
      assert.match((await holder.run(["status"])).stdout, /holds the virtual IP/);
      await (isPoweredOff ? holder.powerOff() : holder.setLink("down"));
      moves.push(await secondsOf(answers));
      await eventually("the lost machine has given it up", async () => !(await holders()).includes(holder));
      succeeded(await holder.powerOn());
      await c.untilSurvivesAnyLoss();
    }
    figure("the virtual IP answers again", moves);
    for (const verb of ["stop", "down"]) {
      const [holder = a] = await holders();
      if (verb === "down") await holder.untilSurvivesAnyLoss();
      await holder.ok(verb);
      assert.ok(!(await holders()).includes(holder));
      await answers();
      if (verb === "stop") await holder.ok("start");
    }
  });

  testWith(["busybox"], "images: a build tagged latest runs on every machine, and so does the next", async () => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const b = await network.add("b");
    const w = await network.add("w");
    await a.up("--workers", "1", ...lean);
    await b.join(await a.invite("--control-plane"));
    await w.join(await a.invite());
    using client = a.client();
    // A worker that was taken for lost comes back, and must be reachable like any other.
    await w.powerOff();
    await client.delete(nodes, "w");
    succeeded(await w.powerOn());
    await eventually(
      "a reaches the kubelet of w",
      () => a.ok("kubectl", "--", "get", "--raw", "/api/v1/nodes/w/proxy/healthz"),
    );
    for (const exitCode of [11, 12]) {
      const context = `${b.home}/context`;
      await runShell(`mkdir -p ${context}; cp "$(command -v busybox)" ${context}`);
      const dockerfile = `FROM scratch\nCOPY busybox /sh\nCMD ["/sh", "-c", "exit ${exitCode}"]\n`;
      await Deno.writeTextFile(`${context}/Dockerfile`, dockerfile);
      const env = { DENO_DIR: denoCache, ...homeVariables(b.home) };
      succeeded(await run(Deno.execPath(), [...cliFlags, "image", "build", "-t", "app", context], { env }));
      await Promise.all(["worker-1", "b", "w"].map(async (nodeName) => {
        const metadata = { name: `${nodeName}-${exitCode}`, namespace: "default" };
        const containers = [{ name: "app", image: "app" }];
        await client.create<Pod>(pods, { metadata, spec: { nodeName, restartPolicy: "Never", containers } });
        const ended = await eventually(`${metadata.name} has run`, async () => {
          const { status } = await client.get<Pod>(pods, metadata.name, metadata.namespace);
          return status?.containerStatuses?.[0]?.state?.terminated;
        });
        assert.equal(ended.exitCode, exitCode, nodeName);
      }));
    }
  });

  testWith(["nft", faketime || "libfaketime.so.1"], "refusals and killed joins change nothing", async (t) => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const b = await network.add("b");
    await a.up("--workers", "1", ...lean);
    const worker = await a.invite();
    const command = await a.invite("--control-plane");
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
    await t.step("a join is refused for a wrong token or key, a worker's token, or a clock that is off", async () => {
      await refused(command.with(3, "abcdef.0123456789abcdef"), /knows no token abcdef/);
      await refused(command.with(-1, "0".repeat(64)), /--certificate-key is not the one/);
      await refused([...worker, ...command.slice(-3)], /admits workers, and no control plane/);
      const clock = { LD_PRELOAD: faketime, FAKETIME: "-1h", FAKETIME_DONT_FAKE_MONOTONIC: "1" };
      await refused(command, /clock is 3\d\d\d s behind/, clock);
    });
    await t.step("a join from another version is refused", async () => {
      const target = { name: "sauropod-machines", namespace: "kube-system" };
      const { data = {} } = await client.get<ConfigMap>(configMaps, target.name, target.namespace);
      const write = (roster = "") => client.patch(configMaps, target, "merge", { data: { roster } });
      await write(data["roster"]?.replace(/"version":"[^"]+"/, '"version":"9.9.9"'));
      await refused(command, /control planes run 9\.9\.9/);
      await write(data["roster"]);
    });
    await t.step("a join is refused if a port is closed on either side", async () => {
      for (
        const [machine, sentence] of [[a, /Cannot connect to machine .* port 2391/], [
          b,
          /cannot connect to this one/,
        ]] as const
      ) {
        const rules = "add table ip wall; add chain ip wall in { type filter hook input priority 0; }; " +
          "add rule ip wall in iifname cable tcp dport 2391 drop";
        await runShell(`${machine.enter} nft '${rules}'`);
        await refused(command, sentence);
        await runShell(`${machine.enter} nft delete table ip wall`);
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
      await t.step(`a join killed when ${step} loses no write`, async () => {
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
    await t.step("deleting a token deletes its keys, and settings reach the other machine", async () => {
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
  });

  testWith([faketime || "libfaketime.so.1"], "renewal: running machines renew their certificates in turn", async () => {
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
  });

  Deno.test("release: a cluster of 9da5d0b with a joined worker is upgraded, and grows to three control planes", async () => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const b = await network.add("b");
    const c = await network.add("c");
    const w = await network.add("w");
    const released = await Deno.makeTempDir({ prefix: "sauropod-released-" });
    await using _files = { [Symbol.asyncDispose]: () => Deno.remove(released, { recursive: true }) };
    await runShell(`git -C ${root} archive 9da5d0b | tar -x -C ${released}`);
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
