import assert from "node:assert/strict";
import { until } from "../../platform/deno/test_wait.ts";
import { type Ran, run, succeeded } from "../e2e/harness.ts";
import { busyboxArchive } from "./busybox_image.ts";

/** A node's mounts, size and port mappings, and the host's name, for root and for an ordinary user. */

interface User {
  readonly home: string;
  readonly id: number;
  cluster(args: readonly string[]): Promise<Ran>;
  kubectl(args: readonly string[]): Promise<Ran>;
}

const kindFile = (host: string) => `
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking: { podSubnet: 10.244.0.0/16 }
nodes:
  - extraMounts:
      - { hostPath: ${host}/data, containerPath: /srv/data }
      - { hostPath: ${host}/fixed, containerPath: /srv/fixed, readOnly: true }
      - { hostPath: ${host}/one.txt, containerPath: /var/run/one.txt, readOnly: true }
    extraPortMappings: [{ containerPort: 30080 }]
    kubeadmConfigPatches: ["{ kind: KubeletConfiguration, maxPods: 20, seccompDefault: true }"]
`;

const objects = `
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec:
  nodeName: kind-control-plane
  terminationGracePeriodSeconds: 0
  volumes:
    - { name: node, hostPath: { path: / } }
    - { name: fixed, hostPath: { path: /srv/fixed } }
    - { name: claim, persistentVolumeClaim: { claimName: data } }
  containers:
    - name: c
      image: busybox:test
      command: [httpd, -f, -p, "80", -h, /claim]
      securityContext: { privileged: true }
      volumeMounts:
        - { name: node, mountPath: /node }
        - { name: node, mountPath: /sub, subPath: srv/fixed }
        - { name: fixed, mountPath: /fixed }
        - { name: claim, mountPath: /claim }
    - { name: plain, image: "busybox:test", command: [sleep, "1000"], resources: { requests: { cpu: 1m }, limits: { cpu: 8 } } }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: data }
spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], storageClassName: manual, hostPath: { path: /srv/data } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { resources: { requests: { storage: 1Gi } }, accessModes: [ReadWriteOnce], storageClassName: manual }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, type: NodePort, ports: [{ port: 80, nodePort: 30080 }] }
---
apiVersion: v1
kind: Service
metadata: { name: names, namespace: kube-system }
spec: { selector: { k8s-app: kube-dns }, type: NodePort, ports: [{ port: 53, protocol: UDP, nodePort: 30053 }] }
`;

const marker = "only in the host's directory";
const hostAddress = "10.244.238.1";

const get = (port: number) =>
  fetch(`http://127.0.0.1:${port}/`, { signal: AbortSignal.timeout(2_000) }).then((response) => response.text()).catch(
    () => null,
  );

async function resolvesByUdp(name: string): Promise<boolean> {
  const options = { nameServer: { ipAddr: "127.0.0.1", port: 5353 }, signal: AbortSignal.timeout(1_000) };
  return (await Deno.resolveDns(`${name}.`, "A", options).catch(() => []))[0] === hostAddress;
}

export async function checkNodeOptions(t: Deno.TestContext, user: User): Promise<void> {
  const host = `${user.home}/host`;
  for (const directory of ["data", "fixed"]) await Deno.mkdir(`${host}/${directory}`, { recursive: true });
  for (const file of ["data/index.html", "fixed/file", "one.txt"]) await Deno.writeTextFile(`${host}/${file}`, marker);
  await Deno.writeTextFile(`${user.home}/kind.yaml`, kindFile(host));
  await Deno.writeTextFile(`${user.home}/objects.yaml`, objects);
  succeeded(await run("chown", ["-R", `${user.id}:${user.id}`, host]));
  const hostFiles = async () => succeeded(await run("find", [host, "-printf", "%p %m %U %s %C@\n"]));
  const cluster = async (...args: string[]) => succeeded(await user.cluster([...args, "--name", "kind-kind"]));
  const kubectl = async (...args: string[]) => succeeded(await user.kubectl(args));
  const inWeb = (script: string) => user.kubectl(["exec", "web", "-c", "c", "--", "sh", "-c", script]);
  const eventually = (holds: () => Promise<boolean>) => until(holds, { timeoutMs: 90_000, intervalMs: 300 });

  succeeded(await user.cluster(["image", "load", await busyboxArchive(user.home)]));
  const said = succeeded(await user.cluster(["kind", "create", "cluster", "--config", `${user.home}/kind.yaml`]));
  const picked = Number(/127\.0\.0\.1:(\d+) leads to the node's port 30080/.exec(said)?.[1]);
  await kubectl("apply", "-f", `${user.home}/objects.yaml`);
  await kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=55s");

  await t.step(
    "pods see the mounts by hostPath, subPath and claim, and a privileged one cannot change those that are read-only",
    async () => {
      const readOnly = ["/fixed/file", "/sub/file", "/node/srv/fixed/file", "/node/run/one.txt"];
      for (const path of readOnly) {
        const { stdout, stderr } = await inWeb(`cat ${path}; echo changed >${path}`);
        assert.deepEqual([stdout, /Read-only file system/.test(stderr)], [marker, true], `${path}: ${stderr}`);
      }
      succeeded(await inWeb(`echo new >/node/srv/data/new && test -e /claim/new && test ! -e /node${host}`));
      assert.equal(await Deno.readTextFile(`${host}/data/new`), "new\n");
    },
  );
  const before = await hostFiles();

  await t.step("the kubelet's settings of the file take effect", async () => {
    assert.equal(await kubectl("get", "node", "kind-control-plane", "-o", "jsonpath={.status.capacity.pods}"), "20");
    assert.match(await kubectl("exec", "web", "-c", "plain", "--", "cat", "/proc/self/status"), /^Seccomp:\s+2$/m);
  });

  await t.step("pods reach the host's servers by name, but none that listens on the loopback alone", async () => {
    const serve = (hostname: string) => Deno.serve({ hostname, port: 0, onListen() {} }, () => new Response(hostname));
    await using open = serve("0.0.0.0");
    await using closed = serve("127.0.0.1");
    const wget = (name: string, port: number) => inWeb(`timeout 5 wget -qO- http://${name}:${port}/`);
    for (const name of ["host.sauropod.internal", "host.docker.internal", "host.k3d.internal"]) {
      await eventually(async () => (await wget(name, open.addr.port)).stdout === "0.0.0.0");
    }
    // The other two are the metrics of the store and of the balancer, which need no credentials.
    for (const port of [closed.addr.port, 2381, 10260]) {
      assert.match((await wget(hostAddress, port)).stderr, /refused|reset|error getting response/, `port ${port}`);
    }
    const policy = { podSelector: { matchLabels: { app: "web" } }, policyTypes: ["Egress"] };
    const manifest = {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "closed" },
      spec: policy,
    };
    await Deno.writeTextFile(`${user.home}/policy.json`, JSON.stringify(manifest));
    await kubectl("apply", "-f", `${user.home}/policy.json`);
    await eventually(async () =>
      (await inWeb(`timeout 2 wget -qO- http://${hostAddress}:${open.addr.port}/`)).code !== 0
    );
    await kubectl("delete", "networkpolicy", "closed");
  });

  await t.step("ports are added and removed while the cluster runs", async () => {
    await eventually(async () => await get(picked) === marker);
    await cluster("port", "add", "8081:30080", "8082:30080", "5353:30053/udp", "--node", "kind-control-plane");
    assert.deepEqual([await get(8081), await get(8082)], [marker, marker]);
    await eventually(() => resolvesByUdp("host.docker.internal"));
    await cluster("port", "remove", "8082");
    assert.equal(await get(8082), null);
    using _taken = Deno.listen({ hostname: "127.0.0.1", port: 8084 });
    assert.match((await user.cluster(["port", "add", "8083:30080", "8084:30080"])).stderr, /8084: it is in use/);
    if (user.id !== 0) {
      assert.match((await user.cluster(["port", "add", "443:443", "80:80"])).stderr, /ip_unprivileged_port_start=80 /);
    }
    const listed: { hostPort: number }[] = JSON.parse(await cluster("port", "list", "-o", "json"));
    assert.deepEqual(listed.map(({ hostPort }) => hostPort), [picked, 8081, 5353]);
  });

  await t.step("an added node has kind's name and its own size", async () => {
    const added = await cluster(
      "node",
      "add",
      "--cpus",
      "500m",
      "--memory",
      "256Mi",
      "--mount",
      `${host}/data:/data`,
      "--wait",
      "90s",
    );
    const capacity = "jsonpath={.status.capacity.cpu} {.status.capacity.memory} {.status.allocatable.memory}";
    assert.equal(await kubectl("get", "node", "kind-worker", "-o", capacity), "500m 256Mi 156Mi");
    // An ordinary user has no cgroups without systemd's delegation.
    if (user.id !== 0 && /memory is advertised to the scheduler, but not enforced/.test(added)) return;
    const container = {
      name: "hog",
      image: "busybox:test",
      command: ["dd", "if=/dev/zero", "of=/dev/null", "bs=400M", "count=1"],
      resources: { requests: { cpu: "1m" }, limits: { cpu: "8" } },
    };
    const overrides = JSON.stringify({ spec: { nodeName: "kind-worker", containers: [container] } });
    await kubectl("run", "hog", "--image=busybox:test", "--restart=Never", "--overrides", overrides);
    const reason = "jsonpath={.status.reason}{.status.containerStatuses[0].state.terminated.reason}";
    await eventually(async () => await kubectl("get", "pod", "hog", "-o", reason) !== "");
    assert.match(await kubectl("get", "pod", "hog", "-o", reason), /OOMKilled|Evicted/);
  });

  await t.step("mappings are kept over stop and start; a backup has no file of the host", async () => {
    await cluster("backup", "save", `${user.home}/backup.tar`);
    const saved = succeeded(await run("tar", ["-tf", `${user.home}/backup.tar`]));
    assert.match(saved, /root\/srv\/data/);
    assert.doesNotMatch(saved, /index\.html|fixed\/file/);
    await cluster("node", "remove", "kind-worker", "--force", "--wait", "90s");
    await cluster("backup", "restore", `${user.home}/backup.tar`, "--replace", "--wait", "90s");
    await cluster("stop");
    assert.match(await cluster("port", "list"), /127\.0\.0\.1:8081 +kind-control-plane +30080 +stopped/);
    await cluster("start", "--wait", "90s");
    await eventually(async () => await get(8081) === marker && await resolvesByUdp("host.sauropod.internal"));
  });

  await t.step("removing a node, restoring and deleting the cluster leave the host's files as they are", async () => {
    succeeded(await user.cluster(["kind", "delete", "cluster"]));
    assert.equal(await hostFiles(), before);
    assert.doesNotMatch(succeeded(await run("ip", ["route", "show", "table", "all"])), /10\.244\./);
  });
}
