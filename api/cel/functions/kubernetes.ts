import { clearHostBits, containsIp, ipText, isInAnyCidr, parseCidr, parseIp } from "../../../base/ip.ts";
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  type Quantity,
  quantityScale,
  subtractQuantities,
  tryParseQuantity,
} from "../../quantity.ts";
import { CelError, CidrValue, IpValue, QuantityValue, SemverValue, type Value } from "../values.ts";
import { instanceArgument, stringArgument, throwNoSuchOverload } from "./arguments.ts";
import { compareSemvers } from "./semver.ts";
import type { Functions } from "./types.ts";
import { urlFunctions } from "./urls.ts";

const nano = 1_000_000_000n;

function scaleOf(value: Value | undefined): number {
  return value instanceof QuantityValue ? value.scale ?? quantityScale(formatQuantity(value.quantity)) : 0;
}

/** As upstream, the answer depends on the spelling: `1` is an integer, and `1000m` is not. */
function isInt64(args: readonly Value[]): boolean {
  const whole = quantity(args).nanos / nano;
  return scaleOf(args[0]) >= 0 && BigInt.asIntN(64, whole) === whole;
}

/** Multiplies as upstream does, so that `700m` has the same rounding error. */
function approximateFloat(args: readonly Value[]): number {
  const scale = scaleOf(args[0]);
  return Number(quantity(args).nanos / 10n ** BigInt(scale + 9)) * Number(`1e${scale}`);
}

function combined(args: readonly Value[], combine: (a: Quantity, b: Quantity) => Quantity): QuantityValue {
  // As upstream, a zero does not make the other operand's scale finer.
  const scales = args.filter((_, i) => quantity(args, i).nanos !== 0n).map(scaleOf);
  const scale = scales.length === 0 ? scaleOf(args[0]) : Math.min(...scales);
  return new QuantityValue(combine(quantity(args), quantity(args, 1)), scale);
}

function quantity(args: readonly Value[], index = 0): Quantity {
  const value = args[index];
  if (value instanceof QuantityValue) return value.quantity;
  if (typeof value === "bigint") return { nanos: value * nano, format: "DecimalSI" };
  return throwNoSuchOverload();
}

function sign(args: readonly Value[]): bigint {
  const { nanos } = quantity(args);
  return nanos > 0n ? 1n : nanos < 0n ? -1n : 0n;
}

function order(args: readonly Value[]): number {
  return args[0] instanceof SemverValue
    ? compareSemvers(args[0], instanceArgument(args, 1, SemverValue))
    : compareQuantities(quantity(args), quantity(args, 1));
}

function must<T>(value: T | undefined, why: string): T {
  if (value === undefined) throw new CelError(why);
  return value;
}

function ip(value: Value | undefined): IpValue {
  if (value instanceof IpValue) return value;
  return typeof value === "string"
    ? must(parseIp(value), `IP Address ${JSON.stringify(value)} parse error during conversion from string`)
    : throwNoSuchOverload();
}

function cidr(value: Value | undefined): CidrValue {
  if (value instanceof CidrValue) return value;
  return typeof value === "string"
    ? must(parseCidr(value), `network address parse error during conversion from string: ${JSON.stringify(value)}`)
    : throwNoSuchOverload();
}

/** Kubernetes's CEL functions for quantities, URLs, IPs and CIDRs. @see apiserver pkg/cel/library */
export const kubernetesFunctions: Functions = {
  "jsonpatch.escapeKey": (args) => stringArgument(args, 0).replaceAll("~", "~0").replaceAll("/", "~1"),
  "quantity": (args) => {
    const text = stringArgument(args, 0);
    return new QuantityValue(
      must(
        tryParseQuantity(text),
        "quantities must match the regular expression " +
          "'^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
      ),
      quantityScale(text),
    );
  },
  "isQuantity": (args) => tryParseQuantity(stringArgument(args, 0)) !== undefined,
  sign,
  "_.sign": sign,
  "_.isInteger": isInt64,
  "_.asInteger": (args) => {
    if (!isInt64(args)) throw new CelError("cannot convert value to integer");
    return quantity(args).nanos / nano;
  },
  "_.asApproximateFloat": approximateFloat,
  "_.add": (args) => combined(args, addQuantities),
  "_.sub": (args) => combined(args, subtractQuantities),
  "_.isLessThan": (args) => order(args) < 0,
  "_.isGreaterThan": (args) => order(args) > 0,
  "_.compareTo": (args) => BigInt(order(args)),
  ...urlFunctions,
  "ip": ([value]) => value instanceof CidrValue ? value.address : ip(value),
  "isIP": (args) => parseIp(stringArgument(args, 0)) !== undefined,
  "ip.isCanonical": (args) => ipText(ip(stringArgument(args, 0))) === stringArgument(args, 0),
  "_.family": (args) => ip(args[0]).width === 32 ? 4n : 6n,
  "_.isUnspecified": (args) => ip(args[0]).bits === 0n,
  "_.isLoopback": (args) => isInAnyCidr(ip(args[0]), "127.0.0.0/8", "::1/128"),
  "_.isLinkLocalMulticast": (args) => isInAnyCidr(ip(args[0]), "224.0.0.0/24", "ff02::/16"),
  "_.isLinkLocalUnicast": (args) => isInAnyCidr(ip(args[0]), "169.254.0.0/16", "fe80::/10"),
  "_.isGlobalUnicast": (args) => {
    const it = ip(args[0]);
    const special = ["0.0.0.0/32", "255.255.255.255/32", "127.0.0.0/8", "224.0.0.0/4", "169.254.0.0/16"];
    return !isInAnyCidr(it, ...special, "::/128", "::1/128", "ff00::/8", "fe80::/10");
  },
  "cidr": ([value]) => cidr(value),
  "isCIDR": (args) => parseCidr(stringArgument(args, 0)) !== undefined,
  "_.ip": (args) => instanceArgument(args, 0, CidrValue).address,
  "_.prefixLength": (args) => BigInt(instanceArgument(args, 0, CidrValue).prefix),
  "_.masked": (args) => clearHostBits(instanceArgument(args, 0, CidrValue)),
  "_.containsIP": (args) => containsIp(instanceArgument(args, 0, CidrValue), ip(args[1])),
  "_.containsCIDR": (args) => {
    const outer = instanceArgument(args, 0, CidrValue);
    const inner = cidr(args[1]);
    return inner.prefix >= outer.prefix && containsIp(outer, inner.address);
  },
};
