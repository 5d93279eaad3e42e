/** Lists the commands whose whole outputs are recorded, and writes the files that they read. */
import { cp } from "node:fs/promises";
import { dirname } from "node:path";
import { parse, stringify } from "yaml";
import { readCorpus } from "../released/corpus.ts";
import { digestOf } from "./digest.ts";

export interface Case {
  /** The name of its recording. */
  readonly name: string;
  readonly args: readonly string[];
  writeInput(directory: string): Promise<void>;
}

/** The form of a file in `testdata/inputs`. Generated ones are JSON, and those written by hand are YAML. */
interface StoredInput {
  /** The arguments of each command, by the word that ends its case's name. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  /** The objects or the text of each file, by its path. */
  readonly files: Readonly<Record<string, readonly object[] | string>>;
}

const inputsDirectory = new URL("testdata/inputs/", import.meta.url);

export function allCases(): Case[] {
  return [...storedCases(), ...releasedCases()];
}

function storedCases(): Case[] {
  const fileNames = Array.from(Deno.readDirSync(inputsDirectory), ({ name }) => name).sort();
  return fileNames.flatMap((fileName) => {
    const text = Deno.readTextFileSync(new URL(fileName, inputsDirectory));
    const { commands, files }: StoredInput = fileName.endsWith(".json")
      ? JSON.parse(text)
      : parse(text, { merge: true });
    return Object.entries(commands).map(([word, args]) => ({
      name: fileName.replace(/\.(json|yaml)$/, `-${word}`),
      args: [...args, "--out", "out"],
      writeInput: (directory: string) => writeFiles(directory, files),
    }));
  });
}

async function writeFiles(directory: string, files: StoredInput["files"]): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await Deno.mkdir(dirname(`${directory}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${directory}/${path}`, typeof content === "string" ? content : fileText(path, content));
  }
}

/** A JSON file is a List, as kubectl prints it. The objects of a chart are rendered already, as Helm prints them. */
function fileText(path: string, objects: readonly object[]): string {
  if (path.endsWith(".json")) return JSON.stringify({ apiVersion: "v1", items: objects, kind: "List" }, null, 4);
  const source = /^chart\/.+\//.test(path) ? `# Source: ${path}\n` : "";
  return objects.map((each) => `---\n${source}${stringify(each, { aliasDuplicateObjects: false })}`).join("");
}

/** Returns each virtual `bench` and `chaos` command of the released commits once. It reads today's examples. */
function releasedCases(): Case[] {
  const commands = readCorpus().scenarios.flatMap(({ isVirtual, commands }) => isVirtual ? commands : [])
    .filter(([verb]) => verb === "bench" || verb === "chaos");
  return [...new Map(commands.map((args) => [args.join(" "), args]))].map(([text, args]) => {
    const verb = args[0] === "chaos" ? args[1] : args[0];
    const example = /([\w-]+)\.(yaml|csv|txt)/.exec(text)?.[1] ?? "generated";
    return {
      name: `released-${verb}-${example}-${digestOf(text).slice(0, 4)}`,
      args,
      writeInput: (directory: string) =>
        cp(new URL("../../examples", import.meta.url), `${directory}/examples`, { recursive: true }),
    };
  });
}
