import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { run, TestHome } from "../e2e/harness.ts";

const objects = (path: string) => `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      volumes:
        - { name: data, hostPath: { path: ${path}, type: DirectoryOrCreate } }
        - { name: name, hostPath: { path: /etc/hostname, type: File } }
      containers:
        - name: c
          image: sauropod.dev/host:1
          env: [{ name: IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }]
          command: [sh, -c, "cat /name >>/data/index.html; busybox httpd -p $IP:19101 -h /data && exec busybox httpd -f -p 19100 -h /data"]
          volumeMounts: [{ name: data, mountPath: /data }, { name: name, mountPath: /name }]
          readinessProbe: { httpGet: { path: /, port: 19100 }, periodSeconds: 1 }
        - name: udp
          image: sauropod.dev/host:1
          command: [perl, -MIO::Socket::INET, -e, '$s = IO::Socket::INET->new(LocalPort => 19102, Proto => "udp"); $s->send($text) while $s->recv($text, 99)']
---
apiVersion: v1
kind: Service
metadata: { name: agent }
spec: { selector: { app: agent }, type: NodePort, ports: [{ port: 80, targetPort: 19100, nodePort: 30080 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: plain, labels: { app: plain } }
spec:
  nodeName: worker-1
  terminationGracePeriodSeconds: 0
  containers:
    - name: c
      image: sauropod.dev/host:1
      command: [sh, -c, "echo plain >/tmp/index.html; exec busybox httpd -f -p 80 -h /tmp"]
      ports: [{ containerPort: 80, hostPort: 18080 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: closed }
spec: { podSelector: { matchLabels: { app: other } }, policyTypes: [Ingress, Egress] }
`;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["busybox"], "up --isolate-nodes gives each worker its own ports and files", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    const flags = "--control-planes 1 --workers 2 --all-in-one --addons none --timers upstream --wait 240s";
    const up = await test.cluster(["up", "--isolate-nodes", ...flags.split(" ")], { timeoutMs: 250_000 });
    assert.equal(up.code, 0, up.stderr);
    const path = `${test.home}/not-on-the-host`;
    await test.apply(objects(path));
    await test.ok("rollout", "status", "daemonset/agent", "--timeout=55s");
    await test.ok("wait", "--for=condition=Ready", "pod/plain", "--timeout=55s");
    const field = (what: string, path: string) => test.ok("get", ...what.split(" "), "-o", `jsonpath={${path}}`);
    const addressOf = (node: string) => field(`node ${node}`, '.status.addresses[?(@.type=="InternalIP")].address');
    const first = await addressOf("worker-1");
    const second = await addressOf("worker-2");
    const agent = await field("pods -l app=agent --field-selector spec.nodeName=worker-1", ".items[0].metadata.name");
    const service = await field("service agent", ".spec.clusterIP");
    const plain = await field("pod plain", ".status.podIP");

    const wget = (url: string) => ["busybox", "timeout", "5", "busybox", "wget", "-qO-", url];
    const clients = {
      "the host": (url: string) => run("busybox", wget(url).slice(1)),
      "a pod": (url: string) => test.kubectl(["exec", "plain", "--", ...wget(url)]),
      "a hostNetwork pod": (url: string) => test.kubectl(["exec", agent, "--", ...wget(url)]),
    };
    const common: readonly (readonly [string, RegExp])[] = [
      [`${first}:19100`, /^worker-1\n$/],
      [`${second}:19100`, /^worker-2\n$/],
      [`${second}:19101`, /^worker-2\n$/],
      [service, /^worker-\d\n$/],
      [`${first}:30080`, /^worker-\d\n$/],
      [`${first}:10249/healthz`, /./],
      [plain, /^plain\n$/],
    ];
    for (const [name, ask] of Object.entries(clients)) {
      await t.step(`${name} reaches hostNetwork pods by their nodes, and what the proxy serves there`, async () => {
        const hostPort = name === "a hostNetwork pod" ? [] : [[`${first}:18080`, /^plain\n$/] as const];
        for (const [address, answer] of [...common, ...hostPort]) {
          await test.until(`${address} answers`, async () => answer.test((await ask(`http://${address}`)).stdout));
        }
      });
    }

    await t.step(
      "a UDP server of a hostNetwork pod that is bound to all addresses responds from the node's",
      async () => {
        const responses: string[] = [];
        const socket = await createDenoPlatform({ component: "test" }).network.datagrams
          .bind({ host: first, port: 0 }, (_, from) => responses.push(`${from.host}:${from.port}`));
        try {
          await test.until("a response arrives", async () => {
            socket.send(Uint8Array.of(1), { host: second, port: 19102 });
            return responses.length > 0;
          });
          assert.equal(responses[0], `${second}:19102`);
        } finally {
          await socket.close();
        }
      },
    );

    await t.step("isolated nodes put nothing on the host, and down leaves nothing", async () => {
      await assert.rejects(Deno.stat(path), Deno.errors.NotFound);
      assert.notEqual((await clients["the host"]("http://127.0.0.1:19100")).code, 0);
      assert.equal((await test.cluster(["down"])).code, 0);
      assert.doesNotMatch((await run("ip", ["-brief", "link"])).stdout, /sp-/);
      assert.doesNotMatch((await run("nft", ["list", "tables"])).stdout, /sauropod/);
    });
  });
});
