/** Runs the same lines in the demo's console and with the real kubectl, against one cluster. */
import { deployments } from "../../../api/resources.ts";
import { unifiedDiff } from "../../../api/unified_diff.ts";
import { createRestClient } from "../../../client/rest.ts";
import { commands } from "../../../experiments/demo/console/kubectl/commands.ts";
import { TestConsole } from "../../../experiments/demo/console/testing.ts";
import type { Subject } from "../../../experiments/engine/subjects/subject.ts";
import { poll } from "../../../platform/async/poll.ts";
import { run } from "../../e2e/harness.ts";
import { Choices } from "./choices.ts";
import { comparableObjectsIn, comparableResult, refusal, type Result, resultIn } from "./comparable.ts";
import { changes, files, readings } from "./fixed.ts";
import { changingForms, describedKinds, generateLine, readingForms } from "./grammar.ts";
import { generateFiles } from "./objects.ts";

const linesPerForm = 3;
/** A reading is repeated if it differs, because a controller may have written between the two programs. */
const readingAttempts = 3;

export interface RealKubectl {
  readonly program: string;
  readonly env: Record<string, string>;
  /** A scratch directory for the files. */
  readonly cwd: string;
}

type Side = "real" | "ours";

export class CommandJudge implements Disposable {
  readonly differences: string[] = [];
  /** The numbers of all compared lines, of those that kubectl accepts, and of mistakes that the console only refuses. */
  readonly counts = { lines: 0, successful: 0, refused: 0 };
  readonly #kubectl: RealKubectl;
  readonly #console: TestConsole;

  constructor(subject: Subject, kubectl: RealKubectl) {
    this.#kubectl = kubectl;
    // The console would add annotations to the pods of a cluster that it knows to be simulated.
    const cluster = { ...subject.cluster, spec: { ...subject.cluster.spec, hollowNodes: 0 } };
    const dial = () => Promise.reject(new Error("The pods are simulated."));
    this.#console = new TestConsole({ ...subject, cluster, dial });
  }

  async runFixedLines(): Promise<void> {
    await this.#checkFlagNames();
    await this.#writeFiles(files);
    await this.#useNamespaces("default", "default");
    const expected = new Map<number, Result>();
    for (const side of ["real", "ours"] as const) {
      for (const [at, line] of changes.trim().split("\n").entries()) {
        const real = expected.get(at);
        if (line.startsWith("~")) await this.#ok(line.slice(1));
        else if (real === undefined) expected.set(at, await this.#run(side, line));
        else this.#compare(line, real, await this.#run(side, line), true);
      }
    }
    await this.#ok("apply -f app.yaml");
    for (const kind of ["deploy", "sts", "ds"]) await this.#ok(`rollout status ${kind}`);
    for (const line of readings.trim().split("\n")) await this.#compareReading(line);
    await this.#ok("delete -f app.yaml");
  }

  /** Checks that the console calls no flag unknown that the real kubectl's help lists. */
  async #checkFlagNames(): Promise<void> {
    for (const name of commands.keys()) {
      const { stdout } = await this.#run("real", `${name} --help`);
      for (const flag of stdout.match(/(?<=^ {4}(-\w, )?)--?[\w-]+(?=[,=].*:$)/gm) ?? []) {
        const { stderr } = await this.#run("ours", `${name} --help ${flag}=true`);
        if (/unknown (shorthand )?flag/.test(stderr)) this.#note(`${name} ${flag}`, "", stderr);
      }
    }
  }

  async runSeed(seed: number): Promise<void> {
    const choices = new Choices(seed);
    const linesOf = (forms: readonly string[]) =>
      Array.from({ length: linesPerForm }, () => forms.map((form) => generateLine(form, choices))).flat();
    await this.#writeFiles(generateFiles(choices));
    // The editor holds only text, so the shells write a binary file and one with a byte order mark.
    const script = "echo /wDp | base64 -d > raw.bin; echo 77u/YQ== | base64 -d > marked.txt";
    await this.#console.ok(script);
    await run("sh", ["-c", script], this.#kubectl);
    await this.#ok("apply -f volume.yaml");
    let round = 0;
    const namespace = (side: Side) => `judge-${seed}-${round}-${side}`;
    const remove = () => this.#ok(`delete namespace ${namespace("real")} ${namespace("ours")} --wait=false`);
    await this.#populate(namespace);
    await this.#useNamespaces(namespace("real"), namespace("real"));
    for (const line of [...linesOf(readingForms), ...describedKinds.map((kind) => `describe ${kind}`)]) {
      await this.#compareReading(line);
    }
    await this.#useNamespaces(namespace("real"), namespace("ours"));
    for (const line of linesOf(changingForms)) {
      if (/\bpatch\b/.test(line)) await this.#awaitRest(namespace("real"));
      this.#compare(line, await this.#run("real", line), await this.#run("ours", line), true);
      const real = await comparableObjectsIn(this.#console.subject, namespace("real"));
      const ours = await comparableObjectsIn(this.#console.subject, namespace("ours"));
      if (real === ours) continue;
      this.#note(`the objects after ${line}`, real, ours);
      // New objects keep one difference from showing in all later lines.
      await remove();
      round++;
      await this.#populate(namespace);
    }
    await remove();
    await this.#ok("delete -f volume.yaml");
  }

  async #populate(namespace: (side: Side) => string): Promise<void> {
    const names = [namespace("real"), namespace("ours")] as const;
    for (
      const line of [
        "wait sa/default --for=create",
        "apply -f all.yaml",
        "rollout status deploy/web",
        "wait pod/solo --for=condition=Ready",
      ]
    ) {
      for (const name of names) {
        if (line.startsWith("wait sa")) await this.#ok(`create namespace ${name}`);
        await this.#ok(`${line} -n ${name}`);
      }
    }
    await this.#useNamespaces(...names);
  }

  /** The real kubectl says "patched" of a patch without effect if a controller writes between its two requests. */
  async #awaitRest(namespace: string): Promise<void> {
    const { transport, platform } = this.#console.subject;
    const client = createRestClient(transport, { encoding: "json", userAgent: "judge" });
    let before = "";
    await poll(platform, { timeoutMs: 30_000, intervalMs: 500 }, async () => {
      const now = JSON.stringify((await client.list(deployments, { namespace })).items);
      const isSame = now === before;
      before = now;
      return isSame;
    });
  }

  async #useNamespaces(real: string, ours: string): Promise<void> {
    await this.#ok(`config set-context --current --namespace=${real}`);
    await this.#console.ok(`kubectl config set-context --current --namespace=${ours}`);
  }

  async #compareReading(line: string): Promise<void> {
    for (let attempt = 1;; attempt++) {
      const [real, ours] = await Promise.all([this.#run("real", line), this.#run("ours", line)]);
      const isSame = comparableResult(line, real, false) === comparableResult(line, ours, false);
      if (isSame || attempt === readingAttempts) return this.#compare(line, real, ours, false);
    }
  }

  #compare(line: string, real: Result, ours: Result, isSeparate: boolean): void {
    const expected = comparableResult(line, real, isSeparate);
    const actual = comparableResult(line, ours, isSeparate);
    this.counts.lines++;
    if (real.code === 0) this.counts.successful++;
    if (expected === actual) return;
    // The console checks the output format first, whereas kubectl may report another mistake of the same line.
    const isRefused = refusal.test(ours.stderr);
    // A refusal would suggest that the installed version has such a flag.
    const isUnknownFlag = /unknown (shorthand )?flag/.test(real.stderr);
    if (isRefused && !isUnknownFlag && real.code !== 0 && ours.code === real.code) this.counts.refused++;
    else this.#note(line, expected, actual);
  }

  #note(what: string, real: string, ours: string): void {
    this.differences.push(`# ${what}\n${unifiedDiff(real.split("\n"), ours.split("\n"))}`);
  }

  async #writeFiles(texts: ReadonlyMap<string, string>): Promise<void> {
    for (const [name, text] of texts) {
      this.#console.files.set(name, text);
      await Deno.writeTextFile(`${this.#kubectl.cwd}/${name}`, text);
    }
  }

  async #run(side: Side, line: string): Promise<Result> {
    const { program, ...options } = this.#kubectl;
    if (side === "real") return await run("sh", ["-c", `"$0" ${line}`, program], options);
    return await resultIn(this.#console, line);
  }

  async #ok(line: string): Promise<void> {
    const { code, stderr } = await this.#run("real", line);
    if (code !== 0) throw new Error(`kubectl ${line}: ${stderr}`);
  }

  [Symbol.dispose](): void {
    this.#console[Symbol.dispose]();
  }
}
