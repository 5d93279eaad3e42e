/** The commands that change one field of a workload. */
import { getPath, items, text } from "../../../../api/json_value.ts";
import { kubectlError } from "./errors.ts";
import { type Found, nameText, selectObjects, selectorFlag, targetOf } from "./selection.ts";
import type { KubectlCommand, Session } from "./session.ts";

export const scale: KubectlCommand = {
  summary: "set the number of replicas",
  examples: ["scale deployment/web --replicas 5"],
  flags: { ...selectorFlag, all: {}, replicas: { value: "<count>" } },
  async run(session) {
    const replicas = session.integer("replicas");
    if (replicas === undefined) throw kubectlError('required flag(s) "replicas" not set');
    if (replicas < 0) {
      throw kubectlError("The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0");
    }
    const found = await selectObjects(session, session.given.operands);
    if (found.length === 0) {
      const causes = session.failures.splice(0).map((each) => each.replace(/^Error from server \(\w+\): /, ""));
      throw kubectlError(["no objects passed to scale", ...causes].join(" "));
    }
    for (const each of found) {
      const target = { ...targetOf(each.object), subresource: "scale" };
      await session.client.patch(each.info, target, "merge", { spec: { replicas } });
      session.print(`${nameText(each)} scaled`);
    }
  },
};

export const setImage: KubectlCommand = {
  summary: "change the image of a container",
  examples: ["set image deployment/web server=sauropod.dev/echo:2"],
  flags: { ...selectorFlag, all: {} },
  async run(session) {
    const { operands } = session.given;
    const pairs = operands.filter((each) => each.includes("="));
    if (pairs.length === 0) throw kubectlError("at least one image update is required");
    const images = new Map(pairs.map((pair) => {
      const [, container, image] = /^([^=]+)=(.+)$/s.exec(pair) ?? [];
      if (container === undefined || image === undefined) throw kubectlError(`invalid image format: ${pair}`);
      return [container, image];
    }));
    for (const each of await selectObjects(session, operands.filter((each) => !each.includes("=")))) {
      await session.attempt(() => setImagesOf(session, each, images));
    }
  },
};

/** The places of a pod's spec in a pod, a workload and a CronJob. */
const podSpecPaths = [["spec"], ["spec", "template", "spec"], ["spec", "jobTemplate", "spec", "template", "spec"]];

/** @param images the new images by the container's name, or by `*` for all */
async function setImagesOf(session: Session, found: Found, images: ReadonlyMap<string, string>): Promise<void> {
  const { info, object } = found;
  const specPath = podSpecPaths.find((path) => getPath(object, ...path, "containers") !== undefined);
  if (specPath === undefined) throw kubectlError(`${nameText(found)} is not a pod and has no pod template`);
  const containers = ["initContainers", "containers"].flatMap((list) =>
    items(getPath(object, ...specPath, list)).map((container, at) => ({
      path: `/${specPath.join("/")}/${list}/${at}`,
      name: text(getPath(container, "name")),
      image: text(getPath(container, "image")),
    }))
  );
  for (const name of images.keys()) {
    if (name === "*" || containers.some((each) => each.name === name)) continue;
    session.failures.push(`error: unable to find container named "${name}"`);
  }
  const patch = containers.flatMap(({ path, name, image }) => {
    const value = images.get(name) ?? images.get("*") ?? image;
    if (value === image) return [];
    return [{ op: "test", path: `${path}/name`, value: name }, { op: "add", path: `${path}/image`, value }];
  });
  if (patch.length === 0) return;
  await session.client.patch(info, targetOf(object), "json", patch);
  session.print(`${nameText(found)} image updated`);
}
