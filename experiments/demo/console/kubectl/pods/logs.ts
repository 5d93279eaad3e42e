import type { Pod } from "../../../../../api/gen/types.ts";
import { allContainers } from "../../../../../api/pods.ts";
import { badRequest } from "../../../../../api/status.ts";
import { isNotFound } from "../../../../../client/errors.ts";
import type { ContainerHandle, ContainerLogLine } from "../../../images/types.ts";
import { containerStatus } from "../container_status.ts";
import { kubectlError } from "../errors.ts";
import { selectObjects, selectorFlag } from "../selection.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { containerFlag, containerName, modelOf, podOf, readTarget } from "./container.ts";

/** These are kubectl's defaults. */
const selectorTail = 10;
const maxFollowed = 5;

export const logs: KubectlCommand = {
  summary: "print what a container has written",
  examples: ["logs deployment/web", "logs -l app=web --tail=5 --prefix"],
  flags: {
    ...containerFlag,
    ...selectorFlag,
    follow: { short: "-f" },
    previous: { short: "-p" },
    tail: { value: "<lines>" },
    since: { value: "<duration>" },
    timestamps: {},
    prefix: {},
    allContainers: {},
  },
  async run(session) {
    const { given } = session;
    const tail = session.integer("tail") ?? (given.text("selector") ? selectorTail : -1);
    if (tail < -1) throw kubectlError("--tail must be greater than or equal to -1");
    const inline = given.operands[1];
    const flagged = given.text("container");
    if (inline && flagged) throw kubectlError("only one of -c or an inline [CONTAINER] arg is allowed");
    if (given.isSet("allContainers") && (inline || flagged)) {
      throw kubectlError(`--all-containers=true should not be specified with container name ${inline || flagged}`);
    }
    const sinceMs = session.now - (session.durationMs("since") || Infinity);
    const sources = (await choosePods(session)).flatMap((pod) => {
      const names = given.isSet("allContainers")
        ? allContainers(pod.spec).map(({ name }) => name)
        : [containerName(session, pod, given.operands[1])];
      return names.map((name) => ({ pod, name }));
    });
    if (given.isSet("follow") && sources.length > maxFollowed) {
      throw kubectlError(
        `you are attempting to follow ${sources.length} log streams, but maximum allowed concurrency is ${maxFollowed}, use --max-log-requests to increase the limit`,
      );
    }
    const opened = sources.map(({ pod, name }) => {
      const container = instanceOf(session, pod, name);
      const prefix = given.isSet("prefix") ? `[pod/${pod.metadata?.name}/${name}] ` : "";
      const write = ({ atMs, text }: ContainerLogLine) =>
        session.write(
          prefix + (given.isSet("timestamps") ? new Date(atMs).toISOString().replace("Z", "000000Z ") : "") + text,
        );
      const lines = container?.log().filter(({ atMs }) => atMs >= sinceMs) ?? [];
      lines.slice(tail < 0 ? 0 : Math.max(0, lines.length - tail)).forEach(write);
      return { container, write };
    });
    if (!given.isSet("follow")) return;
    await Promise.all(opened.map(({ container, write }) => container?.follow(write, session.context.signal)));
  },
};

async function choosePods(session: KubectlSession): Promise<Pod[]> {
  const { given, namespace } = session;
  const [word] = given.operands;
  if (given.text("selector")) {
    if (word !== undefined) throw session.usageError("only a selector (-l) or a POD name is allowed");
    const found = await selectObjects<Pod>(session, ["pods"]);
    if (found.length === 0) session.printError(`No resources found in ${namespace} namespace.`);
    return found.map(({ object }) => object);
  }
  if (word === undefined || given.operands.length > 2) {
    throw session.usageError(
      "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a required argument for the logs command",
    );
  }
  const target = await readTarget(session, word).catch((error) => {
    throw isNotFound(error)
      ? kubectlError(`error from server (NotFound): ${error.message} in namespace "${namespace}"`)
      : error;
  });
  const { pod, count } = await podOf(session, target, "get the logs from");
  if (count > 1) session.printError(`Found ${count} pods, using pod/${pod.metadata?.name}`);
  return [pod];
}

/** Chooses the instance as the kubelet does. A pod without a node has no log, which is no error. */
function instanceOf(session: KubectlSession, pod: Pod, name: string): ContainerHandle | undefined {
  if (!allContainers(pod.spec).some((each) => each.name === name)) {
    throw kubectlError(`container ${name} is not valid for pod ${pod.metadata?.name}`);
  }
  if (!pod.spec?.nodeName) return undefined;
  const model = modelOf(session, pod);
  const { state, lastState, containerID } = containerStatus(pod, name) ?? {};
  const isPrevious = session.given.isSet("previous");
  const id = isPrevious || state?.waiting ? lastState?.terminated?.containerID : containerID;
  const subject = `container "${name}" in pod "${pod.metadata?.name}"`;
  if (id === undefined) {
    if (isPrevious) throw badRequest(`previous terminated ${subject} not found`);
    const reason = state?.waiting?.reason ?? "ContainerCreating";
    const text =
      { ErrImagePull: "image can't be pulled", ImagePullBackOff: "trying and failing to pull image" }[reason];
    throw badRequest(`${subject} is waiting to start: ${text ?? reason}`);
  }
  const container = model.container(id);
  if (container === undefined) session.write(`unable to retrieve container logs for ${id}`);
  return container;
}
