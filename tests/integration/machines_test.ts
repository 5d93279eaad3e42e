import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { start, type TestServer } from "../../apiserver/testing.ts";
import { createRestClient, type RestClient, type Transport } from "../../client/mod.ts";
import { silentLog, testRandom } from "../../client/testing.ts";
import { requestCertificate } from "../../cluster/operations/machines/certificates.ts";
import { startMachineController } from "../../cluster/operations/machines/controller.ts";
import { announceLeaving, awaitPodCidr, makeNode, requireFreeName } from "../../cluster/operations/machines/node.ts";
import { joinTimeoutAnnotation, leavingAnnotation } from "../../cluster/model/joined.ts";
import { renewCertificatesByCsr } from "../../cluster/operations/machines/renewal.ts";
import { tokenSecret } from "../../cluster/operations/machines/token.ts";
import { clusterInfoPath, objectsForJoining } from "../../cluster/operations/machines/join_objects.ts";
import { createAuthority } from "../../cluster/host/authority/mod.ts";
import { startControllerManager } from "../../controllers/mod.ts";
import { nodes, secrets } from "../../api/resources.ts";
import { certificates, createDisk } from "../../platform/deno/mod.ts";
import { createMetrics } from "../../platform/metrics.ts";
import type { Timers } from "../../platform/mod.ts";
import { inProcess } from "./in_process.ts";
import { trackCrypto } from "./tracked_crypto.ts";

const shared = { clusterId: "id", controlPlanes: 1, timers: "fast", slice: 64, addOns: [] } as const;
const day = 86_400_000;

function clientOf(transport: Transport) {
  return createRestClient(transport, { encoding: "json", userAgent: "test" });
}

/** Returns the result of the work, and lets virtual time pass meanwhile. */
async function during<T>({ time }: TestServer, work: () => Promise<T>): Promise<T> {
  using tracked = trackCrypto();
  let isDone = false;
  const settled = work().finally(() => isDone = true);
  settled.catch(() => {});
  for (let turn = 0; turn < 2_000 && !isDone; turn++) {
    await time.advance(20);
    await tracked.idle();
  }
  assert.ok(isDone, "it ends");
  return await settled;
}

async function gone(client: RestClient, timers: Pick<Timers, "sleep">): Promise<void> {
  while (await client.get(nodes, "far").then(() => true, () => false)) await timers.sleep(100);
}

Deno.test("a join token gets a machine its certificates and a pod CIDR; later it renews them for the same keys", async () => {
  const anonymous = { enabled: true, paths: [clusterInfoPath], health: true } as const;
  await using server = await start({ certificates, config: { authentication: { anonymous } } });
  const { time } = server;
  const platform = { clock: time, timers: time, random: testRandom(1), log: silentLog, metrics: createMetrics() };
  const authority = await createAuthority("test-ca");
  const admin = clientOf(inProcess(server));
  const controllers = startControllerManager({
    identity: "cm",
    timers: {
      leaseDurationMs: 600 * day,
      renewDeadlineMs: 500 * day,
      retryPeriodMs: 400 * day,
      nodeMonitorPeriodMs: 600 * day,
      nodeMonitorGraceMs: 600 * day,
      podEvictionMs: 600 * day,
    },
    nodeLifecycle: false,
    clusterCaPem: authority.cert,
    signing: { certificates, authority },
  }, { client: admin, platform });
  const opened: string[] = [];
  const keeper = startMachineController({
    apiNames: ["kubernetes"],
    isLeader: () => true,
    identity: { podPrefix: "10.64", homeAddress: "192.168.1.1", joinedAs: null },
    routes: {
      open: ({ podCidr, machine }) => Promise.resolve(void opened.push(`${podCidr} by ${machine}`)).then(() => null),
      close: () => Promise.resolve(),
      admit: () => Promise.resolve(),
    },
    report: () => {},
  }, { ...platform, client: admin, certificates });
  const directory = await Deno.makeTempDir();
  try {
    for (const [info, object] of objectsForJoining("{}", shared)) await admin.create(info, object);
    for (const [path, code] of [[clusterInfoPath, 200], ["/readyz", 200], ["/api/v1/nodes", 401]] as const) {
      assert.equal((await server.get(path, { as: null })).code, code, `${path} for a stranger`);
    }
    const token = { id: "abcdef", secret: "0123456789abcdef" };
    await admin.create(secrets, tokenSecret(token, { endsAt: time.now() + day, description: "" }));
    const guest = clientOf((path, init) => {
      const authorization = "Bearer abcdef.0123456789abcdef";
      return inProcess(server, null)(path, { ...init, headers: { ...init.headers, authorization } });
    });
    const own = await during(server, () => requestCertificate(guest, { node: "far", purpose: "client" }, time));
    assert.match(new X509Certificate(own.cert).subject, /O=system:nodes\nCN=system:node:far/);

    const far = clientOf(inProcess(server, { commonName: "system:node:far", organizations: ["system:nodes"] }));
    await requireFreeName(guest, "far");
    await makeNode(far, { name: "far", address: "192.168.1.9" }, platform);
    assert.equal(await during(server, () => awaitPodCidr(far, "far", time)), "10.64.237.0/24");
    // Interrupted after that, it finds its own name when it comes again, from another address.
    await makeNode(far, { name: "far", address: "192.168.1.2" }, platform);
    await admin.create(nodes, { metadata: { name: "worker-1" } });
    await assert.rejects(requireFreeName(guest, "worker-1"), /has a node named "worker-1" already/);
    const requestAs = (node: string) =>
      during(server, () => requestCertificate(guest, { node, purpose: "client" }, time));
    await assert.rejects(requestAs("worker-1"), /denied .*the name worker-1 is in use/);
    await requestAs("far");
    const wanted = { node: "far", purpose: "server", addresses: ["10.64.237.1"] } as const;
    const serving = await during(server, () => requestCertificate(far, wanted, time));
    const names = new X509Certificate(serving.cert).subjectAltName;
    assert.equal(names, "DNS:far, IP Address:10.64.237.1");
    assert.ok(opened.includes("10.64.237.0/24 by 192.168.1.2"));

    for (const [file, pair] of [["far", own], ["far-serving", serving]] as const) {
      await Deno.writeTextFile(`${directory}/${file}.crt`, pair.cert);
      await Deno.writeTextFile(`${directory}/${file}.key`, pair.key);
    }
    const renewAfter = (days: number) => {
      const at = { directory, now: time.now() + days * day };
      return during(
        server,
        () =>
          renewCertificatesByCsr({ node: "far" }, at, { client: far, disk: createDisk(), clock: time, timers: time }),
      );
    };
    assert.equal((await renewAfter(200)).certificates.size, 0);
    assert.equal((await renewAfter(300)).certificates.size, 2);
    const renewed = new X509Certificate(await Deno.readTextFile(`${directory}/far-serving.crt`));
    assert.equal(renewed.subjectAltName, names);
    assert.ok(renewed.publicKey.equals(new X509Certificate(serving.cert).publicKey));
    assert.notEqual(renewed.serialNumber, new X509Certificate(serving.cert).serialNumber);

    const ready = [{ type: "Ready", status: "True" }];
    await admin.patch(nodes, { name: "far", subresource: "status" }, "merge", { status: { conditions: ready } });
    await assert.rejects(requireFreeName(guest, "far"), /has a node named "far" already/);
    await assert.rejects(requestAs("far"), /denied .*the name far is in use/);
    await during(server, () => requestCertificate(far, { node: "far", purpose: "client" }, time));
    // The machine that had the name before does not take its successor's Node along.
    await announceLeaving(far, { name: "far", address: "192.168.1.9" });
    assert.equal((await admin.get(nodes, "far")).metadata?.annotations?.[leavingAnnotation], undefined);
    await announceLeaving(far, { name: "far", address: "192.168.1.2" });
    await during(server, () => gone(admin, time));

    // A killed join is dropped after its timeout, unless its Node has become Ready.
    const began = time.now();
    for (const name of ["near", "far"]) {
      await makeNode(admin, { name, address: "192.168.1.2", timeoutMs: 3_000 }, platform);
    }
    await admin.patch(nodes, { name: "near", subresource: "status" }, "merge", { status: { conditions: ready } });
    await during(server, () => gone(admin, time));
    assert.ok(time.now() - began >= 3_000);
    assert.equal((await admin.get(nodes, "near")).metadata?.annotations?.[joinTimeoutAnnotation], undefined);
  } finally {
    await keeper.stop();
    await controllers.stop();
    await Deno.remove(directory, { recursive: true });
  }
});
