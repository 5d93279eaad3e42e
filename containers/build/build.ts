import { fullName, parseImage } from "../../base/image_name.ts";
import { asStrings, isRecord } from "../../base/json.ts";
import type { Archives, Disk } from "../../platform/mod.ts";
import type { FileTree } from "../../platform/archives.ts";
import type { HostPlatform } from "../images/host_platform.ts";
import type { ImageMaker, ImagePlan } from "../images/maker.ts";
import { ImageError, type ImageStore, type StoredImage } from "../images/types.ts";
import { expandWordAtLine, globalArgsOf, isProxyArg, predefinedArgs, sourceDateEpochOf } from "./args.ts";
import { emptyConfig, withDefaultPath } from "./config.ts";
import { executeCopyStep } from "./copy_step.ts";
import { parseDockerfile, parseOnBuildTrigger } from "./dockerfile/parse.ts";
import type { Argument, Dockerfile, Instruction, Stage } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { IgnoreRules, withoutIgnored } from "./files/ignore.ts";
import { LayeredFiles } from "./files/layers.ts";
import type { SourceFiles } from "./files/source.ts";
import { rootOwnedView } from "./layers/copy.ts";
import { type BuildHost, executeRunStep } from "./run_step.ts";
import { type BuildContext, StageState } from "./stage.ts";
import { openStepCache } from "./steps.ts";

export interface BuildRequest {
  readonly directory: string;
  readonly dockerfile: string;
  /** The content of .dockerignore, or "". */
  readonly ignore: string;
  readonly names: readonly string[];
  readonly args: ReadonlyMap<string, string>;
  /** The name or index of the stage to build; "" means the last stage. */
  readonly target: string;
  readonly noCache: boolean;
  readonly secrets?: ReadonlyMap<string, Uint8Array>;
  /** The target platform, such as `linux/amd64`. It must match the host's. */
  readonly platform?: string;
  readonly signal?: AbortSignal;
}

export interface BuildDeps {
  readonly disk: Disk;
  readonly archives: Archives;
  readonly images: ImageStore & ImageMaker;
  readonly platform: HostPlatform;
  readonly directory: string;
  /** Null if this host cannot run containers, in which case RUN fails. */
  readonly machine: Omit<BuildHost, "onOutput" | "directory" | "disk"> | null;
  readonly report: BuildReporter;
}

export interface BuildReporter {
  step(step: { readonly number: number; readonly total: number; readonly text: string }): void;
  done(how: "cached" | "made"): void;
  output(bytes: Uint8Array): void;
  note(text: string): void;
}

/** Builds an image from a Dockerfile. @throws {BuildError | ImageError} */
export async function buildImage(parts: BuildDeps, request: BuildRequest): Promise<StoredImage> {
  const dockerfile = parseDockerfile(request.dockerfile);
  const names = request.names.map((name) => {
    const parsed = parseImage(name);
    if (parsed === null || parsed.digest !== "") {
      throw new ImageError("invalidName", `${JSON.stringify(name)} cannot be an image's name: write app:1`);
    }
    return fullName(parsed);
  });
  const ignored = new IgnoreRules(request.ignore);
  for (const note of dockerfile.notes) parts.report.note(note);
  const predefined = predefinedArgs(parts.platform, request.target || (dockerfile.stages.at(-1)?.name ?? ""));
  const globalArgs = globalArgsOf(dockerfile, predefined, request.args);
  const trees = new Map<string, FileTree>();
  const openLayer = (directory: string) => {
    return trees.getOrInsertComputed(directory, () => parts.archives.openTree(directory));
  };
  try {
    return await parts.images.make(async (made) => {
      const buildContext: BuildContext = {
        archives: parts.archives,
        parts: made,
        cache: openStepCache(parts.disk, `${parts.directory}/steps.json`, made),
        noCache: request.noCache,
        escape: dockerfile.escape,
        args: request.args,
        secrets: request.secrets ?? new Map(),
        globalArgs,
        latest: sourceDateEpochOf(new Map([...globalArgs, ...request.args])),
        emptiedCaches: new Set(),
        openLayer,
        note: (line, text) => parts.report.note(`line ${line}: ${text}`),
      };
      const context = withoutIgnored(ignored, rootOwnedView(openLayer(request.directory)));
      return await new Build(parts, request, dockerfile, buildContext, context).run(names);
    });
  } finally {
    for (const tree of trees.values()) tree.close();
  }
}

class Build {
  readonly #parts: BuildDeps;
  readonly #request: BuildRequest;
  readonly #dockerfile: Dockerfile;
  readonly #buildContext: BuildContext;
  readonly #context: SourceFiles;
  readonly #builtStages = new Map<Stage, StageState>();
  /** The names of all build arguments declared so far, in any stage. */
  readonly #declaredArgs: Set<string>;
  #stepNumber = 0;
  #totalSteps = 0;

  constructor(
    parts: BuildDeps,
    request: BuildRequest,
    dockerfile: Dockerfile,
    buildContext: BuildContext,
    context: SourceFiles,
  ) {
    this.#parts = parts;
    this.#request = request;
    this.#dockerfile = dockerfile;
    this.#buildContext = buildContext;
    this.#context = context;
    const { args, stages } = dockerfile;
    const all = [...args, ...stages.flatMap(({ instructions }) => instructions.flatMap(argsIn))];
    this.#declaredArgs = new Set([
      ...all.map(({ name }) => name),
      ...buildContext.globalArgs.keys(),
      "SOURCE_DATE_EPOCH",
    ]);
  }

  async run(names: readonly string[]): Promise<StoredImage> {
    this.#checkPlatform(this.#request.platform ?? "", 0);
    const target = this.#target();
    const needed = this.#requiredStages(target);
    for (const { instructions } of needed) {
      this.#totalSteps += 1 + instructions.length;
      instructions.forEach(requireSupported);
    }
    for (const stage of this.#dockerfile.stages) if (needed.has(stage)) await this.#planOfStage(stage, target);
    for (const name of this.#request.args.keys()) {
      if (this.#declaredArgs.has(name) || isProxyArg(name)) continue;
      this.#parts.report.note(`--build-arg ${name}: there is no ARG ${name} in the Dockerfile`);
    }
    return await this.#buildContext.parts.finish(await this.#planOfStage(target, target), names);
  }

  /** Builds a stage once and returns its plan. @param target the stage whose image the caller creates and tags */
  async #planOfStage(stage: Stage, target: Stage | null): Promise<ImagePlan> {
    const done = this.#builtStages.get(stage);
    if (done !== undefined) return done.plan;
    const { state, triggers } = await this.#beginStage(stage);
    let isComplete = false;
    try {
      for (const instruction of [...triggers, ...stage.instructions]) {
        this.#request.signal?.throwIfAborted();
        this.#step(instruction.text);
        this.#parts.report.done(await this.#execute(stage, state, instruction));
      }
      isComplete = true;
    } finally {
      // Save intermediate and failed stages as untagged images, so that the next build can reuse their layers.
      if (!(isComplete && stage === target) && state.plan.layers.length > 0) {
        await this.#buildContext.parts.finish(state.plan, []);
      }
    }
    this.#builtStages.set(stage, state);
    return state.plan;
  }

  #step(text: string): void {
    this.#parts.report.step({ number: ++this.#stepNumber, total: this.#totalSteps, text });
  }

  #target(): Stage {
    const { stages } = this.#dockerfile;
    const { target } = this.#request;
    const found = target === "" ? stages.at(-1) : this.#stageNamed(target, stages.length);
    if (found !== undefined) return found;
    const names = stages.map(({ name }, index) => name === "" ? String(index) : name);
    throw new BuildError(0, `there is no stage ${target}: --target takes one of ${names.join(", ")}`);
  }

  /** Finds a stage by name or index. @param before only stages with a lower index are visible */
  #stageNamed(name: string, before: number): Stage | undefined {
    const stages = this.#dockerfile.stages.slice(0, before);
    return stages.findLast((stage) => stage.name !== "" && stage.name === name.toLowerCase()) ??
      (/^\d{1,5}$/.test(name) ? stages[Number(name)] : undefined);
  }

  #requiredStages(target: Stage): Set<Stage> {
    const needed = new Set<Stage>();
    const pendingStages = [target];
    for (let stage = pendingStages.pop(); stage !== undefined; stage = pendingStages.pop()) {
      if (needed.has(stage)) continue;
      needed.add(stage);
      const index = this.#dockerfile.stages.indexOf(stage);
      const copied = stage.instructions.flatMap((each) =>
        each.kind === "copy"
          ? [each.from]
          : each.kind === "run"
          ? each.mounts.map(({ options }) => options.from ?? "")
          : []
      );
      for (const name of [this.#globalValue(stage.from, stage.line), ...copied]) {
        const found = name === "" ? undefined : this.#stageNamed(name, index);
        if (found !== undefined) pendingStages.push(found);
      }
    }
    return needed;
  }

  #globalValue(word: string, line: number): string {
    const { globalArgs, escape } = this.#buildContext;
    return expandWordAtLine(word, escape, (name) => globalArgs.get(name), line);
  }

  async #beginStage(stage: Stage): Promise<{ readonly state: StageState; readonly triggers: readonly Instruction[] }> {
    const { line } = stage;
    const from = this.#globalValue(stage.from, line);
    const name = stage.name === "" ? "" : ` AS ${stage.name}`;
    this.#step(`FROM ${from}${name}`);
    if (from === "") throw new BuildError(line, `FROM ${stage.from} names no image: give the ARG before it a value`);
    this.#checkPlatform(this.#globalValue(stage.platform, line), line);
    const { document, layers } = await this.#planNamed(from, stage, line);
    this.#parts.report.done("cached");
    const { OnBuild, ...config } = isRecord(document.config) ? document.config : emptyConfig;
    // ONBUILD triggers run in this stage and are not inherited by later ones.
    const note = (text: string) => this.#buildContext.note(line, text);
    const triggers = asStrings(OnBuild).map((trigger) => parseOnBuildTrigger(trigger, line, note));
    triggers.forEach(requireSupported);
    this.#totalSteps += triggers.length;
    for (const { name } of triggers.flatMap(argsIn)) this.#declaredArgs.add(name);
    const base = this.#stageNamed(from, this.#dockerfile.stages.indexOf(stage));
    const variables = base === undefined ? undefined : this.#builtStages.get(base)?.variables;
    const plan = { document: { ...document, config: withDefaultPath(config) }, layers };
    return { state: new StageState(this.#buildContext, plan, variables), triggers };
  }

  /** Returns the plan of an earlier stage of that name, or else of the image. */
  async #planNamed(name: string, stage: Stage, line: number): Promise<ImagePlan> {
    const earlier = this.#stageNamed(name, this.#dockerfile.stages.indexOf(stage));
    return earlier === undefined ? await this.#planOf(name, line) : await this.#planOfStage(earlier, null);
  }

  #checkPlatform(platform: string, line: number): void {
    const { os, architecture } = this.#parts.platform;
    const spellings = [architecture, architecture === "arm64" ? "aarch64" : "x86_64"];
    const hostPlatforms = ["", "local", os, ...spellings.flatMap((name) => [name, `${os}/${name}`])];
    if (hostPlatforms.includes(platform.toLowerCase().replace(/\/v\d+$/, ""))) return;
    throw new BuildError(line, `--platform=${platform}: this machine builds for ${os}/${architecture} alone`);
  }

  async #planOf(image: string, line: number): Promise<ImagePlan> {
    const { os, architecture } = this.#parts.platform;
    const created = new Date((this.#buildContext.latest ?? 0) * 1000).toISOString().replace(".000", "");
    if (image === "scratch") {
      return { document: { created, architecture, os, config: emptyConfig, history: [] }, layers: [] };
    }
    const { images } = this.#parts;
    try {
      const { id } = await images.find(image) ??
        await images.pull(image, signalOption({ signal: this.#request.signal }));
      const { document, layers } = await this.#buildContext.parts.planOf(id);
      return { document: { ...document, created }, layers };
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      throw new BuildError(line, `${image}: ${error.message}`, { cause: error });
    }
  }

  async #execute(stage: Stage, state: StageState, instruction: Instruction): Promise<"cached" | "made"> {
    const { machine, report, disk, directory } = this.#parts;
    const filesOf = async (from: string) =>
      from === "" ? this.#context : await this.#filesOf(stage, from, instruction.line);
    if (instruction.kind === "copy" || instruction.kind === "add") {
      return await executeCopyStep(
        this.#buildContext,
        state,
        instruction,
        await filesOf(instruction.from),
        this.#request.signal,
      );
    }
    if (instruction.kind !== "run") {
      await state.configure(instruction);
      return "cached";
    }
    if (machine === null) {
      throw new BuildError(
        instruction.line,
        "RUN needs Linux, and either root or user namespaces (see cluster doctor); otherwise COPY what the command would produce",
      );
    }
    const all = { ...machine, disk, directory, onOutput: (bytes: Uint8Array) => report.output(bytes) };
    return await executeRunStep(this.#buildContext, state, instruction, all, filesOf, this.#request.signal);
  }

  async #filesOf(stage: Stage, name: string, line: number): Promise<SourceFiles> {
    const { stages } = this.#dockerfile;
    const isStage = /^\d{1,3}$/.test(name) || this.#stageNamed(name, stages.length) !== undefined;
    if (isStage && this.#stageNamed(name, stages.indexOf(stage)) === undefined) {
      throw new BuildError(line, `there is no stage ${name} before this one: files can only come from earlier stages`);
    }
    const { layers } = await this.#planNamed(name, stage, line);
    const trees = this.#buildContext.parts.directoriesOf(layers).reverse().map(this.#buildContext.openLayer);
    // A user who cannot give files to others owns all unpacked files, and that ID has no meaning in an image.
    return trees.every(({ keepsOwners }) => keepsOwners)
      ? new LayeredFiles(trees)
      : rootOwnedView(new LayeredFiles(trees));
  }
}

function requireSupported(instruction: Instruction): void {
  if (instruction.kind === "unsupported") throw new BuildError(instruction.line, instruction.reason);
}

function argsIn(instruction: Instruction): readonly Argument[] {
  return instruction.kind === "arg" ? instruction.args : [];
}

function signalOption({ signal }: { readonly signal: AbortSignal | undefined }): { readonly signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}
