import { asStrings, isRecord, text as textOf } from "../../base/json.ts";
import { signalNumber } from "../syscalls/signals.ts";
import { BuildError } from "./errors.ts";
import { normalizedParts } from "./files/source.ts";
import type { Command, Instruction, NameValuePair } from "./dockerfile/types.ts";

/** The `config` section of an image's configuration, including unknown fields. */
export type RunConfig = Readonly<Record<string, unknown>>;

const defaultPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** The configuration of an image that is built `FROM scratch`, as Docker makes it. */
export const emptyConfig: RunConfig = { Env: [defaultPath], WorkingDir: "/" };

export function withDefaultPath(config: RunConfig): RunConfig {
  return environmentOf(config).has("PATH") ? config : { ...config, Env: [...asStrings(config.Env), defaultPath] };
}

const defaultShell = ["/bin/sh", "-c"];

export function environmentOf(config: RunConfig): Map<string, string> {
  return new Map(
    asStrings(config.Env).map((line) => {
      const at = line.indexOf("=");
      return at < 0 ? [line, ""] : [line.slice(0, at), line.slice(at + 1)];
    }),
  );
}

export function withEnvironment(config: RunConfig, pairs: readonly NameValuePair[]): RunConfig {
  const values = new Map([...environmentOf(config), ...pairs]);
  return { ...config, Env: [...values].map(([name, value]) => `${name}=${value}`) };
}

export function workingDirectoryOf(config: RunConfig): string {
  return textOf(config.WorkingDir) || "/";
}

export function argvOf(config: RunConfig, command: Command): string[] {
  if (command.kind === "exec") return [...command.argv];
  const shell = asStrings(config.Shell);
  return [...(shell.length === 0 ? defaultShell : shell), command.text];
}

export function absolutePath(path: string, from: string): string {
  return `/${normalizedParts(path.startsWith("/") ? path : `${from}/${path}`).join("/")}`;
}

interface Context {
  readonly expand: (word: string) => string;
  /** Whether this stage set CMD itself. ENTRYPOINT resets only an inherited CMD. */
  readonly hasOwnCommand: boolean;
}

/** Applies an instruction that only changes the configuration, and returns null for any other. @throws {BuildError} */
export function applyConfigInstruction(
  config: RunConfig,
  instruction: Instruction,
  context: Context,
): RunConfig | null {
  const { expand } = context;
  switch (instruction.kind) {
    case "label":
      return { ...config, Labels: mergeSorted(config.Labels, instruction.pairs.map((pair) => pair.map(expand))) };
    case "workdir": {
      // As in BuildKit, an absolute path is recorded as it is written.
      const path = expand(instruction.value) || workingDirectoryOf(config);
      return { ...config, WorkingDir: path.startsWith("/") ? path : absolutePath(path, workingDirectoryOf(config)) };
    }
    case "user":
      return { ...config, User: expand(instruction.value) };
    case "stopsignal":
      return { ...config, StopSignal: signalIn(expand(instruction.value), instruction.line) };
    case "cmd":
      return { ...config, Cmd: argvOf(config, instruction.command) };
    case "entrypoint": {
      const { Cmd, ...rest } = config;
      const keptCommand = context.hasOwnCommand && Cmd !== undefined ? { Cmd } : {};
      return { ...rest, ...keptCommand, Entrypoint: argvOf(config, instruction.command) };
    }
    case "shell":
      return { ...config, Shell: instruction.argv };
    case "expose": {
      const ports = instruction.words.flatMap((word) => expand(word).split(/\s+/)).filter((port) => port !== "");
      return {
        ...config,
        ExposedPorts: mergeSorted(
          config.ExposedPorts,
          ports.flatMap((port) => portsIn(port, instruction.line)).map((port) => [port, {}]),
        ),
      };
    }
    case "volume": {
      const paths = instruction.words.map(expand);
      if (paths.includes("")) throw new BuildError(instruction.line, `${instruction.text}: a path is empty`);
      return { ...config, Volumes: mergeSorted(config.Volumes, paths.map((path) => [path, {}])) };
    }
    case "healthcheck":
      return { ...config, Healthcheck: { Test: instruction.check.test, ...instruction.check.numbers } };
    case "onbuild":
      return { ...config, OnBuild: [...asStrings(config.OnBuild), instruction.trigger] };
    default:
      return null;
  }
}

/** Merges `pairs` into a record. Keys are sorted so that equal contents serialize identically. */
function mergeSorted(before: unknown, pairs: readonly (readonly unknown[])[]): Record<string, unknown> {
  const all = new Map<string, unknown>(isRecord(before) ? Object.entries(before) : []);
  for (const [name, value] of pairs) all.set(String(name), value);
  return Object.fromEntries([...all].sort(([a], [b]) => a < b ? -1 : 1));
}

/** Parses an EXPOSE port as Docker does: ranges are expanded, and the host port in `8080:80` is ignored. */
function portsIn(text: string, line: number): string[] {
  const [, first = "", last = first, protocol = "tcp"] = /^(?:\S*:)?(\d{1,5})(?:-(\d{1,5}))?(?:\/(\w+))?$/.exec(text) ??
    [];
  const isPort = (port: string) => port !== "" && Number(port) < 65_536;
  if (
    !isPort(first) || !isPort(last) || Number(last) < Number(first) ||
    !["tcp", "udp", "sctp"].includes(protocol.toLowerCase())
  ) {
    throw new BuildError(line, `EXPOSE ${text}: a port is 80, 53/udp or 8000-8010`);
  }
  return Array.from(
    { length: Number(last) - Number(first) + 1 },
    (_, i) => `${Number(first) + i}/${protocol.toLowerCase()}`,
  );
}

function signalIn(text: string, line: number): string {
  if (signalNumber(text) !== null) return text;
  throw new BuildError(line, `STOPSIGNAL ${text}: a signal is SIGTERM or 15`);
}
