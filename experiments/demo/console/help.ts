import { chaosHelp } from "./chaos.ts";
import { kubectlHelp } from "./kubectl/kubectl.ts";
import type { ConsoleContext } from "./types.ts";

export function helpText({ files, subject }: ConsoleContext): string {
  return [
    kubectlHelp(),
    files.size === 0 ? "There are no files for -f." : `The files for -f are ${[...files.keys()].join(", ")}.`,
    "The shell is bash, with pipes, variables, loops, here-documents and utilities such as cat, grep, sed, base64 and jq.",
    "curl reaches the addresses of nodes, pods and Services. Names of Services work only inside pods.",
    chaosHelp(subject),
    "The examples use the names of the built-in application. Add --help to a command to see its flags. Every other command needs the installed version of Sauropod.",
  ].join("\n\n");
}
