/** Copies one file to or from a container. The real kubectl runs tar there, whose failures are not modelled. */
import type { Pod } from "../../../../../api/gen/types.ts";
import { pods } from "../../../../../api/resources.ts";
import { errorMessage } from "../../../../../base/errors.ts";
import { resolvePath } from "../../../images/storage.ts";
import { CommandError, needsInstalledVersion } from "../../types.ts";
import { kubectlError, requirePathSegment } from "../errors.ts";
import { readPath } from "../files.ts";
import type { KubectlCommand } from "../session.ts";
import { containerFlag, runningContainer } from "./container.ts";

export const cp: KubectlCommand = {
  summary: "copy a file to or from a container",
  examples: ["cp single:/etc/hosts hosts", "cp index.html single:/usr/share/nginx/html"],
  flags: containerFlag,
  async run(session) {
    const { given: { operands }, context: { process: { host: { files }, cwd } } } = session;
    const [from = "", to = ""] = operands;
    if (operands.length !== 2) throw kubectlError("source and destination are required");
    const isDownload = from.includes(":");
    if (isDownload === to.includes(":")) {
      throw kubectlError(`one of src or dest must be a ${isDownload ? "local" : "remote"} file specification`);
    }
    const [, namespace = session.namespace, name = "", path] =
      /^(?:([^/:]+)\/)?([^/:]+):(.*)$/s.exec(isDownload ? from : to) ?? [];
    if (path === undefined) throw kubectlError("filespec must match the canonical format: [[namespace/]pod:]file/path");
    if (!path || !from || !to) throw kubectlError("filepath can not be empty");
    requirePathSegment(namespace, "namespace");
    requirePathSegment(name, "resource name");
    const local = isDownload ? undefined : await readPath(session, from);
    if (local === null) throw kubectlError(`${from} doesn't exist in local filesystem`);
    const bytes = local?.get(from);
    if (local && !bytes) throw needsInstalledVersion("Copying a directory");
    const container = runningContainer(session, await session.client.get<Pod>(pods, name, namespace));
    const localPath = resolvePath(cwd, isDownload ? to : from);
    const stat = await files.stat(localPath).catch(() => null);
    if (stat?.isDirectory) throw kubectlError(`open ${to}: is a directory`);
    try {
      if (bytes) {
        return container.tar().extract(path, { name: from.replace(/^.*\//s, ""), bytes, mode: stat?.mode ?? 0o644 });
      }
      await files.writeFile(localPath, container.tar().read(path, (line) => session.print(line)));
    } catch (error) {
      throw new CommandError(
        `Nothing was copied (${errorMessage(error)}). The exact answer of kubectl cp is not modelled.`,
      );
    }
  },
};
