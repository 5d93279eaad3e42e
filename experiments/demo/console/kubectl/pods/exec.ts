import { UnmodelledRequest } from "../../../images/not_modelled.ts";
import { CommandError } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlCommand } from "../session.ts";
import { containerFlag, podOf, readTarget, runningContainer } from "./container.ts";
import { enterShell, interactiveFlags } from "./interactive.ts";
import { redisPrompt } from "./redis_prompt.ts";

export const exec: KubectlCommand = {
  summary: "run a command or a shell in a container",
  examples: ["exec deployment/shop -- env", "exec -it deployment/shop -- sh"],
  flags: { ...containerFlag, ...interactiveFlags },
  async run(session) {
    const { given, context: { process } } = session;
    const [word, ...surplus] = given.beforeDashes;
    const command = given.afterDashes;
    if (surplus.length > 0) {
      throw session.usageError("exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead");
    }
    if (word === undefined) throw kubectlError("pod, type/name or --filename must be specified");
    if (command.length === 0) throw kubectlError("you must specify at least one command for the container");
    const { pod } = await podOf(session, await readTarget(session, word), "attach to");
    const container = runningContainer(session, pod);
    const stdin = given.isSet("stdin") ? process.stdin : "";
    const opensShell = given.isSet("stdin") && stdin === "" &&
      /^(\/usr)?(\/bin\/)?([bd]?a)?sh$/.test(command.join(" "));
    const hasTty = given.isSet("stdin") && given.isSet("tty") && stdin === "";
    const opensRedis = hasTty && command.join(" ") === "redis-cli";
    try {
      if (opensShell) return enterShell(session, container.openShell(command.join("")), requireSuccess);
      // An empty line makes redis-cli connect and do nothing else.
      requireSuccess(await container.exec(command, { ...process, stdin: opensRedis ? "\n" : stdin }, { hasTty }));
      if (opensRedis) enterShell(session, redisPrompt(container), requireSuccess);
    } catch (error) {
      if (error instanceof CommandError || !(error instanceof Error)) throw error;
      throw kubectlError(
        `${error instanceof UnmodelledRequest ? "" : "Internal error occurred: "}${error.message}`,
      );
    }
  },
};

function requireSuccess(code: number): void {
  if (code !== 0) throw new CommandError(`command terminated with exit code ${code}`, code);
}
