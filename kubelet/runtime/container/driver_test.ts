import assert from "node:assert/strict";
import { CniError, type CniNetwork } from "../../../containers/mod.ts";
import { makeBusyboxRoot } from "../../../containers/launch/testing.ts";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { containerConfig, registerRuntimeContractTests, sandboxConfig } from "../contract.ts";
import { make, under } from "./testing.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";

inOwnNetwork(import.meta.url, () => {
  registerRuntimeContractTests("container", async () => {
    const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
    await makeBusyboxRoot(`${directory}/busybox`);
    return { ...await make(directory), ...under };
  }, ["busybox"]);

  testWith(
    ["busybox"],
    "a container's log is linked in the node's /var/log until it is removed, and writes to /etc count as its storage",
    async () => {
      const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
      await makeBusyboxRoot(`${directory}/busybox`);
      const { runtime, cleanUp } = await make(directory);
      const logs = `${directory}/node/var-log`;
      const list = (name: string) => [...Deno.readDirSync(`${logs}/${name}`)].map((entry) => entry.name);
      try {
        await runtime.start();
        const ended = Promise.withResolvers<string>();
        runtime.onChange = ended.resolve;
        const sandbox = await runtime.runPodSandbox(sandboxConfig({ name: "p".repeat(253) }));
        const command = ["sh", "-c", "echo said; head -c 1000000 /dev/zero >/etc/hostname"];
        const id = await runtime.createContainer(sandbox.id, containerConfig(under, { command }));
        await runtime.startContainer(id);
        await ended.promise;
        const [link = ""] = list("containers");
        assert.match(link, new RegExp(`^p+_${sandbox.namespace}_main-${id}\\.log$`));
        assert.match(await Deno.readTextFile(`${logs}/containers/${link}`), / stdout F said\n$/);
        assert.match(
          await Deno.realPath(`${logs}/containers/${link}`),
          new RegExp(`/pods/.*_${sandbox.podUid}/main/0.log$`),
        );
        const [storage] = await runtime.containerStorage(sandbox.podUid);
        assert.ok((storage?.writableBytes ?? 0) >= 1_000_000);
        await runtime.removePodSandbox(sandbox.id);
        assert.deepEqual([list("containers"), list("pods")], [[], []]);
      } finally {
        await runtime.stop();
        await cleanUp();
      }
    },
  );

  testWith(
    ["busybox"],
    "a volume whose mount path goes through a dangling symlink in the image is mounted at the link's target",
    async () => {
      const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
      await makeBusyboxRoot(`${directory}/busybox`);
      await Deno.symlink("/run/missing", `${directory}/busybox/link`);
      await Deno.mkdir(`${directory}/volume`);
      const { runtime, cleanUp } = await make(directory);
      try {
        await runtime.start();
        const ended = Promise.withResolvers<string>();
        runtime.onChange = ended.resolve;
        const sandbox = await runtime.runPodSandbox(sandboxConfig());
        const mounts = [{ hostPath: `${directory}/volume`, containerPath: "/link/data", readOnly: false }];
        const command = ["touch", "/link/data/made"];
        await runtime.startContainer(
          await runtime.createContainer(sandbox.id, containerConfig(under, { command, mounts })),
        );
        await ended.promise;
        assert.ok(Deno.statSync(`${directory}/volume/made`).isFile);
        await runtime.removePodSandbox(sandbox.id);
      } finally {
        await runtime.stop();
        await cleanUp();
      }
    },
  );

  Deno.test("a pod gets its IP from the CNI plug-ins, and its sandbox becomes not ready when CNI CHECK fails", async () => {
    const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
    const connected = new Set<string>();
    let fault: string | null = null;
    const plugins: CniNetwork = {
      connect(sandbox) {
        if (sandbox.args.K8S_POD_NAME === "refused") return Promise.reject(new CniError("no address is free"));
        connected.add(sandbox.directory);
        return Promise.resolve("192.0.2.7");
      },
      findFault: () => Promise.resolve(fault),
      disconnect: (sandbox) => Promise.resolve(void connected.delete(sandbox)),
    };
    const { runtime, cleanUp } = await make(directory, { plugins });
    try {
      await runtime.start();
      const { id, ip } = await runtime.runPodSandbox(sandboxConfig());
      assert.equal(ip, "192.0.2.7");
      await assert.rejects(
        runtime.runPodSandbox(sandboxConfig({ podUid: "2", name: "refused" })),
        /no address is free/,
      );
      await runtime.stop();
      for (const [found, state] of [[null, "ready"], ["CHECK: eth0 not found", "notReady"]] as const) {
        fault = found;
        const { runtime: next } = await make(directory, { plugins });
        await next.start();
        const sandboxes = await next.listPodSandboxes();
        assert.deepEqual(sandboxes.map((each) => [each.id, each.ip, each.state]), [[id, "192.0.2.7", state]]);
        if (state === "notReady") await next.removePodSandbox(id);
        await next.stop();
      }
      assert.deepEqual([...connected], []);
    } finally {
      await cleanUp();
    }
  });
});
