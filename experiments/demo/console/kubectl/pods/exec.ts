import { allContainers, isPodTerminal } from "../../../../../api/pods.ts";
import { badRequest } from "../../../../../api/status.ts";
import { CommandError } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlCommand } from "../session.ts";
import { containerFlag, containerName, containerStatus, modelOf, podOf, readTarget } from "./container.ts";
import { enterShell, interactiveFlags } from "./interactive.ts";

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
    if (isPodTerminal(pod)) {
      throw kubectlError(`cannot exec into a container in a completed pod; current phase is ${pod.status?.phase}`);
    }
    const name = containerName(session, pod);
    if (!allContainers(pod.spec).some((each) => each.name === name)) {
      throw badRequest(`container ${name} is not valid for pod ${pod.metadata?.name}`);
    }
    if (!pod.spec?.nodeName) throw badRequest(`pod ${pod.metadata?.name} does not have a host assigned`);
    const container = modelOf(session, pod).container(containerStatus(pod, name)?.containerID);
    if (!container?.isRunning) {
      throw kubectlError(`Internal error occurred: unable to upgrade connection: container not found ("${name}")`);
    }
    const stdin = given.isSet("stdin") ? process.stdin : "";
    const opensShell = given.isSet("stdin") && stdin === "" &&
      /^(\/usr)?(\/bin\/)?([bd]?a)?sh$/.test(command.join(" "));
    try {
      if (opensShell) enterShell(session, container.openShell(command.join("")), requireSuccess);
      else {requireSuccess(
          await container.exec(command, { ...process, stdin }, { hasTty: given.isSet("stdin") && given.isSet("tty") }),
        );}
    } catch (error) {
      if (error instanceof CommandError || !(error instanceof Error)) throw error;
      throw kubectlError(
        `${error.message.includes("not modelled") ? "" : "Internal error occurred: "}${error.message}`,
      );
    }
  },
};

function requireSuccess(code: number): void {
  if (code !== 0) throw new CommandError(`command terminated with exit code ${code}`, code);
}
