import type { Pair, RunMount } from "./types.ts";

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

/** Parses the value of `RUN --mount`. @returns the mount, or an error message */
export function parseMount(text: string): RunMount | string {
  const { type: kind = "bind", ...options } = Object.fromEntries(
    text.split(",").filter((option) => option !== "").map((option): Pair => {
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
