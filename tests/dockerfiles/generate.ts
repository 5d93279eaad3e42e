/** Generates a Dockerfile, and one or two builds of it. */
import { type Choose, chooser } from "../kit/random.ts";
import { oneOf, rarely } from "./choices.ts";
import { edits } from "./context.ts";
import {
  argInstruction,
  artifacts,
  configInstruction,
  copyInstruction,
  mistake,
  placeInstruction,
  runInstruction,
  type Scope,
} from "./instructions.ts";

export interface Build {
  readonly args: Readonly<Record<string, string>>;
  readonly ignore: string;
  readonly target: string;
  readonly edit: keyof typeof edits;
  readonly noCache: boolean;
}

export interface Case {
  readonly dockerfile: string;
  /** The builds run in turn, and share a cache. */
  readonly builds: readonly Build[];
}

export const secrets: Readonly<Record<string, string>> = { token: "s3cret" };
/** The content of this file is new whenever its step runs. */
export const stampPath = "tmp/stamp";

export function generateCase(seed: number): Case {
  const pick = chooser(seed);
  const stageNames = [...pick([], [], ["build"], ["build"], ["deps", "build"], ["build", "unused"]), "final"];
  const first: Build = {
    args: generateArgs(pick),
    ignore: rarely(pick, 3, generateIgnore(pick), ""),
    target: rarely(pick, 8, pick(...stageNames), ""),
    edit: "none",
    noCache: false,
  };
  const second = oneOf<Partial<Build>>(
    pick,
    () => pick({}, { noCache: true }),
    () => ({ edit: pick(...Object.keys(edits) as (keyof typeof edits)[]) }),
    () => pick({ args: generateArgs(pick) }, { ignore: generateIgnore(pick) }),
  );
  const builds = rarely(pick, 3, [first, { ...first, ...second }], [first]);
  // Each builder may reuse more than the other after a change, so only builds without one get a stamp.
  const hasStamp = builds.length > 1 && Object.keys(second).every((key) => key === "noCache");
  return { dockerfile: respell(pick, generateLines(seed, pick, stageNames, hasStamp)), builds };
}

function generateLines(seed: number, pick: Choose, stageNames: readonly string[], hasStamp: boolean): string[] {
  const lines = ["ARG BASE=base:1", ...Array.from({ length: pick(0, 0, 1, 2) }, () => argInstruction(pick))];
  const shells = new Map([["scratch", false]]);
  const sources: string[] = [];
  for (const [index, name] of stageNames.entries()) {
    const earlier = stageNames.slice(0, index);
    const from = pick(
      "base:1",
      "base:1",
      "$BASE",
      "${BASE}",
      "service:1",
      "onbuild:1",
      "scratch",
      ...earlier,
      ...earlier,
    );
    const hasShell = shells.get(from) ?? true;
    const platform = rarely(pick, 8, pick("--platform=$BUILDPLATFORM ", "--platform=${TARGETPLATFORM} "), "");
    lines.push(`FROM ${platform}${from} ${pick("AS", "as")} ${rarely(pick, 8, name.toUpperCase(), name)}`);
    shells.set(name, hasShell);
    const hasArtifacts = hasShell && name !== "final" && name !== "unused" && !sources.includes(from);
    if (hasArtifacts) lines.push("USER root", artifacts);
    for (let left = name === "final" ? pick(3, 5, 7, 9) : pick(1, 2, 4); left > 0; left--) {
      const scope: Scope = { seed, pick, id: lines.length, hasShell, sources };
      const draw = pick(
        ...[configInstruction, configInstruction, configInstruction, copyInstruction, copyInstruction, copyInstruction],
        ...[placeInstruction, ...hasShell ? [runInstruction, runInstruction] : []],
      );
      const isMistake = rarely(pick, name === "unused" ? 4 : 70, true, false);
      const line = isMistake ? mistake(scope) : draw(scope);
      // A trigger is one instruction. It is also stored as text, so it must not have the web server's port.
      const canWait = !isMistake && !/^MAINTAINER|\nRUN|\n {2}|\/\/127\./.test(line);
      lines.push(canWait ? rarely(pick, 14, `ONBUILD ${line}`, line) : line);
    }
    if (hasArtifacts) sources.push(name);
    if (hasShell && hasStamp && name === "final") lines.push(`RUN cat /proc/sys/kernel/random/uuid >/${stampPath}`);
  }
  return lines;
}

/** Joins the instructions in one of the spellings that mean the same. */
function respell(pick: Choose, lines: readonly string[]): string {
  const text = lines.map((line) =>
    rarely(
      pick,
      10,
      pick(`  ${line}`, `\n# a comment\n${line}`, line.replace(/^\w+/, (word) => word.toLowerCase())),
      line,
    )
  ).join("\n");
  const withBackticks = `# escape=\`\n${text.replaceAll("\\\n  ", "`\n  ")}\n`;
  const unusual = [text, `\ufeff${text}\n`, `${text}\n`.replaceAll("\n", "\r\n"), withBackticks];
  return rarely(pick, 5, pick(...unusual), `${text}\n`);
}

function generateArgs(pick: Choose): Record<string, string> {
  const all = [
    ["MODE", pick("given", "two words", "$NAME")],
    ["VERSION", "v2.0.1"],
    ["DIR", pick("d", "d/e")],
    ["EMPTY", ""],
    pick(["BASE", "service:1"], ["HTTP_PROXY", "http://127.0.0.1:1"], ["no_proxy", "localhost"], ["TARGETOS", "given"]),
  ];
  return Object.fromEntries(all.filter(() => pick(true, false, false)));
}

function generateIgnore(pick: Choose): string {
  const rule = () =>
    pick(
      ...["node_modules", "**/*.md", "*.md\n!README.md", ".*", "/src/lib/deep/", "src/*_test.go", "# a.txt", "**/b.js"],
      ...[
        "packages\n!packages/*/package.json",
        "node_modules/**\n!**/index.js",
        "./rootfs/tmp",
        "  *.key  ",
        "*/*/*.md",
      ],
      ...["src/lib/*\n!src/lib/util.go", "conf/app.conf", "**/empty", "[R-S]*.md", "src/lib/**", "**.conf"],
    );
  return Array.from({ length: pick(1, 2, 3) }, rule).join(pick("\n", "\r\n"));
}
