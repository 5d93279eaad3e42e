/**
 * The judge of interrupted commands. After an interruption no container stays stopped, and `status` exits with 0 only if
 * the command has had all of its effect or none. Repeating it, or `start`, then gives a working cluster with all its data.
 */
import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import type { ClusterStatus } from "../../cli/status.ts";
import { isReady } from "../../cluster/model/ready.ts";
import { exists, tryRead } from "../../cluster/system/files.ts";
import { readTree } from "../../cluster/testing.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { type Ran, root, type RunOptions, succeeded } from "../e2e/harness.ts";
import { disturbances, type DisturbedRun, type Interruption, runDisturbed } from "./disturbances.ts";
import { assertIntact, type FixtureOptions, populate, volumeDirectory } from "./fixture.ts";
import { canEmulateMachines, TestMachine } from "./machine.ts";
import { processesOfHome, stateOfProcess } from "./processes.ts";

export interface Scenario {
  readonly title: string;
  readonly fixture?: Omit<FixtureOptions, "hasContainers">;
  readonly command: readonly string[];
  /** The machine that runs the command, by default that of the fixture. */
  readonly machine?: () => TestMachine;
  /** The cluster that the command is for, by default `default`. */
  readonly cluster?: string;
  /** The command that reports on that cluster, if it is not `status`. */
  readonly status?: readonly string[];
  /** Brings about the state that the command starts from; also after it has run. */
  readonly before?: () => Promise<unknown>;
  /** The command is not repeated: `start` alone follows it, and the result is whole, with the change or without. */
  readonly isCumulative?: true;
  /** The command creates the fixture's cluster, so that `start` alone may have nothing to start. */
  readonly creates?: true;
  /** A problem that `status` reports before the command, and that the command removes. */
  readonly cures?: string;
  /** The command fails even if nothing disturbs it. */
  readonly fails?: true;
  /** The command restores an earlier state, which kills the containers and drops the latest writes. */
  readonly goesBack?: true;
  /** No container restarts, unless the interruption itself ends containers. */
  readonly keepsContainers?: true;
  /** Returns what the command changes, beyond the spec, the keys, the Nodes and the StorageClasses. */
  readonly progress?: () => Promise<unknown>;
  /** Asserts what must hold right after an interruption. */
  readonly meanwhile?: () => Promise<unknown>;
  /** Asserts what must hold if `start` alone has followed an interruption. */
  readonly afterStart?: () => Promise<unknown>;
  /** Asserts what `check` must leave open because an interruption may decide it either way. */
  readonly ifUndisturbed?: () => Promise<unknown>;
  /** Asserts that the command has had its whole effect. */
  readonly check: () => Promise<unknown>;
  /** Back to the fixture's state. */
  readonly after?: () => Promise<unknown>;
}

/** The supervisor resumes the containers of a killed backup within two of its periods. */
const resumeMs = 8_000;
/** Only these problems and errors of `status` explain an interruption. Any other has to pass by itself. */
const explainingChecks: readonly string[] = ["unfinished", "creation", "certificates", "supervisor", "address"];
const explainingError = /No (cluster|federation) named|has not finished|no longer belongs|does not run|is not running/;

/** Returns the arguments of the command that `status` advises for finishing `command`, if it prints one. */
function advisedRepetition(cures: readonly string[], command: readonly string[]): string[] | undefined {
  for (const cure of cures) assert.doesNotMatch(cure, /\b(and|then) down\b(?! --name)/, "that would delete default");
  return cures.map((cure) => /deno task cluster (.*?) finishes it/.exec(cure)?.[1]?.split(" "))
    .find((words) => words?.[0] === command[0]);
}

function leavesStopped(command: readonly string[]): boolean {
  return command[0] === "stop" || command.includes("--replace");
}

/** The fixture's cluster `default`, on a machine of its own. */
export class Site implements AsyncDisposable {
  readonly machine: TestMachine;
  /** A scenario adds its other machines and their network here. */
  readonly resources = new AsyncDisposableStack();
  readonly hasContainers = canEmulateMachines();
  #volume = "";
  #writes = 0;
  /** The cures that `status` has printed since the last interruption. */
  #cures: string[] = [];
  /** The commands since the last interruption began, with their output, for the report of a failure. */
  #transcript: string[] = [];

  private constructor(machine: TestMachine) {
    this.machine = machine;
  }

  static async make(): Promise<Site> {
    return new Site(await TestMachine.make());
  }

  async populate({ fixture }: Pick<Scenario, "fixture"> = {}): Promise<void> {
    await populate(this.machine.test, { ...fixture, hasContainers: this.hasContainers });
    this.#volume = await volumeDirectory(this.machine.test);
    await this.machine.sync();
  }

  /** Runs the scenario's command, and judges what is left. @param interruption null for an undisturbed run */
  async play(scenario: Scenario, interruption: Interruption | null): Promise<DisturbedRun> {
    this.#transcript = [];
    this.#cures = [];
    try {
      return await this.#play(scenario, interruption);
    } catch (cause) {
      const { home } = (scenario.machine?.() ?? this.machine).test;
      const directory = `${home}/clusters/${scenario.cluster ?? "default"}/logs`;
      const logs = Object.entries(exists(directory) ? readTree(directory) : {})
        .flatMap(([file, text]) =>
          text.match(/^.*("error"|error:|Uncaught).*/gm)?.slice(-2).map((it) => `${file}: ${it}`)
        );
      const lines = [...this.#transcript, ...logs.flatMap((line) => line?.slice(0, 400) ?? [])];
      throw new Error(lines.join("\n"), { cause });
    }
  }

  async #play(scenario: Scenario, interruption: Interruption | null): Promise<DisturbedRun> {
    const { test } = this.machine;
    const { command, cluster = "default", goesBack } = scenario;
    const write = String(++this.#writes);
    await test.ok("annotate", "--overwrite", "configmap/precious", `write=${write}`);
    await scenario.before?.();
    const machine = scenario.machine?.() ?? this.machine;
    const stateBefore = await this.#observe(scenario, machine);
    const lifeBefore = this.#life().length;

    const first = await runDisturbed({ machine, cluster }, command, interruption);
    this.#note(command, first.code, first.output);
    const disturbance = interruption !== null && first.wasDisturbed ? disturbances[interruption.kind] : null;
    if (disturbance === null) assert.equal(first.code !== 0, scenario.fails === true, "the undisturbed exit code");
    const stopped = () => processesOfHome(machine.test.home).filter((pid) => stateOfProcess(pid) === "T");
    await until(() => stopped().length === 0, {
      description: "stopped processes",
      timeoutMs: resumeMs,
      intervalMs: 250,
    });
    await scenario.meanwhile?.();
    const isFinishedByItself = disturbance !== null && await this.#judgeStatus(scenario, machine, stateBefore);
    if (disturbance !== null && !isFinishedByItself) {
      const canStart = machine === this.machine && cluster === "default" && !scenario.creates;
      if (interruption?.startsFirst && canStart) await this.#giveUp(scenario);
      await this.#recover(scenario, machine, first, disturbance);
    } else if (scenario.fails) await this.#start(machine, cluster);

    if (!isFinishedByItself) await scenario.check();
    if (disturbance === null) await scenario.ifUndisturbed?.();
    if (cluster !== "default" && !tryRead(test.kubeconfig)?.match(/^current-context: sauropod-default$/m)) {
      await test.clusterOk("kubeconfig", "--merge", "--name", "default");
    }
    await this.#assertWorks();
    if (goesBack) return first;
    assert.equal(await test.ok("get", "configmap/precious", "-o", "jsonpath={.metadata.annotations.write}"), write);
    if (!disturbance?.endsContainers) {
      const life = this.#life().slice(Math.max(0, lifeBefore - 1)).join(", ");
      if (scenario.keepsContainers) assert.equal(this.#life().length, lifeBefore, `a container has restarted: ${life}`);
      assert.doesNotMatch(life, /start v., start/, "a container was killed without SIGTERM");
    }
    return first;
  }

  /** Waits until `status` explains what is wrong, or finds nothing. @returns whether the command's effect is complete */
  async #judgeStatus(scenario: Scenario, machine: TestMachine, stateBefore: string): Promise<boolean> {
    const args = [...scenario.status ?? ["status", "--name", scenario.cluster ?? "default"], "-o", "json"];
    let isFine = false;
    await machine.test.until("status is ready, or says what is wrong", async () => {
      const { code, stdout, stderr } = await machine.test.cluster(args);
      const { problems = [], components }: Partial<ClusterStatus> = JSON.parse(stdout || "{}");
      const unready = components?.filter(({ ready }) => !ready).map(({ name }) => name);
      this.#note(args, code, `${stderr}${problems.map(({ cause }) => cause).join("\n")} ${unready ?? ""}`);
      isFine = code === 0;
      this.#cures = problems.map(({ cure }) => cure);
      const isStopped = components?.every(({ pid }) => pid === null) ?? explainingError.test(stderr);
      return isFine || isStopped || problems.some(({ check }) => [...explainingChecks, scenario.cures].includes(check));
    }, 120_000);
    if (!isFine || await this.#observe(scenario, machine) === stateBefore) return false;
    await scenario.check().catch((cause) => {
      throw new Error("status exits with 0, although the command has had only part of its effect", { cause });
    });
    return true;
  }

  /** Does what the manual says: repeats the command, and runs `start` if that asks for it or no supervisor runs. */
  async #recover(
    { command, cluster = "default", isCumulative }: Scenario,
    machine: TestMachine,
    first: DisturbedRun,
    { restartsMachine }: { readonly restartsMachine?: true },
  ): Promise<void> {
    // A command that has reported success is not repeated, so all that it wrote must have been synced.
    const repeat = async () => first.code === 0 || isCumulative ? null : await this.#repeat(machine, command);
    const again = await repeat();
    // A `leave` that has begun to delete the cluster's data names `down` as the way to finish.
    if (command[0] === "leave" && again?.stderr.includes(`down --name ${cluster} finishes`)) {
      succeeded(await this.#run(machine, ["down", "--name", cluster]));
    }
    const hasSpec = (name: string) => exists(`${machine.test.home}/clusters/${name}/cluster.json`);
    const clusters = restartsMachine ? [...Deno.readDirSync(`${machine.test.home}/clusters`)].map((it) => it.name) : [];
    const isLeftStopped = leavesStopped(command);
    const needsStart = again === null || (again.code !== 0 && /cluster start\b/.test(again.stderr));
    const needsSupervisor = machine.supervisorOf(cluster) === null && !isLeftStopped;
    for (const name of new Set([...clusters, ...needsStart || needsSupervisor ? [cluster] : []].filter(hasSpec))) {
      if (!(isLeftStopped && name === cluster && (again ?? first).code === 0)) await this.#start(machine, name);
    }
    // The second repetition may be refused because nothing is left to do, which the scenario's check decides.
    if (again !== null && again.code !== 0) await repeat();
  }

  /** Runs the command as `status` prints it, in a shell that has another directory and chooses another cluster. */
  #repeat(machine: TestMachine, command: readonly string[]): Promise<Ran> {
    const advised = advisedRepetition(this.#cures, command);
    if (advised === undefined) return this.#run(machine, command);
    const env = { SAUROPOD_NAME: "absent", SAUROPOD_FEDERATION: "absent" };
    return this.#run(machine, advised, { cwd: `${root}docs`, env });
  }

  /** Does what the manual advises a user who no longer wants the change. */
  async #giveUp({ command, afterStart }: Scenario): Promise<void> {
    await this.#start(this.machine, "default");
    const { workers, hollowNodes } = JSON.parse(
      tryRead(`${this.machine.test.home}/clusters/default/cluster.json`) ?? "",
    );
    const names = (await this.machine.test.ok("get", "nodes", "-o", "name")).split("\n").filter(Boolean);
    assert.ok(names.length >= workers + hollowNodes, `after start, the Nodes are only ${names}`);
    await assertIntact(this.machine.test);
    await afterStart?.();
    if (leavesStopped(command)) succeeded(await this.#run(this.machine, ["stop"]));
  }

  async #start(machine: TestMachine, cluster: string): Promise<void> {
    succeeded(await this.#run(machine, ["start", "--name", cluster, "--wait", "2m"]));
  }

  /** Every pod is Ready, the container writes, nothing is lost, and `status` has nothing to say. */
  async #assertWorks(): Promise<void> {
    const { test } = this.machine;
    await test.until(
      "status exits with 0",
      async () => (await this.#run(this.machine, ["status"])).code === 0,
      120_000,
    );
    await test.until("every pod is Ready", async () => {
      const listed = await test.kubectl(["get", "pods", "-A", "-o", "json"]);
      const all: Pod[] = JSON.parse(listed.stdout || "{}").items ?? [];
      // An evicted pod stays in the API beside its successor.
      const pods = all.filter(({ status }) => !["Failed", "Succeeded"].includes(status?.phase ?? ""));
      const unready = pods.filter((pod) => !isReady(pod));
      if (unready.length > 0) {
        this.#note(
          ["pods"],
          0,
          JSON.stringify(unready.map(({ status }) => status?.containerStatuses ?? status)),
        );
      }
      return unready.length === 0 && pods.some(({ metadata }) => metadata?.labels?.["app"] === "precious");
    }, 120_000);
    await assertIntact(test);
    if (!this.hasContainers) return;
    const beats = () => Deno.statSync(`${this.#volume}/beat`).size;
    const before = beats();
    await until(() => beats() > before, { description: "a write of the container", intervalMs: 100 });
  }

  /** Asserts that the container runs this build of its image. */
  async assertRunsVersion(version: string): Promise<void> {
    if (!this.hasContainers) return;
    await this.#assertWorks();
    assert.equal(this.#life().at(-1), `start ${version}`, "the image and the data are of different times");
  }

  #life(): string[] {
    // The container does not sync, so a loss of power may turn its last lines into zeros.
    return tryRead(`${this.#volume}/life`)?.replaceAll("\0", "").split("\n") ?? [];
  }

  async #observe({ cluster = "default", progress }: Scenario, { test }: TestMachine): Promise<string> {
    const directory = `${test.home}/clusters/${cluster}`;
    const files = ["cluster.json", "pki/ca.crt", "config/encryption.yaml"].map((file) =>
      tryRead(`${directory}/${file}`)
    );
    const fields = "jsonpath={.items[*].metadata.name} {.items[*].spec.unschedulable}";
    const objects = await this.machine.test.kubectl(["get", "nodes,storageclasses", "-o", fields]);
    return JSON.stringify([files, objects.stdout, await progress?.()]);
  }

  async #run({ test }: TestMachine, args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const ran = await test.cluster(args, { ...options, timeoutMs: 240_000 });
    this.#note(args, ran.code, args[0] === "status" && ran.code !== 0 ? ran.stdout + ran.stderr : ran.stderr);
    return ran;
  }

  /** Adds a command to the transcript, where it replaces the previous round of a poll. */
  #note(args: readonly string[], code: number, output: string): void {
    const heading = `$ ${args.join(" ")}: exit ${code}\n`;
    if (this.#transcript.at(-1)?.startsWith(heading)) this.#transcript.pop();
    this.#transcript.push(heading + output.trim().slice(-1_500));
    assert.doesNotMatch(output, /\n\s+at /, "a stack trace");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _machine = this.machine;
    await this.resources.disposeAsync();
  }
}
