/** The commands that change the containers of a pod or a workload. */
import type { Container, EnvVar, PodSpec } from "../../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../../api/json_value.ts";
import { needsInstalledVersion } from "../types.ts";
import { kubectlError, rewordAs } from "./errors.ts";
import { reclaimedManager } from "./ownership.ts";
import { podTemplateOf } from "./pod_template.ts";
import { recordCommand, recordFlag } from "./record.ts";
import { type Found, nameText, requireTargets, selectionFlags, selectObjects, splitChanges } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { parseResources, splitPair } from "./values.ts";
import { writeFlags, Writer } from "./writer.ts";

const flags = { ...selectionFlags, ...writeFlags };
const containersFlag = { containers: { short: "-c", value: "<name>" } };

function podSpecOf(found: Found): PodSpec {
  const spec = podTemplateOf(found.object)?.spec;
  if (spec === undefined) throw kubectlError(`${nameText(found)} is not a pod and has no pod template`);
  return spec;
}

function containersNamed({ initContainers = [], containers }: PodSpec, name = "*"): Container[] {
  if (name !== "*" && name.includes("*")) throw needsInstalledVersion("A pattern for the names of containers");
  return [...containers, ...initContainers].filter((each) => name === "*" || each.name === name);
}

interface Targets {
  readonly writer: Writer;
  readonly chosen: readonly Found[];
}

/** kubectl reads the objects before it checks the changes, and changes none if one is missing. */
async function readTargets(session: KubectlSession, words: readonly string[]): Promise<Targets> {
  const writer = new Writer(session);
  const chosen = await selectObjects(session, words);
  session.requireNoFailures();
  return { writer, chosen };
}

/** Lets `change` edit each object's pod spec. kubectl says nothing about an object that stays the same. */
async function editPodSpecs(
  session: KubectlSession,
  { writer, chosen }: Targets,
  what: "image" | "env" | "resources",
  change: (spec: PodSpec, found: Found) => void,
): Promise<void> {
  const failure = `failed to patch ${what} update to pod template${what === "resources" ? "" : ":"} `;
  for (const found of chosen) {
    await session.attempt(async () => {
      const options = what === "image" ? { manager: reclaimedManager } : {};
      const edited = await writer.edit(found, (object) => {
        change(podSpecOf({ ...found, object }), found);
        recordCommand(session, object);
      }, options)
        .catch(rewordAs(failure));
      if (edited !== null) writer.report(edited, `${what === "resources" ? "resource requirements" : what} updated`);
    });
  }
}

export const setImage: KubectlCommand = {
  summary: "change the image of a container",
  examples: ["set image deployment/web server=sauropod.dev/echo:2"],
  flags: { ...flags, ...recordFlag },
  async run(session) {
    const { targets, changes } = splitChanges(session.given.operands, "image");
    const read = await readTargets(session, targets);
    if (changes.length === 0) throw kubectlError("at least one image update is required");
    await editPodSpecs(session, read, "image", (spec) => {
      for (const pair of changes) {
        const [name, image] = splitPair(pair);
        if (!image) throw kubectlError(`invalid image format: ${pair}`);
        const containers = containersNamed(spec, name);
        if (containers.length === 0) session.failures.push(`error: unable to find container named "${name}"`);
        for (const container of containers) container.image = image;
      }
    });
  },
};

export const setResources: KubectlCommand = {
  summary: "change the requests and limits of containers",
  examples: ["set resources deployment/web --requests=cpu=200m"],
  flags: {
    ...flags,
    ...containersFlag,
    requests: { value: "<resource=quantity,...>" },
    limits: { value: "<resource=quantity,...>" },
  },
  async run(session) {
    const { given } = session;
    const read = await readTargets(session, given.operands);
    const limits = parseResources(given.text("limits"));
    const requests = parseResources(given.text("requests"));
    if (!limits && !requests) {
      throw kubectlError("you must specify an update to requests or limits (in the form of --requests/--limits)");
    }
    await editPodSpecs(session, read, "resources", (spec) => {
      const containers = containersNamed(spec, given.text("containers"));
      if (containers.length === 0) throw kubectlError(`unable to find container named ${given.text("containers")}`);
      for (const container of containers) {
        const resources = container.resources ??= {};
        if (limits) resources.limits = { ...resources.limits, ...limits };
        if (requests) resources.requests = { ...resources.requests, ...requests };
      }
    });
  },
};

export const setEnv: KubectlCommand = {
  summary: "set a variable, or with a final - remove it",
  examples: ["set env deployment/web GREETING=hello", "set env deployment/web --from=configmap/settings"],
  flags: {
    ...flags,
    ...containersFlag,
    env: { short: "-e", value: "<name=value>" },
    from: { value: "configmap/<name>|secret/<name>" },
    keys: { value: "<key,...>" },
    prefix: { value: "<text>" },
    list: {},
  },
  async run(session) {
    const { given } = session;
    const { targets, changes } = splitChanges(given.operands, "environment");
    requireTargets(session, targets);
    const writer = new Writer(session);
    const pairs = [...given.all("env"), ...changes].map(splitPair);
    const removed = pairs.filter(([, value]) => value === undefined).map(([name]) => {
      if (!/.-$/.test(name)) throw needsInstalledVersion(`The variable ${name} without a value`);
      return name.slice(0, -1);
    });
    const literal = pairs.flatMap(([name, value]): EnvVar[] =>
      value === undefined ? [] : [{ name, ...value !== "" && { value } }]
    );
    const added = [...literal, ...await importedVariables(session)].map((each) => ({
      ...each,
      name: (given.text("prefix") ?? "") + each.name,
    }));
    if (session.failures.length > 0) return;
    await editPodSpecs(
      session,
      { writer, chosen: await selectObjects(session, targets) },
      "env",
      (spec, { info, object }) => {
        const containers = containersNamed(spec, given.text("containers"));
        if (containers.length === 0) {
          session.warn(
            `${info.kind}/${object.metadata?.name} does not have any containers matching "${given.text("containers")}"`,
          );
        }
        for (const container of containers) {
          const byName = new Map([...container.env ?? [], ...added].map((each) => [each.name, each]));
          const env = [...byName.values()].filter(({ name }) => !removed.includes(name));
          if (given.isSet("list")) {
            session.print(
              [`# ${info.kind} ${object.metadata?.name}, container ${container.name}`, ...env.map(variableText)].join(
                "\n",
              ),
            );
          } else if (env.length > 0) container.env = env;
          else delete container.env;
        }
      },
    );
  },
};

async function importedVariables(session: KubectlSession): Promise<EnvVar[]> {
  const from = session.given.text("from");
  const keys = session.given.list("keys");
  if (!from && keys.length > 0) {
    throw kubectlError("when specifying --keys, a configmap or secret must be provided with --from");
  }
  const [source] = from ? await selectObjects(session, [from], { labelSelector: "" }) : [];
  if (source === undefined) return [];
  const field = { ConfigMap: "configMapKeyRef", Secret: "secretKeyRef" }[source.info.kind];
  if (field === undefined) throw kubectlError("unsupported resource specified in --from");
  return Object.keys(asRecord(getPath(source.object, "data"))).sort().filter((key) =>
    keys.length === 0 || keys.includes(key)
  ).map((key) => {
    const name = key.replace(/\W/g, "_").toUpperCase();
    if (name !== key) session.warn(`key ${key} transferred to ${name}`);
    return { name, valueFrom: { [field]: { name: source.object.metadata?.name, key } } };
  });
}

function variableText({ name, value = "", valueFrom }: EnvVar): string {
  if (valueFrom === undefined) return `${name}=${value}`;
  const { configMapKeyRef, secretKeyRef, fieldRef, resourceFieldRef } = valueFrom;
  const reference = configMapKeyRef ?? secretKeyRef;
  if (reference) {
    return `# ${name} from ${secretKeyRef ? "secret" : "configmap"} ${reference.name}, key ${reference.key}`;
  }
  if (fieldRef) return `# ${name} from field path ${fieldRef.fieldPath}`;
  if (!resourceFieldRef) throw needsInstalledVersion(`Listing the source of ${name}`);
  return `# ${name} from resource field ${
    [resourceFieldRef.containerName, resourceFieldRef.resource].filter(Boolean).join("/")
  }`;
}
