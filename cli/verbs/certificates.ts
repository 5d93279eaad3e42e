import { waitFlag } from "../flags.ts";
import { ok, printNote } from "../output.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const rotate = defineClusterVerb({
  name: "rotate",
  summary: "replace the CAs, the ServiceAccount key and everything that they signed",
  destroys: true,
  flags: {
    dropOldKeys: { help: "afterwards stop trusting the former keys; if an earlier rotation kept them, only drop them" },
    wait: waitFlag,
  },
  notes: "The components restart one at a time, and pods keep running. If it is interrupted, run it again.",
  async run({ name }, { dropOldKeys, wait }) {
    const [{ rotateCertificates }, { reconfigureCluster }] = await Promise.all([
      import("../../cluster/operations/certificates/mod.ts"),
      import("../../cluster/operations/reshape/mod.ts"),
    ]);
    const trustsFormerKeys = await reconfigureCluster(
      name,
      { waitMs: wait, report: ok },
      (it) => rotateCertificates(it, { dropsOldKeys: dropOldKeys, warn: printNote }),
    );
    if (!trustsFormerKeys) return;
    printNote(
      "the former keys are still trusted: replace copied kubeconfigs and tokens, then run this with --drop-old-keys",
    );
  },
});

export const certificateVerbs: VerbGroup = {
  name: "certificates",
  summary: "manage the CAs and the ServiceAccount key",
  verbs: [rotate],
};
