import type { Heredoc } from "./statements.ts";

/** A parsed Dockerfile. Variables are left unexpanded until their stage is built. */
export interface Dockerfile {
  readonly escape: string;
  /** The `ARG` instructions before the first `FROM`. */
  readonly args: readonly Argument[];
  readonly stages: readonly Stage[];
  readonly notes: readonly string[];
}

export interface Stage {
  readonly line: number;
  readonly from: string;
  /** A platform such as `linux/arm64`; "" means the host's. */
  readonly platform: string;
  /** Empty for an unnamed stage. */
  readonly name: string;
  readonly instructions: readonly Instruction[];
}

export interface Argument {
  readonly line: number;
  readonly name: string;
  /** The default value, or null if there is none. */
  readonly value: string | null;
}

/** A command in exec form, as a list of words, or in shell form, as one line. */
export type Command = { readonly kind: "exec"; readonly argv: readonly string[] } | {
  readonly kind: "shell";
  readonly text: string;
};

export type NameValuePair = readonly [name: string, value: string];

export interface RunMount {
  readonly kind: "bind" | "cache" | "secret" | "tmpfs";
  /** The options under their canonical names: `target`, `source`, `ro`. */
  readonly options: Readonly<Partial<Record<string, string>>>;
}

export interface CopyInstruction {
  readonly kind: "copy" | "add";
  readonly sources: readonly string[];
  readonly target: string;
  /** The source stage or image; "" means the build context. */
  readonly from: string;
  /** The digest that ADD demands of a download, `sha256:...`; "" accepts any content. */
  readonly checksum: string;
  /** Whether to extract archives. Null selects ADD's default: local archives only. */
  readonly unpack: boolean | null;
  readonly chown: string;
  readonly chmod: string;
  /** Whether to preserve the parent directories of each source (`--parents`). */
  readonly parents: boolean;
  readonly exclude: readonly string[];
  readonly heredocs: readonly Heredoc[];
}

export interface Healthcheck {
  /** The test in Docker's format: `["CMD-SHELL", "..."]` or `["NONE"]`. */
  readonly test: readonly string[];
  /** `Interval`, `Timeout` and so on, in nanoseconds, and `Retries`. */
  readonly numbers: Readonly<Record<string, number>>;
}

export type Instruction =
  & {
    readonly line: number;
    readonly text: string;
  }
  & (
    | { readonly kind: "arg"; readonly args: readonly Argument[] }
    | { readonly kind: "env" | "label"; readonly pairs: readonly NameValuePair[] }
    | {
      readonly kind: "run";
      readonly command: Command;
      readonly heredocs: readonly Heredoc[];
      readonly mounts: readonly RunMount[];
      /** True for `--network=none`: the command gets only a loopback interface. */
      readonly isAlone: boolean;
    }
    | CopyInstruction
    | { readonly kind: "workdir" | "user" | "stopsignal" | "maintainer"; readonly value: string }
    | { readonly kind: "cmd" | "entrypoint"; readonly command: Command }
    | { readonly kind: "shell"; readonly argv: readonly string[] }
    | { readonly kind: "expose" | "volume"; readonly words: readonly string[] }
    | { readonly kind: "healthcheck"; readonly check: Healthcheck }
    /** An unparsed instruction to run in stages that use this image as their base. */
    | { readonly kind: "onbuild"; readonly trigger: string }
    /** An instruction that BuildKit would parse, but that cannot run here. It only fails a build that needs its stage. */
    | { readonly kind: "unsupported"; readonly reason: string }
  );
