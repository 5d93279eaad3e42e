import type { Container } from "../../api/gen/types.ts";
import { tryParseQuantity } from "../../api/quantity.ts";

/**
 * Returns a limit or request for the downward API, divided by the divisor and rounded up. An unset limit defaults to
 * the node's allocatable amount. Returns null for an unsupported resource or an invalid divisor.
 */
export function resourceFieldText(
  container: Readonly<Container>,
  resource: string,
  divisor: string,
  allocatable: Readonly<Record<string, string>>,
): string | null {
  const match = /^(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.+)$/.exec(resource);
  if (match === null) return null;
  const name = match[2] ?? "";
  const text = match[1] === "limits"
    ? container.resources?.limits?.[name] ?? allocatable[name]
    : container.resources?.requests?.[name];
  const amount = tryParseQuantity(text ?? "0");
  const by = tryParseQuantity(divisor === "0" || divisor === "" ? "1" : divisor);
  if (amount === undefined || by === undefined || by.nanos <= 0n) return null;
  return String((amount.nanos + by.nanos - 1n) / by.nanos);
}
