/** The part of the model that needs the shell, and is loaded with it. */
import { Bash } from "just-bash";
import { withoutSystemDirectory } from "../shell/paths.ts";
import { ownUtilityNames } from "../shell/programs.ts";
import { builtIns, otherBuiltIns, unsupportedSyntax, utilities } from "../shell/support.ts";
import { literalOf, nodesOf, type Script } from "../shell/syntax.ts";
import type { Image } from "./images.ts";

export { runProcess, Shell } from "../shell/mod.ts";

const parser = new Bash({ commands: [], defenseInDepth: false });
const shells: readonly string[] = ["sh", "ash", "bash"];
const provided: ReadonlySet<string> = new Set([
  ...shells,
  ...builtIns,
  ...utilities,
  ...ownUtilityNames,
  "exec",
  "wait",
]);

/** Returns what a command is seen to need that is not modelled. The rest is found when it runs. */
export function unknownPartsOf([path = "", flags = "", text = ""]: readonly string[], image: Image): string[] {
  const isMissing = (name: string) =>
    !provided.has(name) && !Object.hasOwn(image.programs, name) && !name.includes("/");
  const name = withoutSystemDirectory(path);
  if (image.lacks(name)) return [];
  if (isMissing(name)) return [`the command ${path}`];
  const script = shells.includes(name) && /^-\w*c\w*$/.test(flags) ? parse(text) : undefined;
  if (script === undefined) return [];
  const nodes = nodesOf(script);
  const functions = new Set(nodes.flatMap((node) => node.type === "FunctionDef" ? node.name : []));
  const commands = nodes.flatMap((node) => node.type === "SimpleCommand" ? literalOf(node.name) ?? [] : [])
    .filter((each) => isMissing(each) && !functions.has(each) && (otherBuiltIns.has(each) || !image.lacks(each)));
  const syntax = unsupportedSyntax(script, name === "bash" ? name : image.sh);
  return [...syntax === undefined ? [] : [syntax], ...commands.map((each) => `the command ${each}`)];
}

function parse(text: string): Script | undefined {
  try {
    return parser.transform(text).ast;
  } catch {
    // The shell reports the syntax error when the container runs.
    return undefined;
  }
}
