import { isIpv4 } from "../api/names.ts";
import { usageError } from "../cluster/system/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { whyNotHoldable } from "../cluster/host/network/mod.ts";
import { changeAddresses } from "../cluster/operations/reshape/mod.ts";
import { ok, printNote } from "./output.ts";
import { StartPrinter } from "./up.ts";

export async function changeMachineAddresses(
  spec: ClusterSpec,
  words: readonly string[],
  waitMs: number,
): Promise<void> {
  const moves = words.map((word) => {
    const [, name = null, address = ""] = /^(?:([^=]+)=)?([^=]*)$/.exec(word) ?? [];
    if (isIpv4(address) && !/^(0|127|22[4-9]|2[3-5]\d)\./.test(address)) return [name, address] as const;
    throw usageError(
      `Invalid address "${word}": use ADDRESS or MACHINE=ADDRESS, with an IPv4 address that others reach`,
    );
  });
  const printer = new StartPrinter();
  const { virtualIp, listen } = await changeAddresses(
    spec.name,
    moves,
    { waitMs, onProgress: printer.onProgress },
    cliPlatform(),
  );
  for (const [name, address] of moves) ok(`${name ?? "this machine"} is at ${address}`);
  const addressProblem = virtualIp === undefined || listen === undefined ? null : whyNotHoldable(virtualIp, listen);
  if (addressProblem !== null) printNote(`this machine cannot hold the virtual IP ${virtualIp}: ${addressProblem}`);
  if (listen !== spec.listen) {
    printNote("a machine that reaches no other control plane must be told: status there says how");
  }
  printer.requireUnblocked(spec.name);
}
