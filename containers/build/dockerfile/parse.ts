import { goDurationMs } from "../../../base/go_duration.ts";
import { tryParseJson } from "../../../base/json.ts";
import { BuildError } from "../errors.ts";
import { parseMount } from "./mounts.ts";
import { parseStringArray, readStatements, type Statement } from "./statements.ts";
import type {
  Argument,
  Command,
  CopyInstruction,
  Dockerfile,
  Healthcheck,
  Instruction,
  NameValuePair,
  Stage,
} from "./types.ts";
import { splitWords } from "./words.ts";

const copyFlags = ["chown", "chmod", "exclude", "link"];

/** The flags of each instruction. Any other is refused. */
export const instructionFlags: Readonly<Partial<Record<string, readonly string[]>>> = {
  FROM: ["platform"],
  RUN: ["mount", "network", "security", "device"],
  COPY: [...copyFlags, "from", "parents"],
  ADD: [...copyFlags, "checksum", "unpack", "keep-git-dir"],
  HEALTHCHECK: ["interval", "timeout", "start-period", "start-interval", "retries"],
};

/** Parses a Dockerfile. @throws {BuildError} with the line number and a suggested fix */
export function parseDockerfile(text: string): Dockerfile {
  const { escape, directives, statements } = readStatements(text);
  const notes = new Map(directiveNotes(directives).map((note) => [note, note]));
  const args: Argument[] = [];
  const stages: (Stage & { readonly instructions: Instruction[] })[] = [];
  for (const statement of statements) {
    // A note that applies to several lines is given for the first.
    const reader = new Reader(statement, escape, (note) => notes.getOrInsert(note, `line ${statement.line}: ${note}`));
    if (statement.keyword === "FROM") {
      stages.push({ ...reader.from(), instructions: [] });
      continue;
    }
    const instruction = reader.instruction();
    const stage = stages.at(-1);
    if (stage !== undefined) stage.instructions.push(instruction);
    else if (instruction.kind === "arg") args.push(...instruction.args);
    else reader.fail(`${statement.keyword} comes before the first FROM, where only ARG is allowed`);
  }
  if (stages.length === 0) throw new BuildError(0, "the Dockerfile has no FROM: begin with FROM scratch, or an image");
  return { escape, args, stages, notes: [...notes.values()] };
}

/** Returns a note for each directive that asks for more than what this builder does anyway. */
function directiveNotes(directives: ReadonlyMap<string, string>): string[] {
  const syntax = directives.get("syntax");
  const isStandard = syntax === undefined || /(^|\/)docker\/dockerfile(-upstream)?([:@]|$)/.test(syntax);
  return [
    ...isStandard ? [] : [`# syntax=${syntax} has no effect: the file is read as a plain Dockerfile`],
    ...directives.has("check") ? ["# check= has no effect: there are no build checks"] : [],
  ];
}

const keywords = [
  ..."ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL STOPSIGNAL".split(" "),
  "USER",
  "VOLUME",
  "WORKDIR",
];
const notOnBuild = ["FROM", "MAINTAINER", "ONBUILD"];

/** Parses an ONBUILD instruction of a base image. @param line the line to report in errors @throws {BuildError} */
export function parseOnBuildTrigger(trigger: string, line: number, note: (text: string) => void): Instruction {
  try {
    const { statements, escape } = readStatements(trigger);
    const [statement, ...more] = statements;
    if (statement === undefined || more.length > 0) throw new BuildError(line, "it takes one instruction");
    if (notOnBuild.includes(statement.keyword)) throw new BuildError(line, `${statement.keyword} cannot wait for that`);
    return new Reader({ ...statement, line }, escape, note).instruction();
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
  readonly #note: (text: string) => void;

  constructor(statement: Statement, escape: string, note: (text: string) => void) {
    this.#statement = statement;
    this.#escape = escape;
    this.#note = note;
  }

  fail(why: string): never {
    throw new BuildError(this.#statement.line, why);
  }

  from(): Omit<Stage, "instructions"> {
    const { line, rest } = this.#statement;
    const [from = "", as = "AS", name = "", ...more] = splitWords(rest, this.#escape);
    this.#checkFlags();
    const platform = this.#flag("platform");
    if (from === "" || as.toUpperCase() !== "AS" || more.length > 0 || (name === "" && / as\s*$/i.test(rest))) {
      this.fail("FROM takes an image, and a name for the stage: FROM node:22 AS build");
    }
    if (name !== "" && !/^[a-z][a-z0-9_.-]*$/i.test(name)) {
      this.fail(`${name} cannot be a stage's name: it takes letters, digits, and - _ . after the first letter`);
    }
    return { line, from, platform, name: name.toLowerCase() };
  }

  instruction(): Instruction {
    const { line, keyword, rest } = this.#statement;
    if (!keywords.includes(keyword)) {
      this.fail(`${keyword.slice(0, 40)} is no instruction: there are ${keywords.join(", ")}`);
    }
    const flagTexts = this.#statement.flags.map(({ name, value }) => `--${name}${value === null ? "" : `=${value}`}`);
    const heredocTexts = this.#statement.heredocs.map(({ name, content }) => `\n${content}${name}`);
    const text = [keyword, ...flagTexts, rest].join(" ").trim() + heredocTexts.join("");
    if (rest === "" && !["RUN", "CMD", "ENTRYPOINT"].includes(keyword)) this.fail(`${keyword} requires an argument`);
    this.#checkFlags();
    return { line, text, ...this.#parseBody(keyword) };
  }

  #parseBody(keyword: string): InstructionBody {
    const { rest } = this.#statement;
    switch (keyword) {
      case "ARG":
        return { kind: "arg", args: this.#arguments() };
      case "ENV":
        return { kind: "env", pairs: this.#pairs() };
      case "LABEL":
        return { kind: "label", pairs: this.#pairs() };
      case "RUN":
        return this.#run();
      case "COPY":
        return { kind: "copy", ...this.#copy() };
      case "ADD":
        if (!this.#booleanFlag("keep-git-dir")) return { kind: "add", ...this.#copy() };
        return { kind: "unsupported", reason: "ADD --keep-git-dir is not supported: RUN git clone" };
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
        return { kind: "volume", words: this.#volumes() };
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
    parseOnBuildTrigger(trigger, line, this.#note);
    return trigger;
  }

  #checkFlags(): void {
    const { keyword, flags } = this.#statement;
    for (const { name } of flags) {
      if (!instructionFlags[keyword]?.includes(name)) this.fail(`${keyword} --${name} is not supported: leave it out`);
    }
  }

  /** Returns the value of a flag that may be given once, or "" if it is absent. */
  #flag(name: string): string {
    const [value = "", ...others] = this.#flagValues(name);
    if (others.length > 0) this.fail(`--${name} is given twice`);
    return value;
  }

  #flagValues(name: string): string[] {
    return this.#statement.flags.filter((flag) => flag.name === name)
      .map(({ value }) => value ?? this.fail(`--${name} has no value: write --${name}=VALUE`));
  }

  /** Returns a flag such as `--unpack` or `--unpack=false`, or null if it is absent. */
  #booleanFlag(name: string): boolean | null {
    const [flag, ...others] = this.#statement.flags.filter((each) => each.name === name);
    if (flag === undefined) return null;
    if (others.length > 0) this.fail(`--${name} is given twice`);
    const value = flag.value?.toLowerCase() || "true";
    return value === "true" || (value === "false" ? false : this.fail(`--${name}=${value}: it is true or false`));
  }

  /** Parses a JSON array, and returns null for any other text. */
  #list(text: string): string[] | null {
    const list = parseStringArray(text);
    if (list !== null || !text.startsWith("[") || !Array.isArray(tryParseJson(text))) return list;
    this.fail(`${this.#statement.keyword} takes a list of strings: put each item in double quotes`);
  }

  #command(): Command {
    const { rest, keyword } = this.#statement;
    const argv = this.#list(rest);
    if (argv !== null) return { kind: "exec", argv };
    if (/^\[.*\]$/s.test(rest) && rest.includes("'")) {
      this.#note(`${keyword} is no JSON, and goes to the shell as it is: write "..." for '...'`);
    }
    return { kind: "shell", text: rest };
  }

  #run(): InstructionBody {
    const { heredocs, flags } = this.#statement;
    const command = this.#command();
    const isAlone = this.#isNetworkDisabled();
    const parsed = this.#flagValues("mount").map((text) => parseMount(text, this.#note));
    const reasons = parsed.filter((mount) => typeof mount === "string");
    if (!["", "sandbox"].includes(this.#flag("security"))) {
      reasons.push("RUN --security is not supported: containers of a build have the usual rights: leave it out");
    }
    if (flags.some(({ name }) => name === "device")) reasons.push("RUN --device is not supported: leave it out");
    const [reason] = reasons;
    if (reason !== undefined) return { kind: "unsupported", reason };
    return { kind: "run", command, heredocs, mounts: parsed.filter((mount) => typeof mount !== "string"), isAlone };
  }

  #volumes(): string[] {
    const { rest } = this.#statement;
    const words = this.#list(rest)?.map((word) => word.trim()) ?? splitWords(rest, this.#escape);
    return words.length > 0 ? words : this.fail("VOLUME takes a path: VOLUME /data");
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
    const words = this.#list(rest) ?? splitWords(rest, this.#escape);
    const target = words.at(-1) ?? "";
    if (words.length < 2) this.fail(`${keyword} takes what to copy, and where to: ${keyword} . /app`);
    if (this.#booleanFlag("link")) this.#note("--link has no effect: this is a plain copy");
    return {
      sources: words.slice(0, -1),
      target,
      from: this.#flag("from"),
      chown: this.#flag("chown"),
      chmod: this.#flag("chmod"),
      parents: this.#booleanFlag("parents") === true,
      exclude: this.#flagValues("exclude"),
      checksum: this.#flag("checksum"),
      unpack: keyword === "ADD" ? this.#booleanFlag("unpack") : false,
      heredocs,
    };
  }

  #isNetworkDisabled(): boolean {
    const network = this.#flag("network");
    if (!["", "default", "host", "none"].includes(network)) {
      this.fail(`RUN --network=${network}: it is default, host or none`);
    }
    return network === "none";
  }

  #healthcheck(): Healthcheck {
    const { rest } = this.#statement;
    const numbers: Record<string, number> = {};
    for (const [flag, name] of Object.entries(healthDurations)) {
      const value = this.#flag(flag);
      if (value === "" || value === "0") continue;
      if (!/^((\d+(\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h))+$/.test(value)) {
        this.fail(`--${flag}=${value} is not a duration such as 30s`);
      }
      numbers[name] = Math.round(goDurationMs(value) * 1e6);
    }
    const retries = this.#flag("retries");
    if (retries !== "") {
      if (!/^\d{1,9}$/.test(retries)) this.fail(`--retries=${retries} is no number`);
      numbers.Retries = Number(retries);
    }
    const [kind = "", ...words] = rest.split(/\s+/);
    if (kind.toUpperCase() === "NONE" && words.length === 0) {
      if (this.#statement.flags.length > 0) this.#note("the flags of HEALTHCHECK NONE have no effect");
      return { test: ["NONE"], numbers: {} };
    }
    const command = rest.slice(kind.length).trim();
    const argv = this.#list(command);
    if (kind.toUpperCase() !== "CMD" || (argv ?? command).length === 0) {
      this.fail("HEALTHCHECK takes CMD and a command, or NONE: HEALTHCHECK CMD wget -q localhost");
    }
    return { test: argv === null ? ["CMD-SHELL", command] : ["CMD", ...argv], numbers };
  }
}

const healthDurations = {
  "interval": "Interval",
  "timeout": "Timeout",
  "start-period": "StartPeriod",
  "start-interval": "StartInterval",
} as const;
