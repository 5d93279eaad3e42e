import { kubectlError } from "./errors.ts";
import { selectionFlags, selectObjects } from "./selection.ts";
import type { KubectlCommand } from "./session.ts";
import { writeFlags, Writer } from "./writer.ts";

export const scale: KubectlCommand = {
  summary: "set the number of replicas",
  examples: ["scale deployment/web --replicas 5"],
  flags: { ...selectionFlags, ...writeFlags, replicas: { value: "<count>" } },
  required: ["replicas"],
  async run(session) {
    const writer = new Writer(session);
    const replicas = session.integer("replicas") ?? -1;
    if (replicas < 0) {
      throw kubectlError("The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0");
    }
    const found = await selectObjects(session, session.given.operands);
    if (found.length + session.failures.length === 0) throw kubectlError("no objects passed to scale");
    for (const each of found) {
      await writer.patch(each, "merge", { spec: { replicas } }, { subresource: "scale" });
      writer.report(each, "scaled");
    }
  },
};
