import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { makeNetwork, readySince, Writer } from "../machines/network.ts";

asRootInOwnNetwork(import.meta.url, () => {
  Deno.test("a cluster grows to three machines, loses no write when the first is powered off, and can then remove it", async () => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const b = await network.add("b");
    const c = await network.add("c");
    await a.up("--control-planes", "1", "--workers", "1", "--addons", "none", "--encrypt-secrets");
    const command = await a.invite("--control-plane");
    const wrongKey = await b.run([...command.slice(0, -1), "0".repeat(64), "--node-name", "b"]);
    assert.match(wrongKey.stderr, /--certificate-key is not the one/);
    assert.match(await b.join(command), /store-1 \(learner\).*votes once a third machine has joined/s);
    await c.join(command);
    await c.untilSurvivesAnyLoss();
    for (const refused of [["scale", "control-planes", "3"], ["member", "add"], ["member", "remove", "store-1"]]) {
      assert.match((await a.run(refused)).stderr, /come and go with its machines/, refused.join(" "));
    }
    assert.match((await a.run(["token", "create", "--control-plane", "--ttl", "25h"])).stderr, /at most 24h/);

    using client = b.client();
    const before = await readySince(client);
    await using writer = new Writer(client);
    await writer.untilMore();
    await a.powerOff();
    await writer.untilMore();
    assert.match((await c.run(["leave"])).stderr, /Cannot remove c: the store would have no quorum/);
    assert.match(await c.ok("machine", "remove", Deno.hostname().toLowerCase()), /does not survive the loss of b or c/);
    await writer.assertNoneLost(client);
    assert.deepEqual(await readySince(client), { b: before["b"], c: before["c"] });
    assert.match((await a.powerOn()).stderr, /no longer belongs to cluster "a"/);
  });
});
