/** Takes one cluster through its life with the CLI and kubectl, and compares its objects and files after each step. */
import assert from "node:assert/strict";
import { kubernetesVersions } from "../../api/versions/mod.ts";
import { exists } from "../../cluster/system/mod.ts";
import { readTree } from "../../cluster/testing.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { processesUnder, type Ran, run, succeeded, TestHome } from "../e2e/harness.ts";
import { Background } from "../long/background.ts";
import { ordinaryUser } from "../long/ordinary_user.ts";
import { type ClusterRow, etcdAddress, flagsOf, optionFiles } from "./rows.ts";

const secretText = "text-of-the-secret";
const plainText = "text-of-the-config-map";

/** A command may also have to prepare the program, before its `--wait` begins. */
const commandTimeoutMs = 300_000;

const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.test }
spec:
  group: example.test
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
`;

const workload = (schedulerName: string) =>
  `---
{ apiVersion: example.test/v1, kind: Widget, metadata: { name: web }, spec: { size: 3 } }
---
{ apiVersion: v1, kind: Secret, metadata: { name: web, annotations: { a: ${secretText} } }, stringData: { k: v } }
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: web }, data: { k: ${plainText} } }
---
{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 8080 }] } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: web }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      schedulerName: ${schedulerName}
      nodeSelector: { kubernetes.io/hostname: worker-1 }
      terminationGracePeriodSeconds: 1
      volumes: [{ name: data, persistentVolumeClaim: { claimName: web } }]
      containers:
        - name: c
          image: sauropod.dev/echo:1
          ports: [{ containerPort: 8080 }]
          volumeMounts: [{ name: data, mountPath: /data }]
`;

/** The fields of the spec that the steps are meant to change. */
const changingFields = ["name", "version", "kubernetesVersion", "storeId", "workerNumbers"];

interface User extends AsyncDisposable {
  readonly home: string;
  readonly clusters: string;
  cluster(args: readonly string[]): Promise<Ran>;
  kubectl(args: readonly string[]): Promise<Ran>;
}

async function userOf({ rootless }: ClusterRow, number: number): Promise<User> {
  if (!rootless) {
    const test = await TestHome.make();
    return {
      home: test.home,
      clusters: `${test.home}/clusters`,
      cluster: (args) => test.cluster(args, { timeoutMs: commandTimeoutMs }),
      kubectl: (args) => test.kubectl(args),
      [Symbol.asyncDispose]: () => test[Symbol.asyncDispose](),
    };
  }
  const user = await ordinaryUser(54_400 + number, 720_000_000 + number * 100_000, commandTimeoutMs);
  return {
    ...user,
    clusters: `${user.home}/.sauropod`,
    kubectl: (args) => user.run(user.kubectl, args),
    async [Symbol.asyncDispose]() {
      await user.cluster(["down", "--all"]);
      await Deno.remove(user.home, { recursive: true });
    },
  };
}

async function startEtcd(home: string): Promise<Background> {
  const url = `http://${etcdAddress}`;
  const flags = [`--data-dir=${home}/etcd`, `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
  const etcd = new Background(["etcd", ...flags]);
  await etcd.until(async () => (await (await fetch(`${url}/health`)).json()).health === "true");
  return etcd;
}

class Life {
  /** The name is unique, because all clusters of a machine share its cgroups. */
  name = `first-${Deno.pid}`;
  version: string;
  readonly #row: ClusterRow;
  readonly #user: User;

  constructor(row: ClusterRow, user: User) {
    this.#row = row;
    this.#user = user;
    this.version = String(row.kubernetesVersion);
  }

  get directory(): string {
    return `${this.#user.clusters}/${this.name}`;
  }

  async cluster(...args: string[]): Promise<string> {
    return succeeded(await this.#user.cluster([...args, "--name", this.name]));
  }

  async kubectl(...args: string[]): Promise<string> {
    const ran = await this.#user.kubectl(args);
    succeeded(ran);
    return ran.stdout;
  }

  async apply(text: string): Promise<void> {
    await Deno.writeTextFile(`${this.#user.home}/objects.yaml`, text);
    await this.kubectl("create", "-f", `${this.#user.home}/objects.yaml`);
  }

  /** Waits for a program to succeed, and fails with its last output. */
  async #eventually(attempt: () => Promise<Ran>, expected = /(?:)/): Promise<void> {
    let last: Ran | undefined;
    const description = () => `${attempt} prints ${expected}: ${last?.stdout}${last?.stderr}`;
    const hasPassed = async () => (last = await attempt()).code === 0 && expected.test(last.stdout);
    await until(hasPassed, { description, timeoutMs: 90_000, intervalMs: 500 });
  }

  async work(): Promise<void> {
    await this.apply(definition);
    await this.kubectl("wait", "--for=condition=Established", "crd/widgets.example.test");
    await this.apply(workload(this.#row.schedulerConfig ? "second" : "default-scheduler"));
    await this.kubectl("rollout", "status", "deploy/web", "--timeout=55s");
    const volume = await this.kubectl("get", "pvc/web", "-o", "jsonpath={.spec.volumeName}");
    if (this.#row.runtime === "container") {
      await this.kubectl("exec", "deploy/web", "--", "sh", "-c", "echo kept >/data/file");
    } else if (exists(`${this.directory}/volumes/${volume}`)) {
      await Deno.writeTextFile(`${this.directory}/volumes/${volume}/file`, "kept\n");
    } else assert.equal(this.#row.runtime, "hollow", "the volume has no directory");
  }

  /** Returns what no step may change. */
  async state(): Promise<object> {
    const kinds = ["widget", "secret", "configmap", "service", "pvc", "deploy"];
    const own = await this.kubectl("get", ...kinds.map((kind) => `${kind}/web`), "-o", "json");
    const volumes = await this.kubectl("get", "pv", "-o", "json");
    const objects = [own, volumes].flatMap((text) =>
      JSON.parse(text.replaceAll(`${this.directory}/`, "CLUSTER/")).items
    )
      .map(({ kind, metadata: { name, uid }, spec, data }) => ({ kind, name, uid, spec, data }));
    const files = readTree(this.directory, /^(?!(volumes|config)(\/|$)|pki$|pki\/(ca|sa)\.)/);
    const spec = Object.entries(JSON.parse(await Deno.readTextFile(`${this.directory}/cluster.json`)));
    return { objects, files, spec: Object.fromEntries(spec.filter(([field]) => !changingFields.includes(field))) };
  }

  /** Checks that the cluster works, and that the options which can be seen from outside have their effect. */
  async check(): Promise<void> {
    const { runtime, encryptSecrets, encryptionProviderConfig, auditPolicy, tokenAuthFile, store } = this.#row;
    const exec = (script: string) => this.#user.kubectl(["exec", "deploy/web", "--", "sh", "-c", script]);
    await this.kubectl("rollout", "status", "deploy/web", "--timeout=55s");
    if (runtime === "container") {
      await this.#eventually(() => exec("cat /data/file && curl -sSm 3 web:8080"), /^kept\n.*web-/s);
    }
    if (runtime === "process") await this.#eventually(() => exec("curl -sSm 3 $WEB_SERVICE_HOST:8080"), /web-/);
    await this.#eventually(() => this.#user.cluster(["status", "--name", this.name]));
    const { major, minor, emulationMinor = minor } = JSON.parse(await this.kubectl("get", "--raw", "/version"));
    assert.equal(`${major}.${emulationMinor}`, this.version);
    const stored = store === undefined ? `${this.directory}/data` : `${this.#user.home}/etcd`;
    const has = async (text: string, path: string) => (await run("grep", ["-rqaF", text, path])).code === 0;
    assert.equal(await has(secretText, stored), !encryptSecrets && !encryptionProviderConfig, "the Secret is readable");
    assert.equal(await has(plainText, stored), !encryptionProviderConfig, "the ConfigMap is readable");
    await this.kubectl("get", "secret/web");
    if (auditPolicy) {
      await until(() => has('/secrets/web"', `${this.directory}/logs`), { description: "an audit event" });
    }
    if (tokenAuthFile) await this.#checkToken();
  }

  async #checkToken(): Promise<void> {
    const server = await this.kubectl("config", "view", "--minify", "-o", "jsonpath={..server}");
    const access = [
      "--kubeconfig=/dev/null",
      `--server=${server}`,
      `--certificate-authority=${this.directory}/pki/ca.crt`,
    ];
    assert.match(await this.kubectl(...access, "--token=the-token", "auth", "whoami"), /tester/);
  }
}

/**
 * @param number differs between lives that run at the same time @param onStep is told each step as it begins
 * @throws if a step fails, or changes the state
 */
export async function runLife(row: ClusterRow, number: number, onStep: (step: string) => void): Promise<void> {
  const networkState = async () => succeeded(await run("sh", ["-c", "ip -brief address; ip route; nft list tables"]));
  const networkBefore = await networkState();
  await using user = await userOf(row, number);
  await using _etcd = row.store === undefined ? null : await startEtcd(user.home);
  for (const [name, text] of Object.entries(optionFiles)) await Deno.writeTextFile(`${user.home}/${name}`, text);
  const life = new Life(row, user);
  const wait = "--wait=100s";
  const backup = `${user.home}/first.backup`;

  onStep("up");
  await life.cluster("up", ...flagsOf(row, user.home), wait);
  onStep("work");
  await life.work();
  await life.check();
  const first = await life.state();
  async function step(name: string, body: () => Promise<unknown>): Promise<void> {
    onStep(name);
    await body();
    await life.check();
    assert.deepEqual(await life.state(), first);
  }

  await step("stop and start", () => life.cluster("stop").then(() => life.cluster("start", wait)));
  if (row.store !== undefined) {
    onStep("backup");
    await assert.rejects(life.cluster("backup", "save", backup), /external/);
  } else {
    await step("backup", () => life.cluster("backup", "save", backup));
    await step("restore", async () => {
      await life.cluster("down");
      life.name = `second-${Deno.pid}`;
      await life.cluster("backup", "restore", backup, wait);
    });
  }
  await step("add and remove a node", async () => {
    await life.cluster("node", "add", wait);
    await life.kubectl("wait", "--for=condition=Ready", "node/worker-2");
    await life.cluster("node", "remove", "worker-2", wait);
    assert.doesNotMatch(await life.kubectl("get", "nodes", "-o", "name"), /worker-2/);
  });
  await step("upgrade", () => {
    life.version = kubernetesVersions.find((each) => each > life.version) ?? life.version;
    return life.cluster("upgrade", "--kubernetes-version", life.version, wait);
  });
  onStep("down");
  await life.cluster("down");
  assert.ok(!exists(life.directory), "the directory is left");
  assert.deepEqual((await processesUnder(user.home)).filter((each) => !/^\d+: \S*etcd --data-dir/.test(each)), []);
  assert.doesNotMatch((await user.kubectl(["config", "get-contexts"])).stdout, /sauropod/);
  assert.equal(await networkState(), networkBefore);
}
