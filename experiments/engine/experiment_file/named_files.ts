/** Reads the files that traffic names. */
import { ValueError } from "../../../base/values/mod.ts";
import { readUserBytes, readUserFile } from "../../../cluster/system/mod.ts";
import * as limits from "../limits.ts";
import { readControllerFile } from "./controller_file.ts";
import type { ClientPod, Traffic } from "./types.ts";

/** @throws CliError or ValueError if a file cannot be read, or they do not fit into a ConfigMap */
async function withFileContents(pod: ClientPod): Promise<ClientPod> {
  const files = await Promise.all(
    pod.files.map(async (file) => ({ ...file, bytes: await readUserBytes(file.path, limits.maxClientFileBytes) })),
  );
  if (files.reduce((sum, { bytes }) => sum + bytes.length, 0) > limits.maxClientFileBytes) {
    throw new ValueError("the files are larger than 1 MiB together; put them into the image");
  }
  return { ...pod, files };
}

/** Returns the traffic with the contents of the files that it names. @throws CliError or ValueError */
export async function withFiles(traffic: Traffic): Promise<Traffic> {
  if (traffic.kind === "pod") return { ...traffic, pod: await withFileContents(traffic.pod) };
  if (traffic.kind === "api" && traffic.controllerPath !== undefined) {
    return { ...traffic, controller: await readControllerFile(traffic.controllerPath) };
  }
  if (!("protocol" in traffic) || traffic.ca === undefined) return traffic;
  const { path } = traffic.ca;
  const pem = await readUserFile(path);
  if (!pem.includes("-----BEGIN CERTIFICATE-----")) throw new ValueError(`${path} has no certificate in PEM format`);
  return { ...traffic, ca: { path, pem } };
}
