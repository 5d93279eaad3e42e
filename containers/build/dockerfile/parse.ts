import { goDurationMs } from "../../../base/go_duration.ts";
import { BuildError } from "../errors.ts";
import { parseStringArray, readStatements, type Statement } from "./statements.ts";
import type {
  Argument,
  Command,
  CopyInstruction,
  Dockerfile,
  Healthcheck,
  Instruction,
  NameValuePair,
  RunMount,
  Stage,
} from "./types.ts";
import { splitWords } from "./words.ts";

const optionsOf: Readonly<Record<RunMount["kind"], readonly string[]>> = {
  bind: ["target", "source", "from", "ro", "rw"],
  cache: ["target", "id", "sharing", "ro", "rw", "mode", "uid", "gid"],
  secret: ["target", "id", "source", "env", "required", "mode", "uid", "gid"],
  tmpfs: ["target", "size", "ro", "rw"],
};
const aliases: ReadonlyMap<string, string> = new Map([
  ["dst", "target"],
  ["destination", "target"],
  ["src", "source"],
  ["readonly", "ro"],
  ["readwrite", "rw"],
]);

/** Parses a Dockerfile. @throws {BuildError} with the line number and a suggested fix */
export function parseDockerfile(text: string): Dockerfile {
  const { escape, statements } = readStatements(text);
  const notes: string[] = [];
  const args: Argument[] = [];
  const stages: (Stage & { readonly instructions: Instruction[] })[] = [];
  for (const statement of statements) {
    const reader = new Reader(statement, escape, notes);
    if (statement.keyword === "FROM") {
      const stage = reader.from();
      if (stage.name !== "" && stages.some(({ name }) => name === stage.name)) {
        reader.fail(`there is a stage ${stage.name} already: give this one another name`);
      }
      stages.push({ ...stage, instructions: [] });
      continue;
    }
    const instruction = reader.instruction();
    const stage = stages.at(-1);
    if (stage !== undefined) stage.instructions.push(instruction);
    else if (instruction.kind === "arg") args.push(...instruction.args);
    else reader.fail(`${statement.keyword} comes before the first FROM, where only ARG is allowed`);
  }
  if (stages.length === 0) throw new BuildError(0, "the Dockerfile has no FROM: begin with FROM scratch, or an image");
  return { escape, args, stages, notes };
}

const unsupportedFlags: Readonly<Record<string, string>> = {
  "ADD --keep-git-dir": "RUN git clone",
};
const keywords = [
  ..."ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL STOPSIGNAL".split(" "),
  "USER",
  "VOLUME",
  "WORKDIR",
];
const notOnBuild = ["FROM", "MAINTAINER", "ONBUILD"];

/** Parses an ONBUILD instruction of a base image. @param line the line to report in errors @throws {BuildError} */
export function parseOnBuildTrigger(trigger: string, line: number): Instruction {
  try {
    const { statements, escape } = readStatements(trigger);
    const [statement, ...more] = statements;
    if (statement === undefined || more.length > 0) throw new BuildError(line, "it takes one instruction");
    if (notOnBuild.includes(statement.keyword)) throw new BuildError(line, `${statement.keyword} cannot wait for that`);
    return new Reader({ ...statement, line }, escape, []).instruction();
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    const reason = error.message.replace(/^line \d+: /, "");
    throw new BuildError(line, `ONBUILD ${trigger.split("\n")[0]?.slice(0, 80)}: ${reason}`, { cause: error });
  }
}

type InstructionBody = Instruction extends infer Each ? Each extends unknown ? Omit<Each, "line" | "text"> : never
  : never;

class Reader {
  readonly #statement: Statement;
  readonly #escape: string;
  readonly #notes: string[];
  readonly #flags = new Map<string, string[]>();

  constructor(statement: Statement, escape: string, notes: string[]) {
    this.#statement = statement;
    this.#escape = escape;
    this.#notes = notes;
    for (const { name, value } of statement.flags) this.#flags.getOrInsert(name, []).push(value);
  }

  fail(why: string): never {
    throw new BuildError(this.#statement.line, why);
  }

  from(): Omit<Stage, "instructions"> {
    const { line, rest } = this.#statement;
    const [from = "", as = "AS", name = "", ...more] = splitWords(rest, this.#escape);
    const platform = this.#flag("platform");
    this.#noMoreFlags();
    if (from === "" || as.toUpperCase() !== "AS" || more.length > 0 || (name === "" && / as\s*$/i.test(rest))) {
      this.fail("FROM takes an image, and a name for the stage: FROM node:22 AS build");
    }
    if (name !== "" && !/^[a-z][a-z0-9_.-]*$/i.test(name)) {
      this.fail(`${name} cannot be a stage's name: it takes letters, digits, and - _ . after the first letter`);
    }
    if (name.toLowerCase() === "scratch") this.fail("scratch is the empty image: give the stage another name");
    return { line, from, platform, name: name.toLowerCase() };
  }

  instruction(): Instruction {
    const { line, keyword, rest } = this.#statement;
    if (!keywords.includes(keyword)) {
      this.fail(`${keyword.slice(0, 40)} is no instruction: there are ${keywords.join(", ")}`);
    }
    const flagTexts = this.#statement.flags.map(({ name, value }) => `--${name}${value === "" ? "" : `=${value}`}`);
    const heredocTexts = this.#statement.heredocs.map(({ name, content }) => `\n${content}${name}`);
    const text = [keyword, ...flagTexts, rest].join(" ").trim() + heredocTexts.join("");
    if (rest === "") this.fail(`${keyword} requires an argument`);
    const instruction: Instruction = { line, text, ...this.#parseBody(keyword) };
    this.#noMoreFlags();
    return instruction;
  }

  #parseBody(keyword: string): InstructionBody {
    const { rest, heredocs } = this.#statement;
    switch (keyword) {
      case "ARG":
        return { kind: "arg", args: this.#arguments() };
      case "ENV":
        return { kind: "env", pairs: this.#pairs() };
      case "LABEL":
        return { kind: "label", pairs: this.#pairs() };
      case "RUN":
        if (!["", "sandbox"].includes(this.#flag("security"))) {
          this.fail("RUN --security is not supported: containers of a build have the usual rights: leave it out");
        }
        return {
          kind: "run",
          command: this.#command(),
          heredocs,
          mounts: this.#mounts(),
          isAlone: this.#isNetworkDisabled(),
        };
      case "COPY":
        return { kind: "copy", ...this.#copy() };
      case "ADD":
        return { kind: "add", ...this.#copy() };
      case "WORKDIR":
        return { kind: "workdir", value: rest };
      case "USER":
        return { kind: "user", value: rest };
      case "STOPSIGNAL":
        return { kind: "stopsignal", value: rest };
      case "MAINTAINER":
        return { kind: "maintainer", value: rest };
      case "CMD":
        return { kind: "cmd", command: this.#command() };
      case "ENTRYPOINT":
        return { kind: "entrypoint", command: this.#command() };
      case "SHELL":
        return { kind: "shell", argv: this.#shell() };
      case "EXPOSE":
        return { kind: "expose", words: splitWords(rest, this.#escape) };
      case "VOLUME":
        return { kind: "volume", words: parseStringArray(rest) ?? splitWords(rest, this.#escape) };
      case "ONBUILD":
        return { kind: "onbuild", trigger: this.#trigger() };
      default:
        return { kind: "healthcheck", check: this.#healthcheck() };
    }
  }

  /** Returns the ONBUILD trigger, validated here so that errors do not surface in a derived image's build. */
  #trigger(): string {
    const { rest, line, heredocs } = this.#statement;
    const trigger = rest + heredocs.map(({ name, content }) => `\n${content}${name}`).join("");
    parseOnBuildTrigger(trigger, line);
    return trigger;
  }

  /** Consumes a flag and returns its value. Flags left unconsumed are reported as unsupported. */
  #flag(name: string): string {
    const [value = "", ...others] = this.#flagValues(name);
    if (others.length > 0) this.fail(`--${name} is given twice`);
    return value;
  }

  #flagValues(name: string): string[] {
    const values = this.#flags.get(name) ?? [];
    this.#flags.delete(name);
    return values;
  }

  #noMoreFlags(): void {
    const { keyword } = this.#statement;
    for (const name of this.#flags.keys()) {
      const alternative = unsupportedFlags[`${keyword} --${name}`] ?? "leave it out";
      this.fail(`${keyword} --${name} is not supported: ${alternative}`);
    }
  }

  #command(): Command {
    const { rest, line, keyword } = this.#statement;
    const argv = parseStringArray(rest);
    if (argv !== null) return { kind: "exec", argv };
    if (/^\[.*\]$/s.test(rest) && rest.includes("'")) {
      this.#notes.push(`line ${line}: ${keyword} is no JSON, and goes to the shell as it is: write "..." for '...'`);
    }
    return { kind: "shell", text: rest };
  }

  #shell(): string[] {
    const argv = parseStringArray(this.#statement.rest);
    return argv === null || argv.length === 0 ? this.fail('SHELL takes a list: SHELL ["/bin/bash", "-c"]') : argv;
  }

  #arguments(): Argument[] {
    const { line, rest } = this.#statement;
    return splitWords(rest, this.#escape).map((word) => {
      const at = word.indexOf("=");
      const name = at < 0 ? word : word.slice(0, at);
      if (name === "") this.fail(`${word} has no name: write ARG NAME=value`);
      return { line, name, value: at < 0 ? null : word.slice(at + 1) };
    });
  }

  /** Parses `A=1 B=2`, or the legacy form `A rest of the line`. */
  #pairs(): NameValuePair[] {
    const { keyword, rest } = this.#statement;
    const words = splitWords(rest, this.#escape);
    const [first = ""] = words;
    if (!first.includes("=")) {
      if (words.length < 2) this.fail(`${keyword} ${first} has no value: write ${keyword} ${first}=value`);
      return [[first, rest.slice(first.length).trim()]];
    }
    return words.map((word) => {
      const at = word.indexOf("=");
      if (at < 0) this.fail(`${word} has no = : write ${keyword} NAME="a value with blanks"`);
      if (at === 0) this.fail(`${word} has no name: write ${keyword} NAME=value`);
      return [word.slice(0, at), word.slice(at + 1)];
    });
  }

  #copy(): Omit<CopyInstruction, "kind"> {
    const { keyword, rest, heredocs } = this.#statement;
    const words = parseStringArray(rest) ?? splitWords(rest, this.#escape);
    const target = words.at(-1) ?? "";
    if (words.length < 2) this.fail(`${keyword} takes what to copy, and where to: ${keyword} . /app`);
    this.#flag("link"); // Ignored: it only affects caching.
    return {
      sources: words.slice(0, -1),
      target,
      from: keyword === "COPY" ? this.#flag("from") : "",
      chown: this.#flag("chown"),
      chmod: this.#flag("chmod"),
      parents: keyword === "COPY" && this.#booleanFlag("parents") === true,
      exclude: this.#flagValues("exclude"),
      checksum: keyword === "ADD" ? this.#flag("checksum") : "",
      unpack: keyword === "ADD" ? this.#booleanFlag("unpack") : false,
      heredocs,
    };
  }

  /** Consumes a boolean flag such as `--unpack` or `--unpack=false`. Returns null if it is absent. */
  #booleanFlag(name: string): boolean | null {
    if (!this.#flags.has(name)) return null;
    const value = this.#flag(name).toLowerCase();
    if (!["", "true", "false"].includes(value)) this.fail(`--${name}=${value}: it is true or false`);
    return value !== "false";
  }

  #isNetworkDisabled(): boolean {
    const network = this.#flag("network");
    if (!["", "default", "host", "none"].includes(network)) {
      this.fail(`RUN --network=${network}: it is default, host or none`);
    }
    return network === "none";
  }

  #mounts(): RunMount[] {
    return this.#flagValues("mount").map(parseMount).map((mount) =>
      typeof mount === "string" ? this.fail(mount) : mount
    );
  }

  #healthcheck(): Healthcheck {
    const { rest } = this.#statement;
    const numbers: Record<string, number> = {};
    for (const [flag, name] of Object.entries(healthDurations)) {
      const value = this.#flag(flag);
      if (value === "") continue;
      if (!/^([0-9.]+(ns|us|µs|ms|s|m|h))+$/.test(value)) this.fail(`--${flag}=${value} is not a duration such as 30s`);
      numbers[name] = Math.round(goDurationMs(value) * 1e6);
    }
    const retries = this.#flag("retries");
    if (retries !== "") {
      if (!/^\d{1,9}$/.test(retries)) this.fail(`--retries=${retries} is no number`);
      numbers.Retries = Number(retries);
    }
    const [kind = "", ...words] = rest.split(/\s+/);
    if (kind.toUpperCase() === "NONE" && words.length === 0) return { test: ["NONE"], numbers: {} };
    const command = rest.slice(kind.length).trim();
    if (kind.toUpperCase() !== "CMD" || command === "") {
      this.fail("HEALTHCHECK takes CMD and a command, or NONE: HEALTHCHECK CMD wget -q localhost");
    }
    const argv = parseStringArray(command);
    return { test: argv === null ? ["CMD-SHELL", command] : ["CMD", ...argv], numbers };
  }
}

const healthDurations = {
  "interval": "Interval",
  "timeout": "Timeout",
  "start-period": "StartPeriod",
  "start-interval": "StartInterval",
} as const;

/** Parses the value of `RUN --mount`. @returns the mount, or an error message */
function parseMount(text: string): RunMount | string {
  const { type: kind = "bind", ...options } = Object.fromEntries(
    text.split(",").filter((option) => option !== "").map((option): NameValuePair => {
      const [name = "", ...value] = option.split("=");
      return [aliases.get(name.toLowerCase()) ?? name.toLowerCase(), value.join("=")];
    }),
  );
  if (kind !== "bind" && kind !== "cache" && kind !== "secret" && kind !== "tmpfs") {
    return `RUN --mount=type=${kind} is not supported: there are bind, cache, secret and tmpfs`;
  }
  const unknown = Object.keys(options).find((name) => !optionsOf[kind].includes(name));
  if (unknown !== undefined) {
    return `RUN --mount=type=${kind} does not support ${unknown}: it takes ${optionsOf[kind].join(", ")}`;
  }
  if (kind === "secret" && !(options.id || options.source || options.target)) {
    return `RUN --mount=${text}: it wants id=NAME`;
  }
  if (kind !== "secret" && !options.target) return `RUN --mount=${text}: it wants target=/a/directory`;
  return { kind, options };
}
