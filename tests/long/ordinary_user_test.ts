import assert from "node:assert/strict";
import { push } from "../../containers/images/test_registry.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { selfSigned } from "../../platform/deno/mod.ts";
import { programPath, skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { noRanges, ordinaryUser } from "./ordinary_user.ts";

/** `cluster up --runtime container` by somebody who is not root, on a machine that has nothing installed for it. */

const id = "54321";
const page = "served without root\n";
/** In the test's own network, as if it were somebody's on the internet. */
const elsewhere = "198.51.100.1";
const hasRanges = noRanges === null;

/** A cluster as kind's users write it. */
async function writeKindFile(home: string): Promise<string> {
  const node = { role: "control-plane", extraPortMappings: [{ containerPort: 30080, hostPort: 8080 }] };
  const file = `${home}/kind.yaml`;
  await Deno.writeTextFile(
    file,
    JSON.stringify({ apiVersion: "kind.x-k8s.io/v1alpha4", kind: "Cluster", nodes: [node] }),
  );
  return file;
}

async function layer(home: string): Promise<Uint8Array> {
  const files = `${home}/image`;
  await makeBusyboxRoot(files);
  await Deno.mkdir(`${files}/www`);
  await Deno.writeTextFile(`${files}/www/index.html`, page);
  await Deno.chmod(`${files}/www`, 0o555); // who owns it may not add to it, and removes it in the end
  await Deno.writeTextFile(`${files}/etc/passwd`, "redis:x:999:998::/:/bin/sh\n", { append: true });
  await Deno.writeTextFile(`${files}/data`, "", { mode: 0o600 });
  await Deno.chown(`${files}/data`, 999, 998);
  return (await new Deno.Command(programPath("busybox"), { args: ["tar", "-c", "-C", files, "."] }).output()).stdout;
}

/** Lists the processes of the user, and of its subordinate IDs. */
async function processesOfUser(): Promise<string[]> {
  const { stdout } = await run("ps", ["-eo", "uid=,stat=,args="]);
  return stdout.split("\n").filter((line) => new RegExp(`^\\s*(${id}|7000\\d{5}) [^Z]`).test(line));
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox", "ps"],
    "rootless containers are isolated, reachable through the API, and cleaned up",
    async (t) => {
      const user = await ordinaryUser(Number(id), 700_000_000);
      const { home, kubectl, run: as } = user;
      // Installed, and stopped by a security policy.
      for (const program of ["pasta", "slirp4netns"]) {
        await Deno.writeTextFile(`${home}/bin/${program}`, "#!/bin/sh\nexit 1\n", { mode: 0o755 });
      }
      const cluster = (...args: string[]) => user.cluster(args).then(succeeded);
      const ok = (...args: string[]) => as(kubectl, args).then(succeeded);
      assert.equal((await run("ip", ["address", "add", `${elsewhere}/32`, "dev", "lo"])).code, 0);
      // As a company's VPN does.
      assert.equal((await run("ip", ["route", "add", "10.0.0.0/8", "dev", "lo"])).code, 0);
      try {
        const up = ["up", "--runtime", "container", "-f", await writeKindFile(home), "--registry", "5000"];
        const said = await cluster(...up, "--service-cidr", "10.96.0.0/16", "--wait", "90s");
        assert.match(said, /by TCP alone. pasta and slirp4netns set up no route/);
        assert.equal(/More users: /.test(said), !hasRanges, said);

        await t.step("images are pushed from the machine, pulled, and run", async () => {
          const registry = () => fetch("http://127.0.0.1:5000/v2/").then((answer) => answer.text(), () => null);
          await until(async () => await registry() !== null);
          const send = async (request: Request) => {
            const url = request.url.replace("http://registry", "http://127.0.0.1:5000");
            const answer = await fetch(url, { method: request.method, body: await request.bytes() });
            return new Response(await answer.bytes(), { status: answer.status });
          };
          await push(send, {
            name: "web:1",
            layers: [await layer(home)],
            config: { Env: ["PATH=/bin"], Cmd: ["httpd", "-f", "-p", "80", "-h", "/www"] },
          });
          await ok("run", "web", "--image=localhost:5000/web:1", "--port=80", "--expose");
          await ok("wait", "--for=condition=Ready", "pod/web", "--timeout=60s");
        });

        await t.step("a pod reaches a Service; kubectl reaches the pod", async () => {
          const service = (await ok("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}")).trim();
          await until(async () =>
            (await as(kubectl, ["exec", "web", "--", "wget", "-qO-", `http://${service}/`])).stdout === page
          );
          assert.equal(await ok("get", "--raw", "/api/v1/namespaces/default/pods/web:80/proxy/"), page);
        });

        await t.step("the command dns asks the cluster's DNS, whose address the host cannot reach", async () => {
          await ok("-n", "kube-system", "rollout", "status", "deployment/coredns");
          const service = (await ok("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}")).trim();
          await until(async () => (await cluster("dns", "web").catch(String)).includes(service));
        });

        await t.step("a pod reaches the API's endpoint, and the store's metrics at its mirror pod", async () => {
          const api = await ok("get", "endpointslice/kubernetes", "-o", "jsonpath={.endpoints[0].addresses[0]}");
          await ok("exec", "web", "--", "sh", "-c", `nc ${api} 6443 </dev/null`);
          const pod = ["-n", "kube-system", "pod", "-l", "component=etcd"];
          await ok("wait", "--for=condition=Ready", ...pod);
          const store = await ok("get", ...pod, "-o", "jsonpath={.items[0].status.podIP}");
          assert.match(await ok("exec", "web", "--", "wget", "-qO-", `http://${store}:2381/metrics`), /has_leader 1/);
        });

        await t.step("a host port maps to a Service's NodePort, as the kind config specifies", async () => {
          const spec = { type: "NodePort", ports: [{ port: 80, nodePort: 30080 }] };
          await ok("patch", "service", "web", "-p", JSON.stringify({ spec }));
          await until(async () =>
            await fetch("http://127.0.0.1:8080/").then((answer) => answer.text(), () => null) === page
          );
        });

        await t.step(
          "pods resolve Services by name through the cluster's DNS container",
          async () => {
            await until(async () =>
              (await as(kubectl, ["exec", "web", "--", "wget", "-qO-", "http://web/"])).stdout === page
            );
          },
        );

        const withRanges = (name: string, fn: () => Promise<void>) => t.step({ ...skipIf(noRanges, name), fn });
        await withRanges(
          "images keep their owners, and step down from root",
          async () => {
            const inPod = (script: string) => ok("exec", "web", "--", "sh", "-c", script);
            assert.equal(
              await inPod("stat -c %u:%g /data; touch /x; chown 5:6 /x; stat -c %u:%g /x"),
              "999:998\n5:6\n",
            );
            assert.equal(await inPod("su redis -c 'id -u; cat /data; echo own >/data; cat /data'"), "999\nown\n");
            const image = "localhost:5000/web:1";
            // The second has stepped down for good, and must end with the cluster all the same.
            const redis = { image, command: ["sleep", "1000"], securityContext: { runAsUser: 999 } };
            const spec = { hostUsers: false, containers: [{ name: "a", image }, { name: "b", ...redis }] };
            const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "apart" }, spec };
            await Deno.writeTextFile(`${home}/pod.json`, JSON.stringify(pod));
            await ok("create", "-f", `${home}/pod.json`);
            await ok("wait", "--for=condition=Ready", "pod/apart", "--timeout=60s");
            assert.equal(
              await ok("exec", "apart", "-c", "a", "--", "sh", "-c", "su redis -c 'id -u; cat /data' && id -u"),
              "999\n0\n",
            );
          },
        );

        await withRanges("images are built", async () => {
          await Deno.mkdir(`${home}/app`);
          const run = `RUN chown 999 /www/index.html && su redis -c "id -u >/www/index.html"`;
          await Deno.writeTextFile(`${home}/app/Dockerfile`, `FROM localhost:5000/web:1\n${run}\n`);
          await cluster("image", "build", `${home}/app`, "-t", "app:1");
          await ok("run", "app", "--image=app:1");
          await ok("wait", "--for=condition=Ready", "pod/app", "--timeout=60s");
          assert.equal(await ok("exec", "app", "--", "cat", "/www/index.html"), "999\n");
        });

        await withRanges("SIGTERM to the command's own process ends its build", async () => {
          await Deno.writeTextFile(`${home}/app/Dockerfile`, "FROM localhost:5000/web:1\nRUN echo be''gun; sleep 60\n");
          const script = `"$@" >build.log 2>&1 & until grep -q begun build.log || ! kill -0 $!; do sleep 0.1; done
            kill $! && wait $!`;
          const { code } = await as("sh", ["-c", script, "sh", ...user.cli, "image", "build", "app", "-t", "app:2"]);
          assert.equal(code, 130, await Deno.readTextFile(`${home}/build.log`));
        });

        await withRanges("SIGKILL to the command's own process ends its build too, and nothing is tagged", async () => {
          await Deno.writeTextFile(`${home}/app/Dockerfile`, "FROM localhost:5000/web:1\nRUN echo be''gun; sleep 5\n");
          // The pipe ends only when the child that builds has closed it too.
          const script = `{ "$@" & echo $! >build.pid; wait; } 2>&1 |
            while read -r line; do case $line in *begun*) kill -9 "$(cat build.pid)" && echo killed;; esac; done`;
          const { stdout } = await as("sh", ["-c", script, "sh", ...user.cli, "image", "build", "app", "-t", "gone:1"]);
          assert.match(stdout, /killed/);
          assert.doesNotMatch((await user.cluster(["image", "ls"])).stdout, /gone/);
        });

        await t.step(
          "an upgrade leaves containers running; a worker comes and goes in the same namespaces",
          async () => {
            const container = () =>
              ok("get", "pod", "web", "-o", "jsonpath={.status.containerStatuses[0].containerID}");
            const before = await container();
            await cluster("upgrade", "--all");
            await cluster("node", "add");
            const there = JSON.stringify({ spec: { nodeName: "worker-2", terminationGracePeriodSeconds: 1 } });
            await ok("run", "guest", "--image=localhost:5000/web:1", `--overrides=${there}`);
            await until(async () =>
              (await as(kubectl, ["exec", "guest", "--", "wget", "-qO-", "http://web/"])).stdout === page
            );
            await cluster("node", "remove", "worker-2", "--force");
            assert.equal(await container(), before);
          },
        );

        await t.step("a pod reaches other networks by TCP, also after the gate process is killed", async () => {
          const server = Deno.serve(
            { hostname: elsewhere, port: 8080, onListen() {} },
            () => new Response("elsewhere"),
          );
          const ask = () => as(kubectl, ["exec", "web", "--", "wget", "-qO-", `http://${elsewhere}:8080/`]);
          try {
            assert.equal((await ask()).stdout, "elsewhere");
            const gate: unknown = JSON.parse(await Deno.readTextFile(`${home}/.sauropod/default/run/gate.pid`));
            Deno.kill((gate as { pid: number }).pid, "SIGKILL");
            await until(async () => (await ask()).stdout === "elsewhere");
          } finally {
            await server.shutdown();
          }
        });

        await t.step("the apiserver calls a webhook on the host's loopback, which pods do not reach", async () => {
          const tls = await selfSigned("localhost", 1);
          await using _ = Deno.serve({ hostname: "127.0.0.1", port: 9443, ...tls, onListen() {} }, async (request) => {
            const { request: { uid }, ...review } = await request.json();
            return Response.json({
              ...review,
              response: { uid, allowed: false, status: { message: "said the host" } },
            });
          });
          const webhook = {
            name: "host.example.com",
            clientConfig: { url: "https://localhost:9443/", caBundle: btoa(tls.cert) },
            rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["secrets"] }],
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
          };
          const kind = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
          const file = `${home}/webhook.json`;
          await Deno.writeTextFile(file, JSON.stringify({ ...kind, metadata: { name: "host" }, webhooks: [webhook] }));
          await ok("create", "-f", file);
          const create = ["create", "secret", "generic", "one", "--dry-run=server"];
          await until(async () => (await as(kubectl, create)).stderr.includes("said the host"));
          await ok("delete", "-f", file);
          const node = await ok("get", "pod", "web", "-o", "jsonpath={.status.hostIP}");
          assert.match(node, /^172\.30\./, "a range beside the VPN's");
          assert.match((await as(kubectl, ["exec", "web", "--", "nc", node, "9443", "-e", "true"])).stderr, /refused/);
        });

        await t.step(
          "a NetworkPolicy blocks a pod's egress to Services and to other networks separately",
          async () => {
            await using _ = Deno.serve(
              { hostname: elsewhere, port: 8081, onListen() {} },
              () => new Response("elsewhere"),
            );
            const dns = await ok("get", "service", "kube-dns", "-n", "kube-system", "-o", "jsonpath={.spec.clusterIP}");
            const inside = `${dns}:9153`;
            const outside = `${elsewhere}:8081`;
            const script =
              `for to in ${inside} ${outside}; do timeout 1 wget -qO/dev/null http://$to/metrics && printf $to & done; wait`;
            const cases = [[{ namespaceSelector: {} }, inside], [{ ipBlock: { cidr: `${elsewhere}/32` } }, outside]];
            for (const [peer, answer] of cases) {
              const spec = { podSelector: {}, policyTypes: ["Egress"], egress: [{ to: [peer] }] };
              const policy = {
                apiVersion: "networking.k8s.io/v1",
                kind: "NetworkPolicy",
                metadata: { name: "out" },
                spec,
              };
              await Deno.writeTextFile(`${home}/policy.json`, JSON.stringify(policy));
              await ok("apply", "-f", `${home}/policy.json`);
              await until(async () => (await as(kubectl, ["exec", "web", "--", "sh", "-c", script])).stdout === answer);
            }
          },
        );

        await withRanges("a backup gives the files of other users back to them", async () => {
          const volume = `${home}/.sauropod/default/volumes/mine`;
          await Deno.mkdir(volume, { recursive: true });
          await Deno.writeTextFile(`${volume}/file`, "own", { mode: 0o600 });
          await Deno.chown(`${volume}/..`, Number(id), Number(id));
          for (const path of [volume, `${volume}/file`]) await Deno.chown(path, 700_000_998, 700_000_998);
          await cluster("backup", "save", `${home}/backup`);
          await Deno.writeTextFile(`${volume}/file`, "later");
          await cluster("backup", "restore", `${home}/backup`);
          assert.equal(await Deno.readTextFile(`${volume}/file`), "own");
          assert.equal((await Deno.stat(`${volume}/file`)).uid, 700_000_998);
          await assert.rejects(Deno.stat(`${home}/.sauropod/default/restore`), Deno.errors.NotFound);
        });

        await t.step(
          "status reports that the gate and its restart loop are gone, and start brings them back",
          async () => {
            for (const file of ["gate-keeper.pid", "gate.pid"]) {
              const { pid }: { pid: number } = JSON.parse(
                await Deno.readTextFile(`${home}/.sauropod/default/run/${file}`),
              );
              Deno.kill(pid, "SIGKILL");
            }
            await until(async () => /forwards the API's port/.test((await user.cluster(["status"])).stdout));
            await cluster("start");
            await ok("get", "nodes");
          },
        );

        await t.step(
          "start records the gate's restart loop first, and begins a network stack that is missing",
          async () => {
            const path = (file: string) => `${home}/.sauropod/default/run/${file}.pid`;
            const writtenAt = async (file: string) => Number((await Deno.stat(path(file))).mtime);
            assert.ok(await writtenAt("gate-keeper") < await writtenAt("gate"), "an interruption would lose the loop");
            await Deno.remove(path("way-out"));
            await cluster("start");
            await Deno.stat(path("way-out"));
          },
        );

        await t.step("the rootless cluster works again after stop and start", async () => {
          await cluster("stop");
          assert.deepEqual(await processesOfUser(), []);
          await cluster("start");
          await until(async () => (await as(kubectl, ["exec", "web", "--", "cat", "/www/index.html"])).stdout === page);
        });
      } finally {
        await cluster("down");
        assert.deepEqual(await processesOfUser(), []);
        await Deno.remove(home, { recursive: true });
      }
    },
  );
});
