import { addressBytes } from "./addresses.ts";

/** Resolvers ignore any further nameserver lines. */
const maxServers = 3;

export function parseNameservers(text: string): string[] {
  return text.split("\n").flatMap((line) => {
    const [word, address = ""] = line.trim().split(/\s+/);
    return word === "nameserver" && addressBytes(address) !== null ? [address] : [];
  }).slice(0, maxServers);
}
