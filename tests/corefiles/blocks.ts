/** Reads settings from the generator's own server blocks, so that no expected value comes from our parser. */

/** A directive or an option, with its block. */
export interface Node {
  readonly words: string;
  readonly block?: readonly Node[];
}

export interface Block {
  readonly keys: string;
  readonly nodes: readonly Node[];
}

/** Returns the arguments of a directive or an option, or undefined if it is absent. */
function argsOf(nodes: readonly Node[] | undefined, name: string): string[] | undefined {
  const found = nodes?.map(({ words }) => words.trim().split(/ +/)).filter(([first]) => first === name) ?? [];
  return found.length === 0 ? undefined : found.flatMap((words) => words.slice(1));
}

function optionOf(block: Block | undefined, directive: string, option: string): string[] | undefined {
  return argsOf(block?.nodes.find(({ words }) => words.split(" ")[0] === directive)?.block, option);
}

/** Returns the zone as a name with a dot at each end. A range stands for the reverse zone of its whole bytes. */
function suffixOf(zone: string): string {
  const [, address, bits] = /^([\d.]+)\/(\d+)$/.exec(zone) ?? [];
  const reverse = address?.split(".").slice(0, Math.floor(Number(bits) / 8)).reverse().concat("in-addr.arpa").join(".");
  return `.${reverse ?? zone}.`.toLowerCase().replace(/\.+/g, ".");
}

/** An empty list of zones stands for those of the block. */
function covers(zones: readonly string[] | undefined, name: string): boolean {
  return zones !== undefined &&
    (zones.length === 0 || zones.some((zone) => `.${name.toLowerCase()}`.endsWith(suffixOf(zone))));
}

function blockFor(blocks: readonly Block[], name: string): Block | undefined {
  return blocks.flatMap((block) =>
    block.keys.replace(/dns:\/\/|@PORT@/g, "").split(/[,\s]+/).filter((zone) => covers([zone], name))
      .map((zone) => ({ block, length: suffixOf(zone).length }))
  ).sort((a, b) => b.length - a.length)[0]?.block;
}

export function forcesTcp(blocks: readonly Block[], name: string): boolean {
  return optionOf(blockFor(blocks, name), "forward", "force_tcp") !== undefined;
}

/** Returns the TTL that the cache gives to a response, or null if no cache has the name. */
export function cachedTtl(blocks: readonly Block[], name: string, kind: "success" | "denial", ttl: number) {
  const block = blockFor(blocks, name);
  const args = argsOf(block?.nodes, "cache");
  const limit = args?.find((arg) => /^\d+$/.test(arg));
  if (!covers(args?.filter((arg) => arg !== limit), name)) return null;
  const [, max = limit ?? (kind === "success" ? 3600 : 1800), min = 5] = optionOf(block, "cache", kind) ?? [];
  return Math.min(Math.max(ttl, Number(min)), Number(max));
}

/** Returns the settings of `kubernetes` if it gets the queries for a name in the namespace `shop`. */
export function clusterFor(blocks: readonly Block[], name: string) {
  const block = blockFor(blocks, name);
  const option = (option: string) => optionOf(block, "kubernetes", option);
  const endsAtHosts = covers(argsOf(block?.nodes, "hosts")?.slice(1), name) &&
    !covers(optionOf(block, "hosts", "fallthrough"), name);
  const hasShop = option("namespaces")?.includes("shop") ?? true;
  if (endsAtHosts || !hasShop || !covers(argsOf(block?.nodes, "kubernetes"), name)) return null;
  return { ttl: Number(option("ttl")?.[0] ?? 5), fallsThrough: covers(option("fallthrough"), name) };
}
