import assert from "node:assert/strict";
import type { Manifest } from "../../addons/common/mod.ts";
import { loggingObjects, logsPath, logStore } from "../../addons/logging/mod.ts";
import { metricsObjects, metricsServer } from "../../addons/metrics/mod.ts";
import { pods } from "../../api/resources.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { createAuthority } from "../../cluster/host/authority/mod.ts";
import { timersOf } from "../../cluster/model/timers.ts";
import { openHostRuntime, startKubelet } from "../../kubelet/mod.ts";
import { callHttps, http2, selfSigned } from "../../platform/deno/mod.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import type { KeyPair } from "../../platform/mod.ts";
import { findKubectl, run, succeeded } from "../e2e/harness.ts";
import { Background, ownModule } from "../long/background.ts";
import { lingering, scriptPod, writeKeyPair } from "../long/observing/pods.ts";
import { startUpstream, upstreamPrograms } from "../long/upstream.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

/** The add-ons beside Kubernetes's own API server, each with a kubeconfig of its own account. The node's kubelet is ours. */

testWith(upstreamPrograms(), "metrics and logging work against kube-apiserver", async () => {
  await using stack = new AsyncDisposableStack();
  const home = stack.adopt(
    await Deno.makeTempDir({ prefix: "sauropod-addons-" }),
    (path) => Deno.remove(path, { recursive: true }),
  );
  const authority = await createAuthority("behind");
  const ca = `${home}/ca.crt`;
  const caller = `${home}/caller`;
  await Deno.writeTextFile(ca, authority.cert);
  await writeKeyPair(caller, await authority.issue({ commonName: "kube-apiserver", usage: "client" }));
  const { client, kubeconfig } = stack.use(
    await startUpstream({
      apiServerFlags: [
        ...[`--requestheader-client-ca-file=${ca}`, "--requestheader-allowed-names=kube-apiserver"],
        ...["--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group"],
        ...[`--proxy-client-cert-file=${caller}/tls.crt`, `--proxy-client-key-file=${caller}/tls.key`],
        ...[`--kubelet-client-certificate=${caller}/tls.crt`, `--kubelet-client-key=${caller}/tls.key`],
        "--kubelet-preferred-address-types=InternalIP",
      ],
    }),
  );
  const program = await findKubectl();
  const kubectl = async (line: string) =>
    succeeded(await run(program, line.split(" "), { env: { HOME: home, KUBECONFIG: kubeconfig } })).trim();

  const [kubeletPort = 0, metricsPort = 0, storePort = 0] = freePorts(3);
  const kubelet = startKubelet({
    runtime: "process",
    nodeName: "worker-1",
    nodeAddress: "127.0.0.1",
    port: kubeletPort,
    podCidr: "127.254.0.0/24",
    dataDirectory: `${home}/kubelet`,
    denoPath: Deno.execPath(),
    owner: home,
    tls: {
      ...await authority.issue({ commonName: "worker-1", names: ["127.0.0.1"], usage: "server" }),
      ca: authority.cert,
    },
    timers: timersOf("upstream").node,
    evictionHard: "memory.available<1Mi",
  }, { ...cliPlatform(), client, openHostRuntime, probes: { callHttps, dialHttp2: http2.dial } });
  stack.defer(kubelet.stop);
  await kubelet.ready;
  await kubectl("create serviceaccount default");
  await client.create(pods, scriptPod("default", "web", `echo ERROR first; ${lingering}`));
  stack.defer(async () => void await kubectl("delete pod web --ignore-not-found"));

  async function beside(account: string, entry: string, args: string): Promise<Background> {
    const config = JSON.parse(await Deno.readTextFile(kubeconfig));
    config.users[0].user = { token: await kubectl(`create token -n kube-system ${account}`) };
    await Deno.writeTextFile(`${home}/${account}.json`, JSON.stringify(config));
    return stack.use(
      new Background(
        ownModule(`cluster/entry/${entry}.ts`, ...args.split(" "), `--kubeconfig=${home}/${account}.json`),
      ),
    );
  }

  /** All its objects, with Services that lead to this machine. No controller makes their pods. @return its flags */
  async function install(objects: (serving: KeyPair) => Manifest[], host: string, port: number): Promise<string> {
    const serving = await selfSigned(host, 1);
    for (const [info, given] of objects(serving)) {
      const object = JSON.parse(JSON.stringify(given));
      if (info.kind === "Service") object.spec = { type: "ExternalName", externalName: "localhost" };
      if (info.kind === "APIService") object.spec.service.port = port;
      await client.create(info, object);
    }
    return `--secure-port ${port} --cert-dir ${await writeKeyPair(`${home}/${host}`, serving)}`;
  }

  const metrics = await beside(
    "metrics-server",
    "metrics",
    `${await install(metricsObjects, metricsServer.host, metricsPort)} --kubelet-certificate-authority ${ca}`,
  );
  await beside(
    "log-store",
    "logging",
    `store ${await install(loggingObjects, logStore.host, storePort)} --data-dir ${home}/logs`,
  );
  const collector = await beside("log-collector", "logging", `collector --data-dir ${home}/positions`);

  await metrics.until(async () => /^web +\d+m +\d+Mi/m.test(await kubectl("top pods")));
  const search = `get --raw ${logsPath}/_search?q=pod:web`;
  await collector.until(async () => (await kubectl(search)).includes('"message":"ERROR first","level":"error"'));
  await kubectl("delete pod web");
  await kubectl("create role logs --verb get --resource pods/log");
  await kubectl("create rolebinding logs --role logs --user ann");
  await collector.until(async () => (await kubectl(`${search} --as ann`)).includes("goodbye"));
  await assert.rejects(kubectl(`${search} --as bob`), /Forbidden/);
});
