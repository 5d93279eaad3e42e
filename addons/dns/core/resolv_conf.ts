import { maxUpstreams } from "../limits.ts";
import { addressBytes } from "./addresses.ts";

export function parseNameservers(text: string): string[] {
  return text.split("\n").flatMap((line) => {
    const [word, address = ""] = line.trim().split(/\s+/);
    return word === "nameserver" && addressBytes(address) !== null ? [address] : [];
  }).slice(0, maxUpstreams);
}
