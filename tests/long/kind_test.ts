import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { succeeded, TestHome } from "../e2e/harness.ts";
import { busyboxArchive } from "./busybox_image.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

const config = `
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: demo.v1
nodes: [{ role: control-plane }, { role: worker }, { role: worker, labels: { tier: b } }]
`;

/** Stands in for Docker: it has the one image, also under any name of one letter, and needs no daemon. */
const docker = (archive: string) =>
  `#!/bin/sh
case "$*" in
  "image inspect -f {{ .Id }} "?|"image inspect -f {{ .Id }} busybox:test") echo "sha256:$(tar -xOf ${archive} config.json | sha256sum | cut -c-64)" ;;
  "save -o "*" "?|"save -o "*" busybox:test") cp ${archive} "$3" ;;
  *" unreachable:1") echo "Cannot connect to the Docker daemon" >&2; exit 1 ;;
  *) echo "No such image" >&2; exit 1 ;;
esac
`;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "the kind-compatible command creates, lists and deletes clusters with the kind CLI's flags and messages",
    async (t) => {
      await using test = await TestHome.make({ SAUROPOD_RUNTIME: "" });
      const engine = `${test.home}/docker`;
      await Deno.writeTextFile(engine, docker(await busyboxArchive(test.home)), { mode: 0o755 });
      const env = { PATH: `${test.home}:${Deno.env.get("PATH")}`, KIND_EXPERIMENTAL_PROVIDER: "docker" };
      const kind = (...args: string[]) =>
        test.cluster(["kind", ...args], { env: { ...env, KIND_CLUSTER_NAME: "demo.v1" } });
      const nodes = ["demo.v1-control-plane", "demo.v1-worker", "demo.v1-worker2"];

      await t.step("create cluster takes its name, nodes and labels from the file", async () => {
        assert.deepEqual(await kind("get", "clusters"), { code: 0, stdout: "", stderr: "No kind clusters found.\n" });
        const args = ["kind", "create", "cluster", "--config=-", "--wait", "1m30s", "-v", "3", "--retain=false"];
        const created = await test.cluster(args, {
          stdin: config,
          env: { SAUROPOD_REGISTRY: "5001" },
          timeoutMs: 180_000,
        });
        assert.match(succeeded(created), /Set kubectl context to "kind-demo.v1"/);
        assert.equal(created.stdout, "");
        assert.equal(await test.ok("config", "current-context"), "kind-demo.v1\n");
        assert.equal((await kind("get", "clusters")).stdout, "demo.v1\n");
        assert.equal((await kind("get", "nodes")).stdout, nodes.join("\n") + "\n");
        assert.equal(await test.ok("get", "nodes", "-l", "tier=b", "-o", "name"), `node/${nodes[2]}\n`);
        const again = await kind("create", "cluster");
        assert.equal(again.code, 1);
        assert.match(again.stderr, /^ERROR: failed to create cluster: node\(s\) already exist/);
      });

      await t.step("the cluster has the objects that tools expect of a kind cluster", async () => {
        const hosting = ["get", "-n", "kube-public", "configmap/local-registry-hosting", "-o", "jsonpath={.data.*}"];
        assert.equal(await test.ok(...hosting), 'host: "localhost:5001"\n');
        await test.ok("wait", "-n", "kube-system", "--for=condition=Ready", "pods", "--all", "--timeout=50s");
        const count = async (selector: string) =>
          (await test.ok("get", "pods", "-A", "-l", selector, "-o", "name")).match(/\n/g)?.length;
        assert.equal(await count("component in (etcd,kube-apiserver,kube-controller-manager,kube-scheduler)"), 4);
        assert.ok((await count("k8s-app in (kindnet,kube-dns,kube-proxy)") ?? 0) >= 3);
      });

      await t.step(
        "the commands of kubebuilder's Makefile build, load and push an image without an engine",
        async () => {
          const context = `${test.home}/operator`;
          await Deno.mkdir(`${context}/cmd`, { recursive: true });
          const files = {
            "Dockerfile":
              "FROM scratch\nARG TARGETOS\nCOPY . .\nCOPY cmd/main.go /${TARGETOS:-unset}\nUSER 65532:65532\n",
            ".dockerignore": "**\n!**/*.go\n**/*_test.go\n",
            "cmd/main.go": "package main\n",
          };
          for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${context}/${name}`, text);
          const image = "localhost:5001/operator:v0.0.1";
          await test.clusterOk("image", "build", "-t", image, context);
          const env = { KIND_EXPERIMENTAL_PROVIDER: "sauropod" };
          succeeded(await test.cluster(["kind", "load", "docker-image", image, "--name", "demo.v1"], { env }));
          await test.clusterOk("image", "push", image);
          const tags = await fetch("http://localhost:5001/v2/operator/tags/list").then((response) => response.json());
          assert.deepEqual(tags.tags, ["v0.0.1"]);
        },
      );

      await t.step("a loaded image runs on an isolated node, whose logs are exported", async () => {
        assert.match(succeeded(await kind("load", "docker-image", "busybox:test")), /not yet present/);
        assert.match(succeeded(await kind("load", "docker-image", "busybox:test")), /already present/);
        succeeded(await kind("load", "image-archive", `${test.home}/busybox.tar`, "--nodes", nodes.join()));
        assert.match(
          (await kind("load", "docker-image", "other:1")).stderr,
          /^ERROR: image: "other:1" not present locally/,
        );
        // The archive has another name, as Podman's has, and this name is a part of every ID.
        succeeded(await kind("load", "docker-image", "a"));
        assert.match(succeeded(await kind("load", "docker-image", "a")), /already present/);
        await test.clusterOk("image", "tag", "busybox:test", "unreachable:1");
        const stale = await kind("load", "docker-image", "unreachable:1");
        assert.deepEqual(
          [stale.code, /Cannot connect to the Docker daemon/.test(stale.stderr)],
          [1, true],
          stale.stderr,
        );
        assert.match((await kind("load", "docker-image", "busybox:test", "--nodes=x")).stderr, /unknown node: "x"/);
        await test.apply(`
apiVersion: v1
kind: Pod
metadata: { name: p }
spec:
  restartPolicy: Never
  nodeSelector: { kubernetes.io/hostname: ${nodes[1]} }
  volumes: [{ name: v, hostPath: { path: ${test.home}/on-node, type: DirectoryOrCreate } }]
  containers: [{ name: c, image: "busybox:test", command: [echo, hello], volumeMounts: [{ name: v, mountPath: /v }] }]`);
        await test.ok("wait", "--for=jsonpath={.status.phase}=Succeeded", "pod/p", "--timeout=50s");
        await assert.rejects(Deno.stat(`${test.home}/on-node`), Deno.errors.NotFound);
        const logs = `${test.home}/logs`;
        assert.equal((await kind("export", "logs", logs)).stdout, `${logs}\n`);
        const uid = await test.ok("get", "pod/p", "-o", "jsonpath={.metadata.uid}");
        assert.match(await Deno.readTextFile(`${logs}/${nodes[1]}/pods/default_p_${uid}/c/0.log`), /hello/);
        await Deno.stat(`${logs}/${nodes[0]}/kubelet.log`);
      });

      await t.step("kind's kubeconfigs work, and --quiet prints nothing", async () => {
        const printed = `${test.home}/printed`;
        const exported = `${test.home}/exported`;
        await Deno.writeTextFile(printed, (await kind("get", "kubeconfig")).stdout);
        assert.deepEqual(await kind("-q", "export", "kubeconfig", "--kubeconfig", exported), {
          code: 0,
          stdout: "",
          stderr: "",
        });
        for (const file of [printed, exported]) {
          await test.ok("--kubeconfig", file, "--context=kind-demo.v1", "get", "pod/p");
        }
        assert.deepEqual(await kind("get", "kubeconfig", "-n=none", "-q"), { code: 1, stdout: "", stderr: "" });
        assert.equal((await kind("create", "cluster", "--no-such-flag")).code, 1);
        assert.match((await kind("version")).stdout, /^kind v0\.\d+\.\d+\S* \S+ linux\/\w+\n$/);
      });

      await t.step("delete removes its own clusters and contexts, and no other", async () => {
        await test.clusterOk("up", "--name", "kind-mine", "--all-in-one", "--workers", "0", "--runtime", "hollow");
        for (const name of ["mine", "kind-mine", "../kind-mine", ""]) {
          succeeded(await kind("delete", "cluster", "--name", name));
        }
        assert.equal((await kind("create", "cluster", "--name", "mine")).code, 1);
        assert.match(succeeded(await kind("delete", "clusters", "--all")), /Deleted clusters: \["demo.v1"\]/);
        succeeded(await kind("delete", "cluster"));
        assert.equal(await test.ok("config", "get-contexts", "-o", "name"), "sauropod-kind-mine\n");
        await test.ok("get", "namespace", "default");
      });
    },
  );
});
