export type Hook = "input" | "forward" | "output";

/** A chain as `nft --json list chains` prints it. */
interface Chain {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly type?: string;
  readonly hook?: string;
}

/**
 * Returns the commands that let a range pass the host's chains at these hooks. A packet must pass all of them.
 * @param host.chains the output of `nft --json list chains`, or null without nft
 * @param host.iptables the output of `-S` for each iptables program
 */
export function acceptCommands(
  range: string,
  hooks: readonly Hook[],
  host: { readonly chains: string | null; readonly iptables: ReadonlyMap<string, string> },
): string[] {
  const { nftables = [] }: { nftables?: { chain?: Chain }[] } = JSON.parse(host.chains || "{}");
  const chains = nftables.flatMap(({ chain }) => chain ?? []).filter(({ family, table, name, type }) =>
    type === "filter" && ["ip", "inet"].includes(family) && /^[\w.-]+$/.test(table + name) &&
    // Only firewalld may change its table.
    !/^(sauropod-|firewalld$)/.test(table)
  );
  return hooks.flatMap((hook) => {
    const builtIn = hook.toUpperCase();
    const sides = { input: ["s"], forward: ["s", "d"], output: ["d"] }[hook];
    const mayBlock = new RegExp(`^(-P ${builtIn} DROP|-A ${builtIn} )`, "m");
    const programs = [...host.iptables].flatMap(([program, listing]) => mayBlock.test(listing) ? [program] : []);
    const isOfIptables = ({ family, table, name }: Chain) =>
      host.iptables.size > 0 && `${family} ${table} ${name}` === `ip filter ${builtIn}`;
    return sides.flatMap((side) => [
      ...programs.map((program) => `${program} -I ${builtIn} -${side} ${range} -j ACCEPT`),
      ...chains.filter((chain) => chain.hook === hook && !isOfIptables(chain))
        .map(({ family, table, name }) => `nft insert rule ${family} ${table} ${name} ip ${side}addr ${range} accept`),
    ]);
  });
}
