import { waitFlag } from "../flags.ts";
import { ok, printNote } from "../output.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const rotate = defineClusterVerb({
  name: "rotate",
  summary: "replace the key for encryption at rest, on every control-plane machine",
  destroys: true,
  flags: {
    dropOldKeys: { help: "then remove the former keys, without which earlier snapshots cannot be read" },
    wait: waitFlag,
  },
  notes: "The apiservers restart one at a time. If it is interrupted, all objects stay readable: run it again.",
  async run({ name }, { dropOldKeys, wait }) {
    const [{ rotateKey }, { reconfigureCluster }] = await Promise.all([
      import("../../cluster/operations/encryption/mod.ts"),
      import("../../cluster/operations/reshape/mod.ts"),
    ]);
    await reconfigureCluster(name, { waitMs: wait, report: ok }, (it) => rotateKey(it, { dropsOldKeys: dropOldKeys }));
    if (!dropOldKeys) printNote("the former keys still read, for earlier snapshots; --drop-old-keys removes them");
  },
});

export const encryptionVerbs: VerbGroup = {
  name: "encryption",
  summary: "manage the keys for encryption at rest",
  verbs: [rotate],
};
