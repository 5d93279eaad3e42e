import type { Heredoc } from "./statements.ts";

/** A Dockerfile as it is meant. Words are as they stand: what variables say is known when a stage comes to them. */
export interface Dockerfile {
  /** The escape character. */
  readonly escape: string;
  /** `ARG` before the first `FROM`. */
  readonly args: readonly Argument[];
  readonly stages: readonly Stage[];
  /** Warnings about probable mistakes. */
  readonly notes: readonly string[];
}

export interface Stage {
  readonly line: number;
  /** The image or stage that it begins with. */
  readonly from: string;
  /** `linux/arm64`; "": this machine's. */
  readonly platform: string;
  /** "" when it has none. */
  readonly name: string;
  readonly instructions: readonly Instruction[];
}

export interface Argument {
  readonly line: number;
  readonly name: string;
  /** Null: it has no value of its own. */
  readonly value: string | null;
}

/** A command in exec form, as a list of words, or in shell form, as one line. */
export type Command = { readonly kind: "exec"; readonly argv: readonly string[] } | {
  readonly kind: "shell";
  readonly text: string;
};

export type Pair = readonly [name: string, value: string];

/** A mount that exists during one RUN, and never in the image. */
export interface RunMount {
  readonly kind: "bind" | "cache" | "secret" | "tmpfs";
  /** The options under their canonical names: `target`, `source`, `ro`. */
  readonly options: Readonly<Partial<Record<string, string>>>;
}

export interface CopyInstruction {
  readonly kind: "copy" | "add";
  readonly sources: readonly string[];
  readonly target: string;
  /** A stage or an image; "": the directory that is built. */
  readonly from: string;
  /** The digest that ADD demands of a download, `sha256:...`; "" accepts any content. */
  readonly checksum: string;
  /** Whether archives become what is in them; null: those that need not be fetched, by ADD. */
  readonly unpack: boolean | null;
  readonly chown: string;
  readonly chmod: string;
  /** Each source keeps the directories that lead to it. */
  readonly parents: boolean;
  /** Patterns of what is left out. */
  readonly exclude: readonly string[];
  readonly heredocs: readonly Heredoc[];
}

export interface Healthcheck {
  /** As docker writes it: `["CMD-SHELL", "..."]`, `["NONE"]`. */
  readonly test: readonly string[];
  /** `Interval`, `Timeout` and so on, in nanoseconds, and `Retries`. */
  readonly numbers: Readonly<Record<string, number>>;
}

export type Instruction =
  & {
    readonly line: number;
    /** For people: keyword and what follows it. */
    readonly text: string;
  }
  & (
    | { readonly kind: "arg"; readonly args: readonly Argument[] }
    | { readonly kind: "env" | "label"; readonly pairs: readonly Pair[] }
    | {
      readonly kind: "run";
      readonly command: Command;
      readonly heredocs: readonly Heredoc[];
      readonly mounts: readonly RunMount[];
      /** Without any network but its own loopback. */
      readonly isAlone: boolean;
    }
    | CopyInstruction
    | { readonly kind: "workdir" | "user" | "stopsignal" | "maintainer"; readonly value: string }
    | { readonly kind: "cmd" | "entrypoint"; readonly command: Command }
    | { readonly kind: "shell"; readonly argv: readonly string[] }
    | { readonly kind: "expose" | "volume"; readonly words: readonly string[] }
    | { readonly kind: "healthcheck"; readonly check: Healthcheck }
    /** An instruction for stages that begin with this image, as it stands. */
    | { readonly kind: "onbuild"; readonly trigger: string }
  );
