/** Parses the value of `RUN --mount`. Variables in the options are expanded when the step runs. */
import type { RunMount } from "./types.ts";

/** The options of each type of mount. BuildKit also accepts the `ignored` ones, which get a note here. */
export const mountOptions: Readonly<
  Record<RunMount["kind"], { readonly used: readonly string[]; readonly ignored: readonly string[] }>
> = {
  bind: { used: ["target", "source", "from", "ro", "rw"], ignored: ["id"] },
  cache: { used: ["target", "id", "sharing", "ro", "rw", "mode", "uid", "gid"], ignored: [] },
  secret: { used: ["target", "id", "source", "env", "required", "mode", "uid", "gid"], ignored: ["ro", "rw"] },
  tmpfs: { used: ["target", "ro", "rw"], ignored: ["size", "id", "source"] },
};

const aliases: ReadonlyMap<string, string> = new Map([
  ["dst", "target"],
  ["destination", "target"],
  ["src", "source"],
  ["readonly", "ro"],
  ["readwrite", "rw"],
]);

function isMountKind(text: string): text is RunMount["kind"] {
  return Object.hasOwn(mountOptions, text);
}

/** @returns the mount, or why it cannot be used */
export function parseMount(text: string, note: (text: string) => void): RunMount | string {
  const given = new Map<string, string>();
  for (const option of text.split(",").filter((each) => each !== "")) {
    const [written = "", ...value] = option.split("=");
    const name = aliases.get(written.toLowerCase()) ?? written.toLowerCase();
    if (value.length === 0 && !["ro", "rw", "required"].includes(name)) {
      return `RUN --mount: ${written} has no value: write ${written}=VALUE`;
    }
    if (name === "ro" || name === "rw") given.delete(name === "ro" ? "rw" : "ro"); // The later one decides.
    given.set(name, value.join("="));
  }
  const { type = "bind", ...options } = Object.fromEntries(given);
  const kind = type.toLowerCase();
  if (!isMountKind(kind)) return `RUN --mount=type=${type} is not supported: there are bind, cache, secret and tmpfs`;
  const { used, ignored } = mountOptions[kind];
  for (const name of Object.keys(options).filter((each) => !used.includes(each))) {
    if (!ignored.includes(name)) {
      return `RUN --mount=type=${kind} does not support ${name}: it takes ${used.join(", ")}`;
    }
    note(`RUN --mount=type=${kind}: ${name} has no effect`);
  }
  if (kind === "secret" && !(options.id || options.source || options.target)) {
    return `RUN --mount=${text}: it wants id=NAME`;
  }
  if (kind === "secret" && options.id && options.source) {
    note("RUN --mount=type=secret: source has no effect beside id");
  }
  return { kind, options };
}
