import type { CronJob } from "../../../../../api/gen/types.ts";
import type { Json } from "../../../../../api/json_value.ts";
import { generatedName } from "../../../../../api/names.ts";
import { cronJobs, deployments, jobs } from "../../../../../api/resources.ts";
import { CommandError } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import { selectObjects } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import { unlessEmpty } from "../values.ts";
import { generatorCommand } from "./generator.ts";

const image = { value: "<image>" };

export const createDeployment = generatorCommand({
  summary: "run an image in pods that are replaced when they fail",
  examples: ["create deployment shop --image=nginx", "create deployment shop --image=nginx --dry-run=client -o yaml"],
  flags: { image, replicas: { short: "-r", value: "<count>" }, port: { value: "<number>" } },
  required: ["image"],
  info: deployments,
  failure: "failed to create deployment: ",
  generate(session, name) {
    const images = session.given.list("image");
    const command = unlessEmpty(session.given.afterDashes);
    if (images.length > 1 && command) throw kubectlError("cannot specify multiple --image options and command");
    const containerPort = session.integer("port") ?? -1;
    const containers = images.map((image, at) => ({
      name: containerNameOf(session, image),
      image,
      command,
      ports: at === 0 && containerPort >= 0 ? [{ containerPort }] : undefined,
      resources: {},
    }));
    const metadata = { labels: { app: name } };
    const template = { metadata, spec: { containers } };
    const replicas = session.integer("replicas") ?? 1;
    return {
      metadata,
      spec: { replicas, selector: { matchLabels: metadata.labels }, strategy: {}, template },
      status: {},
    };
  },
});

/** kubectl adds a random suffix to a name in which it has to replace characters. */
function containerNameOf({ context: { subject: { platform } } }: KubectlSession, image: string): string {
  const name = image.replace(/^.*\//, "").replace(/[:@].*/, "");
  return /[_.]/.test(name)
    ? generatedName(`${name.replace(/[_.]/g, "-")}-`, (bound) => Math.floor(platform.random.next() * bound))
    : name;
}

function jobSpec({ given }: KubectlSession, name: string, restartPolicy: string): Json {
  const containers = [{ name, image: given.text("image"), command: unlessEmpty(given.afterDashes), resources: {} }];
  return { template: { metadata: {}, spec: { containers, restartPolicy } } };
}

export const createJob = generatorCommand({
  summary: "run a command until it succeeds",
  examples: ["create job hello --image=busybox -- echo hello", "create job now --from=cronjob/tick"],
  flags: { image, from: { value: "cronjob/<name>" } },
  info: jobs,
  failure: "failed to create job: ",
  async generate(session, name) {
    const from = session.given.text("from");
    if (!from === !session.given.text("image")) throw kubectlError("either --image or --from must be specified");
    if (!from) return { spec: jobSpec(session, name, "Never"), status: {} };
    if (session.given.afterDashes.length > 0) throw kubectlError("cannot specify --from and command");
    const [source] = await selectObjects<CronJob>(session, [from]);
    if (source === undefined) throw new CommandError(session.failures.splice(0).join("\n"));
    const { apiVersion, kind, metadata: owner, spec } = source.object;
    if (kind !== "CronJob") throw kubectlError(`unknown object type *${source.info.version}.${kind}`);
    const metadata = {
      annotations: { "cronjob.kubernetes.io/instantiate": "manual", ...spec?.jobTemplate.metadata?.annotations },
      labels: spec?.jobTemplate.metadata?.labels,
      ownerReferences: [{ apiVersion, kind, name: owner?.name, uid: owner?.uid, controller: true }],
    };
    return { metadata, spec: spec?.jobTemplate.spec, status: {} };
  },
});

export const createCronJob = generatorCommand({
  summary: "run a command on a schedule",
  examples: ["create cronjob tick --image=busybox --schedule='* * * * *' -- date"],
  flags: { image, schedule: { value: "<cron>" }, restart: { value: "OnFailure|Never" } },
  required: ["image", "schedule"],
  info: cronJobs,
  failure: "failed to create cronjob: ",
  generate(session, name) {
    const jobTemplate = {
      metadata: { name },
      spec: jobSpec(session, name, session.given.text("restart") || "OnFailure"),
    };
    return { spec: { schedule: session.given.text("schedule"), jobTemplate }, status: {} };
  },
});
