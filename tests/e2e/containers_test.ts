import assert from "node:assert/strict";
import { dockerArchive } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { run, TestHome } from "./harness.ts";
import { isolationSteps } from "./isolation_steps.ts";
import { programPath, testWith } from "../../platform/deno/test_tools.ts";

/**
 * These tests do the first things that people do with images, using real kubectl, real programs, and pods that reach
 * each other.
 */

const image = "shop/busybox:1";
const page = "made of one small program";

async function makeImage(directory: string): Promise<string> {
  const root = `${directory}/root`;
  await makeBusyboxRoot(root);
  await Deno.mkdir(`${root}/www`);
  await Deno.writeTextFile(`${root}/www/index.html`, page);
  await Deno.writeTextFile(`${root}/etc/passwd`, "root:x:0:0::/root:/bin/sh\nweb:x:101:102::/www:/bin/sh\n");
  const { stdout } = await new Deno.Command(programPath("busybox"), { args: ["tar", "-c", "-C", root, "."] }).output();
  const config = { Env: ["PATH=/bin"], Cmd: ["httpd", "-f", "-p", "80", "-h", "/www"] };
  await Deno.writeFile(`${directory}/image.tar`, dockerArchive({ name: image, layers: [stdout], config }));
  return `${directory}/image.tar`;
}

const pods = `
apiVersion: v1
kind: Pod
metadata: { name: hungry }
spec:
  restartPolicy: Never
  containers:
    - { name: c, image: "${image}", command: [tail, /dev/zero], resources: { limits: { memory: 16Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: modest }
spec:
  restartPolicy: Never
  securityContext: { runAsUser: 1000, runAsGroup: 2000, fsGroup: 3000, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: c
      image: "${image}"
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      command: [sh, -c, "id -u; id -G; touch /x 2>/dev/null || echo closed; touch /data/y && echo open; grep -E 'CapEff|NoNew|Seccomp:' /proc/self/status"]
      volumeMounts: [{ name: data, mountPath: /data }]
  volumes: [{ name: data, emptyDir: {} }]
---
apiVersion: v1
kind: Pod
metadata: { name: parts, labels: { app: parts } }
spec:
  initContainers:
    - { name: writes, image: "${image}", command: [sh, -c, "echo written before >/w/index.html"], volumeMounts: [{ name: w, mountPath: /w }] }
    - { name: beside, image: "${image}", restartPolicy: Always, command: [sh, -c, "while :; do sleep 0.2; done"] }
  containers:
    - name: web
      image: "${image}"
      volumeMounts: [{ name: w, mountPath: /www }]
      readinessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 1 }
  volumes: [{ name: w, emptyDir: { medium: Memory } }]
---
apiVersion: v1
kind: Pod
metadata: { name: typo }
spec: { containers: [{ name: c, image: "${image}", command: [htpd] }] }
`;

async function links(): Promise<string> {
  return (await run("ip", ["-brief", "link"])).stdout;
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "on a live cluster, containers start from images, are reachable, obey limits, restart, and are cleaned up by down",
    async (t) => {
      await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
      const before = await links();
      const archive = await makeImage(test.home);
      assert.equal((await test.cluster(["image", "load", archive])).code, 0);
      const up = await test.cluster(["up", "--control-planes", "1", "--workers", "2", "--wait", "90s"], {
        timeoutMs: 120_000,
      });
      assert.equal(up.code, 0, up.stderr);
      // Others on this machine may have clusters of the same name.
      const { clusterId } = JSON.parse(await Deno.readTextFile(`${test.home}/clusters/default/cluster.json`));
      const cgroup = `default.${clusterId.slice(0, 8)}`;
      const field = (pod: string, path: string) => test.ok("get", "pod", pod, "-o", `jsonpath={${path}}`);
      const phase = (pod: string) => field(pod, ".status.phase");
      await test.apply(pods);

      await isolationSteps(t, test, image);

      await t.step("a pod from kubectl run responds at its IP, through its Service and by port-forward", async () => {
        // It is to outlast its kubelet, however long a busy machine takes to start the next.
        const patient = '--overrides={"spec":{"tolerations":[{"operator":"Exists","effect":"NoExecute"}]}}';
        await test.ok("run", "web", `--image=${image}`, "--port=80", patient);
        await test.ok("expose", "pod", "web");
        await test.ok("wait", "--for=condition=Ready", "pod/web", "--timeout=60s");
        const address = await field("web", ".status.podIP");
        const service = await test.ok("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}");
        assert.equal(await (await fetch(`http://${address}/`)).text(), page);
        await test.until("the Service answers", async () => {
          return await fetch(`http://${service}/`).then((answer) => answer.text(), () => "") === page;
        });
        await test.ok("wait", "--for=condition=Ready", "pod/parts", "--timeout=60s");
        assert.equal(await test.ok("exec", "parts", "-c", "web", "--", "wget", "-qO-", `http://${service}/`), page);
        assert.equal(
          await test.ok("exec", "parts", "-c", "web", "--", "wget", "-qO-", "http://127.0.0.1/"),
          "written before\n",
        );
      });

      await t.step("pods resolve each other by name, also after a DNS pod has died", async () => {
        const wget = ["exec", "parts", "-c", "web", "--", "wget", "-qO-", "http://web"];
        await test.ok("-n", "kube-system", "rollout", "status", "deployment/coredns", "--timeout=60s");
        await test.until("web has a name", () => test.ok(...wget).then((text) => text === page, () => false));
        const asked = await test.cluster(["dns", "web"]);
        assert.match(asked.stdout, /^web\.default\.svc\.cluster\.local\. 5 IN A 10\./, asked.stderr);
        assert.equal((await test.cluster(["dns", "nobody.default.svc.cluster.local."])).code, 3);
        const pods = await test.ok("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-dns", "-o", "name");
        await test.ok("-n", "kube-system", "delete", pods.split("\n")[0] ?? "", "--wait=false");
        for (let i = 0; i < 5; i++) assert.equal(await test.ok(...wget), page);
        assert.doesNotMatch(await test.ok("get", "events"), /MissingClusterDNS/);
      });

      await t.step("a pod's security context and memory limit are enforced", async () => {
        await test.until("modest has ended", async () => await phase("modest") === "Succeeded");
        const said = await test.ok("logs", "modest");
        assert.match(said, /^1000\n2000 3000\n/);
        assert.match(said, /closed\nopen\n/);
        assert.match(said, /CapEff:\t0{16}\nNoNewPrivs:\t1\nSeccomp:\t2\n/);
        await test.until("hungry is out of memory", async () => await phase("hungry") === "Failed");
        const end = JSON.parse(await field("hungry", ".status.containerStatuses[0].state.terminated"));
        assert.deepEqual([end.reason, end.exitCode], ["OOMKilled", 137]);
        await test.until("typo is named", async () => {
          return (await test.ok("describe", "pod", "typo")).includes(
            'exec: "htpd": executable file not found in $PATH',
          );
        });
      });

      await t.step("kubectl cp copies files, and a container gets its own TTY", async () => {
        await Deno.writeTextFile(`${test.home}/note`, "by kubectl cp");
        await test.ok("cp", `${test.home}/note`, "web:/www/note");
        assert.equal(await test.ok("exec", "web", "--", "cat", "/www/note"), "by kubectl cp");
        const shell = ["run", "shell", "-it", "--rm", "--restart=Never", `--image=${image}`, "--command", "--", "sh"];
        const ran = await test.typed(shell, "tty; echo $((6 * 7)); exit\n");
        assert.match(ran, /\/dev\/pts\/0\r?\n42/);
      });

      await t.step("a container's file changes are listed, and can be saved as an image", async () => {
        await test.ok("exec", "web", "--", "rm", "/www/index.html");
        const diff = await test.cluster(["container", "diff", "web"]);
        assert.deepEqual(
          diff.stdout.trim().split("\n").sort(),
          ["A /www/note", "C /www", "D /www/index.html"],
          diff.stderr,
        );
        const commit = await test.cluster(["container", "commit", "web", "shop/tuned:1"]);
        assert.equal(commit.code, 0, commit.stderr);
        await test.ok("run", "tuned", "--image=shop/tuned:1");
        await test.ok("wait", "--for=condition=Ready", "pod/tuned", "--timeout=60s");
        assert.equal(await test.ok("exec", "tuned", "--", "ls", "/www"), "note\n");
        await test.ok("exec", "web", "--", "sh", "-c", `printf '${page}' >/www/index.html`);
      });

      await t.step("containers outlive their kubelets", async () => {
        const id = await field("web", ".status.containerStatuses[0].containerID");
        for (const worker of ["worker-1", "worker-2"]) {
          assert.equal((await test.cluster(["chaos", "kill", `kubelet-${worker}`])).code, 0);
        }
        await test.until("the kubelets are back", async () => {
          return (await test.status()).components.every(({ name, ready }) => ready || !name.startsWith("kubelet"));
        });
        assert.equal(await test.ok("exec", "web", "--", "cat", "/www/note"), "by kubectl cp");
        assert.equal(await field("web", ".status.containerStatuses[0].containerID"), id);
      });

      await t.step("pods run again after cluster stop and start", async () => {
        assert.equal((await test.cluster(["stop"])).code, 0);
        assert.equal((await test.cluster(["start"], { timeoutMs: 120_000 })).code, 0);
        await test.until("web answers", async () => {
          const address = await field("web", ".status.podIP");
          return await fetch(`http://${address}/`).then((answer) => answer.text(), () => "") === page;
        });
        await test.until("so are their names", async () => (await test.cluster(["dns", "web"])).code === 0);
      });

      await t.step("a worker that is removed leaves no link, mount or cgroup", async () => {
        await test.ok("run", "here", `--image=${image}`, '--overrides={"spec":{"nodeName":"worker-1"}}');
        await test.ok("wait", "--for=condition=Ready", "pod/here", "--timeout=50s");
        await test.ok("delete", "pods", "--all", "--grace-period=1");
        const bridges = async () =>
          (await run("ip", ["-brief", "link", "show", "type", "bridge"])).stdout.match(/^sp-/gm);
        const cgroups = ["/sys/fs/cgroup", "-maxdepth", "5", "-path", `*sauropod/${cgroup}/worker-1`];
        assert.equal((await bridges())?.length, 2);
        assert.notEqual((await run("find", cgroups)).stdout, "");
        await test.clusterOk("node", "remove", "worker-1");
        assert.equal((await bridges())?.length, 1);
        assert.equal((await run("find", cgroups)).stdout, "");
        assert.ok(
          !(await Deno.readTextFile("/proc/self/mountinfo")).includes(
            `${test.home}/clusters/default/data/kubelet-worker-1`,
          ),
        );
        await test.until("the other one serves names", async () => (await test.cluster(["dns", "web"])).code === 0);
      });

      await t.step("down leaves no link, mount or cgroup", async () => {
        assert.equal((await test.cluster(["down"])).code, 0);
        assert.equal(await links(), before);
        assert.ok(!(await Deno.readTextFile("/proc/self/mountinfo")).includes(test.home));
        const { stdout } = await run("find", ["/sys/fs/cgroup", "-path", `*sauropod/${cgroup}*`, "-maxdepth", "4"]);
        assert.equal(stdout, "");
      });
    },
  );
});
