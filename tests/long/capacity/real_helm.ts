/** Writes generated releases as charts, and lets Helm install them into a real control plane. */
import type { KubeObject } from "../../../api/meta.ts";
import { secrets } from "../../../api/resources.ts";
import { kebabCase } from "../../../base/values/mod.ts";
import { fetchedTool, helmTool, olderHelmTool } from "../../../cli/npm_tools.ts";
import type { BenchOptions } from "../../../experiments/bench/setup.ts";
import { programPath } from "../../../platform/deno/test_tools.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import type { Installation } from "./random_installation.ts";
import { type Release, releaseName } from "./random_release.ts";
import type { RealCluster } from "./real_cluster.ts";

interface Run {
  readonly process: Deno.ChildProcess;
  readonly output: Promise<Deno.CommandOutput>;
  result?: Deno.CommandOutput;
}

/** Puts Helm on the PATH, where `bench` looks for it, until the result is disposed. @param directory a scratch one */
async function putHelmOnPath(directory: string): Promise<Disposable> {
  const program = await fetchedTool(Deno.env.get("INSTALLATION_HELM") === "3" ? olderHelmTool : helmTool);
  await Deno.mkdir(`${directory}/bin`);
  await Deno.symlink(program, `${directory}/bin/helm`);
  const before = Deno.env.get("PATH") ?? "";
  Deno.env.set("PATH", `${directory}/bin:${before}`);
  return { [Symbol.dispose]: () => Deno.env.set("PATH", before) };
}

/** Returns a command for the Helm that {@linkcode putHelmOnPath} has put into that directory. */
function helmCommand(directory: string, kubeconfig: string, args: string[]): Deno.Command {
  return new Deno.Command(`${directory}/bin/helm`, {
    args,
    clearEnv: true,
    env: { HOME: directory, KUBECONFIG: kubeconfig },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
}

export class RealHelm implements AsyncDisposable {
  readonly #cluster: RealCluster;
  readonly #directory: string;
  readonly #onPath: Disposable;
  readonly #runs = new Map<Installation, Run>();
  readonly #outputs = new Map<Release, Promise<Deno.CommandOutput>>();

  static async create(cluster: RealCluster, directory: string): Promise<RealHelm> {
    await Deno.writeTextFile(`${directory}/empty.yaml`, "{}\n");
    await new Deno.Command(programPath("mkfifo"), { args: [`${directory}/pipe`] }).output();
    return new RealHelm(cluster, directory, await putHelmOnPath(directory));
  }

  private constructor(cluster: RealCluster, directory: string, onPath: Disposable) {
    this.#cluster = cluster;
    this.#directory = directory;
    this.#onPath = onPath;
  }

  #chartOf({ namespace }: Release): string {
    return `${this.#directory}/${namespace}`;
  }

  /** The chart's own value for the request is too small to matter, so an answer that ignores the option is wrong. */
  async #writeChart(release: Release, path: string, objects: readonly KubeObject[]): Promise<void> {
    await Deno.mkdir(`${path}/templates`, { recursive: true });
    await Deno.writeTextFile(`${path}/Chart.yaml`, "apiVersion: v2\nname: app\nversion: 1.0.0\n");
    await Deno.writeTextFile(`${path}/values.yaml`, "cpu: 1m\n");
    await Deno.writeTextFile(`${this.#chartOf(release)}.yaml`, `cpu: "${release.cpu}"\n`);
    const definition = objects.find(({ kind }) => release.hasCrdDirectory && kind === "CustomResourceDefinition");
    if (definition !== undefined) {
      await Deno.mkdir(`${path}/crds`);
      await Deno.writeTextFile(`${path}/crds/all.yaml`, JSON.stringify(definition));
    }
    const templates = objects.filter((each) => each !== definition);
    const texts = templates.map(({ metadata: { namespace: _namespace, ...metadata } = {}, ...object }) => {
      // Many charts leave it to Helm to label an object.
      if (object.kind === "ClusterRole") return JSON.stringify({ ...object, metadata });
      const labels = {
        ...metadata.labels,
        "app.kubernetes.io/managed-by": "{{ .Release.Service }}",
        "app.kubernetes.io/instance": "{{ .Release.Name }}",
      };
      return JSON.stringify({ ...object, metadata: { ...metadata, labels } })
        .replace(`"cpu":"${release.cpu}"`, '"cpu":"{{ .Values.cpu }}"');
    });
    await Deno.writeTextFile(`${path}/templates/all.yaml`, texts.join("\n---\n"));
  }

  #valueOf(release: Release): string {
    return release.valueOption === "values" ? `${this.#chartOf(release)}.yaml` : `cpu=${release.cpu}`;
  }

  /** A file with an empty mapping is another way to give no values. */
  #emptyValuesOf({ valueOption }: Release): string[] {
    return valueOption === "values" ? [`${this.#directory}/empty.yaml`] : [];
  }

  #spawn(release: Release, verb: string, chart: string, ...flags: string[]): Deno.ChildProcess {
    const value = `--${kebabCase(release.valueOption)}=${this.#valueOf(release)}`;
    const none = this.#emptyValuesOf(release).map((file) => `--values=${file}`);
    const values = verb === "upgrade" && release.reusesValues ? none : [value];
    const args = [verb, releaseName, chart, `--namespace=${release.namespace}`, ...values, ...flags];
    return helmCommand(this.#directory, verb === "template" ? "/dev/null" : this.#cluster.kubeconfig, args).spawn();
  }

  async installEarlier(release: Release): Promise<void> {
    if (release.earlier.length === 0) return;
    const chart = `${this.#chartOf(release)}-earlier`;
    await this.#writeChart(release, chart, release.earlier);
    // The API may refuse a part of it, and Helm upgrades a failed release too.
    // No pod starts until the cluster settles, so a hook makes the installation fail.
    const hasHook = release.earlier.some(({ metadata }) => metadata?.annotations?.["helm.sh/hook"] !== undefined);
    await this.#spawn(release, "install", chart, ...hasHook ? ["--timeout=1s"] : []).output();
  }

  /** Returns once Helm has ended or has recorded the revision. Its hooks finish only while the cluster settles. */
  async start(release: Release): Promise<void> {
    const { namespace, application, hooks, earlier } = release;
    await this.#writeChart(release, this.#chartOf(release), [...application, ...hooks]);
    // Without --wait, a later hook races with the workload for room.
    const waits = hooks.some(({ metadata }) => metadata?.annotations?.["helm.sh/hook"]?.startsWith("post"));
    const verb = earlier.length > 0 ? "upgrade" : "install";
    const process = this.#spawn(release, verb, this.#chartOf(release), "--timeout=1h", ...waits ? ["--wait"] : []);
    const run: Run = { process, output: process.output().then((result) => run.result = result) };
    this.#runs.set(release, run);
    const labelSelector = `owner=helm,version=${1 + Math.sign(earlier.length)}`;
    await until(
      async () =>
        run.result !== undefined ||
        (await this.#cluster.client.list(secrets, { namespace, labelSelector })).items.length > 0,
      { description: `helm has begun in ${namespace}`, timeoutMs: 120_000, intervalMs: 100 },
    );
  }

  /** Returns why Helm has not succeeded so far, or null if it has or was not started. */
  failureOf(installation: Installation): string | null {
    const run = this.#runs.get(installation);
    if (run === undefined || run.result?.success) return null;
    return run.result === undefined ? "helm still waits" : new TextDecoder().decode(run.result.stderr).trim();
  }

  /** @param reusesOutput whether even a chart is given as Helm's output, which saves rendering it again */
  async ask<T>(release: Release, bench: (options: BenchOptions) => Promise<T>, reusesOutput: boolean): Promise<T> {
    const { namespace, valueOption, isPiped } = release;
    const chart = this.#chartOf(release);
    if (!isPiped && (!reusesOutput || release.hasCrdDirectory)) {
      const values = release.reusesValues
        ? { values: this.#emptyValuesOf(release) }
        : { [valueOption]: [this.#valueOf(release)] };
      return await bench({ add: [chart], namespace, releaseName, ...values });
    }
    const { stdout } = await this.#outputs.getOrInsertComputed(
      release,
      () => this.#spawn(release, "template", chart).output(),
    );
    const pipe = `${this.#directory}/pipe`;
    const [answer] = await Promise.all([bench({ add: [pipe], namespace }), Deno.writeFile(pipe, stdout)]);
    return answer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#onPath[Symbol.dispose]();
    for (const { process, result } of this.#runs.values()) if (result === undefined) process.kill("SIGKILL");
    await Promise.all(this.#runs.values().map(({ output }) => output));
  }
}
