import type { Json } from "../../../../../api/json_value.ts";
import { pods, services } from "../../../../../api/resources.ts";
import { parseImage } from "../../../../../base/image_name.ts";
import { needsInstalledVersion } from "../../types.ts";
import { generated } from "../create/generator.ts";
import { kubectlError } from "../errors.ts";
import { formatOf } from "../output/printer.ts";
import type { Found } from "../selection.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { parseLabels, portNumber, splitPair, unlessEmpty } from "../values.ts";
import { writeFlags, Writer } from "../writer.ts";
import { attachToNewPod } from "./attach.ts";
import { modelOf } from "./container.ts";
import { interactiveFlags } from "./interactive.ts";

export const run: KubectlCommand = {
  summary: "run an image in a single pod",
  examples: ["run single --image=nginx", "run test --image=busybox --rm -it --restart=Never -- sh"],
  flags: {
    ...writeFlags,
    ...interactiveFlags,
    image: { value: "<image>" },
    imagePullPolicy: { value: "Always|IfNotPresent|Never" },
    restart: { value: "Always|OnFailure|Never" },
    env: { value: "<name=value>" },
    labels: { short: "-l", value: "<key=value,...>" },
    port: { value: "<port>" },
    command: {},
    expose: {},
    attach: {},
    rm: {},
  },
  required: ["image"],
  async run(session) {
    const { given } = session;
    const writer = new Writer(session);
    const [name] = given.operands;
    if (name === undefined) throw session.usageError("NAME is required for run");
    const attaches = given.isSet(given.text("attach") === undefined ? "stdin" : "attach");
    validate(session, attaches, writer);
    const labels = parseLabels(given.text("labels"));
    const selector = labels ?? { run: name };
    const spec = {
      containers: [containerOf(session, name)],
      dnsPolicy: "ClusterFirst",
      restartPolicy: given.text("restart") || "Always",
    };
    const pod = await writer.create(
      generated(session, pods, name, { metadata: { labels: selector }, spec, status: {} }),
    );
    const others: Found[] = [];
    await session.attempt(async () => {
      if (!given.isSet("expose")) return;
      const port = Number(given.text("port"));
      const service = await writer.create(generated(session, services, name, {
        metadata: { labels },
        spec: { selector, ports: [{ port, protocol: "TCP", targetPort: port }] },
        status: { loadBalancer: {} },
      }));
      others.push(service);
      writer.report(service, "created");
      if (formatOf(session).format === "yaml") session.print("---");
    });
    if (attaches) await attachToNewPod(session, pod, others);
    else writer.report(pod, "created");
  },
};

function validate(session: KubectlSession, attaches: boolean, { dryRun }: Writer): void {
  const { given } = session;
  const [image = "", restart, pullPolicy] = ["image", "restart", "imagePullPolicy"].map((flag) => given.text(flag));
  if (parseImage(image) === null) throw kubectlError(`Invalid image name "${image}": invalid reference format`);
  const rules: [isBroken: unknown, message: string][] = [
    [given.isSet("tty") && !given.isSet("stdin"), "-i/--stdin is required for containers with -t/--tty=true"],
    [given.isSet("expose") && !given.text("port"), "--port must be set when exposing a service"],
    [restart && !["Always", "OnFailure", "Never"].includes(restart), `invalid restart policy: ${restart}`],
    [given.isSet("rm") && !attaches, "--rm should only be used for attached containers"],
    [
      attaches && dryRun !== "none",
      "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)",
    ],
    [
      pullPolicy && !["Always", "IfNotPresent", "Never"].includes(pullPolicy),
      `invalid image pull policy: ${pullPolicy}`,
    ],
  ];
  for (const [isBroken, message] of rules) if (isBroken) throw session.usageError(message);
  if (attaches) modelOf(session);
  if (attaches && given.isSet("stdin") && session.context.stdin !== "") {
    throw needsInstalledVersion("A pipe into kubectl run");
  }
}

function containerOf({ given }: KubectlSession, name: string): Json {
  const env = given.all("env").map((pair) => {
    const [name, value] = splitPair(pair);
    if (name === "" || value === undefined) throw kubectlError(`invalid env: ${pair}`);
    return { name, value: value || undefined };
  });
  const port = given.text("port");
  return {
    name,
    image: given.text("image"),
    imagePullPolicy: given.text("imagePullPolicy") || undefined,
    [given.isSet("command") ? "command" : "args"]: unlessEmpty(given.operands.slice(1)),
    env: unlessEmpty(env),
    ports: port ? [{ containerPort: portNumber(port) }] : undefined,
    resources: {},
    ...given.isSet("stdin") && { stdin: true, stdinOnce: true },
    ...given.isSet("tty") && { tty: true },
  };
}
