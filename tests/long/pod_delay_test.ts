import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { processesUnder, root, TestHome } from "../e2e/harness.ts";

const program = ["/sauropod/deno", "run", "-A", "--no-check", "--no-config", "/p/round_trips.ts"];

function pod(name: string, nodeName: string): string {
  const container = {
    name,
    image: "sauropod.dev/host:1",
    command: program,
    volumeMounts: [{ name: "p", mountPath: "/p" }],
  };
  const spec = {
    nodeName,
    volumes: [{ name: "p", hostPath: { path: `${root}tests/long/programs` } }],
    containers: [{ ...container, startupProbe: { tcpSocket: { port: 7000 }, periodSeconds: 1, failureThreshold: 60 } }],
  };
  return JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name, labels: { app: name } }, spec });
}

function service(name: string, sessionAffinity: string): string {
  const ports = ["TCP", "UDP"].map((protocol) => ({ name: protocol.toLowerCase(), protocol, port: 7000 }));
  const spec = { selector: { app: "far" }, sessionAffinity, ports };
  return JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name }, spec });
}

async function relayPids(test: TestHome): Promise<number[]> {
  const relays = (await processesUnder(test.home)).filter((line) => line.includes("delay_relay"));
  return relays.map((line) => parseInt(line));
}

asRootInOwnNetwork(import.meta.url, () => {
  Deno.test("delay reaches the packets of pods, directly and through Services", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    await test.clusterOk("up", "--control-planes", "1", "--workers", "2", "--addons", "none");
    // The kernel translates the first Service, and a proxy relays the second.
    const services = [service("translated", "None"), service("relayed", "ClientIP")];
    await test.apply([...services, pod("near", "worker-1")].join("\n"));
    await test.clusterOk("chaos", "delay", "worker-1", "worker-2", "--by", "100ms");
    await test.apply(pod("far", "worker-2"));
    await test.ok("wait", "--for=condition=Ready", "pod", "--all", "--timeout=80s");
    const clusterIps = await test.ok(
      "get",
      "svc",
      "translated",
      "relayed",
      "-o",
      "jsonpath={.items[*].spec.clusterIP}",
    );
    const hosts = [...await test.podFields("app=far", ".status.podIP"), ...clusterIps.split(" ")];
    const measure = () => test.kubectl(["exec", "near", "--", ...program, ...hosts]);
    await test.until("both Services lead to the pod", async () => (await measure()).code === 0);

    /** The upper bound only tells one delay from two. */
    async function assertRoundTrips(expectedMs: number): Promise<void> {
      const { stdout, stderr } = await measure();
      const times: number[] = JSON.parse(stdout || "[]");
      assert.equal(times.length, 6, stderr);
      assert.ok(times.every((ms) => ms >= expectedMs - 1 && ms < expectedMs + 100), `${expectedMs} ms: ${stdout}`);
    }

    await t.step("a pod that started inside the fault is delayed once in each direction", () => assertRoundTrips(200));
    await t.step("overlapping delays add up", async () => {
      await test.clusterOk("chaos", "delay", "pod/near", "--by", "50ms");
      await assertRoundTrips(300);
    });
    await t.step("a relay that dies is replaced, and status says so", async () => {
      const [pid = NaN] = await relayPids(test);
      Deno.kill(pid, "SIGKILL");
      await test.until("status tells", async () =>
        /relay .* was replaced/.test((await test.cluster(["status"])).stdout));
      await assertRoundTrips(300);
    });
    await t.step("heal leaves no process and no delay", async () => {
      await test.clusterOk("chaos", "heal");
      assert.deepEqual(await relayPids(test), []);
      await assertRoundTrips(0);
    });
  });
});
