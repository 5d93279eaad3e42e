import { waitFlag } from "../flags.ts";
import { note, ok } from "../output.ts";
import { clusterVerb, type VerbGroup } from "../verb.ts";

const rotate = clusterVerb({
  name: "rotate",
  summary: "encrypt with a new key, on every control-plane machine",
  destroys: true,
  flags: {
    dropOldKeys: { help: "then remove the former keys, without which earlier snapshots cannot be read" },
    wait: waitFlag,
  },
  notes: "The apiservers restart one at a time. If it is interrupted, all objects stay readable: run it again.",
  async run({ name }, { dropOldKeys, wait }) {
    const [{ rotateKey }, { reshape }] = await Promise.all([
      import("../../cluster/operations/encryption/mod.ts"),
      import("../../cluster/operations/reshape/mod.ts"),
    ]);
    await reshape(name, { waitMs: wait, report: ok }, (it) => rotateKey(it, { dropsOldKeys: dropOldKeys }));
    if (!dropOldKeys) note("the former keys still read, for earlier snapshots; --drop-old-keys removes them");
  },
});

export const encryptionVerbs: VerbGroup = {
  name: "encryption",
  summary: "manage the keys for encryption at rest",
  verbs: [rotate],
};
