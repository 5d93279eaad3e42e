/** The commands that the terminal has besides those of its shell and of the modelled network. */
import type { Node } from "../../../api/gen/types.ts";
import { runChaos } from "./chaos.ts";
import { helpText } from "./help.ts";
import { runKubectl } from "./kubectl/kubectl.ts";
import { CommandError, type ConsoleContext, needsInstalledVersion } from "./types.ts";

/** @returns the exit code @throws CommandError */
export type ConsoleCommand = (words: readonly string[], context: ConsoleContext) => Promise<number>;

/** A shell's exit code for a command that it cannot find. */
const notFoundCode = 127;

async function sauropod([verb, ...words]: readonly string[], context: ConsoleContext): Promise<number> {
  if (verb === "chaos") return await runChaos(words, context);
  throw needsInstalledVersion(`The command sauropod ${verb ?? ""}`.trim(), notFoundCode);
}

async function help(_words: readonly string[], context: ConsoleContext): Promise<number> {
  context.print(helpText(context));
  return 0;
}

/** Tutorials write `$(minikube ip)` for the address of a node. */
async function minikube(words: readonly string[], context: ConsoleContext): Promise<number> {
  const addressOf = ({ status }: Readonly<Node>) =>
    status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
  const address = context.view.nodes.list().map(addressOf).toSorted()[0];
  if (words.join(" ") !== "ip" || address === undefined) {
    throw new CommandError(
      "minikube is not available in this console, whose cluster is already running. Only `minikube ip` works, and prints a node's address.",
    );
  }
  context.print(address);
  return 0;
}

async function editor([path, ...others]: readonly string[], context: ConsoleContext): Promise<number> {
  const { name } = context.process;
  if (path === undefined || others.length > 0 || /^[-+]/.test(path)) {
    throw new CommandError(
      `This use of ${name} is not available in this console. Type ${name} and the name of one file.`,
    );
  }
  await context.edit(path);
  return 0;
}

export const consoleCommands: Readonly<Record<string, ConsoleCommand>> = {
  kubectl: runKubectl,
  k: runKubectl,
  chaos: runChaos,
  sauropod,
  help,
  minikube,
  vi: editor,
  vim: editor,
  nano: editor,
};
