/** Parses the values of the flags of `bench`. Each function throws a ValueError that shows the valid form. */
import { tryParseQuantity } from "../../../api/quantity.ts";
import type { Mutable } from "../../../base/objects.ts";
import { parseDurationMs, ValueError } from "../../../base/values/mod.ts";
import type { Amounts } from "../../objects/shapes.ts";
import { maxFactor } from "../limits.ts";
import type { Lifetime } from "./arrivals.ts";
import { parseAmount } from "./cells.ts";

/** Parses `cpu=2,memory=4Gi,gpu=0.5,example.com/fpga=1`. A node may also have `pods`. */
export function parseAmounts(text: string, of: "pod" | "node"): Partial<Amounts> {
  const amounts: Mutable<Partial<Amounts>> = {};
  for (const pair of text.split(/[,;]/)) {
    const [name = "", value = ""] = pair.split("=").map((each) => each.trim());
    const isOther = /^(\S+\/\S+|ephemeral-storage|hugepages-\w+)$/.test(name) || name === "pods" && of === "node";
    try {
      if (name === "cpu" || name === "memory") amounts[name] = parseAmount(value, name);
      else if (name === "gpu" || name === "nvidia.com/gpu") amounts.gpuMilli = parseAmount(value, "gpu");
      else if (isOther && !value.startsWith("-") && tryParseQuantity(value)) {
        amounts.others = { ...amounts.others, [name]: value };
      } else throw new ValueError("is not a resource and its quantity, as in cpu=2,memory=4Gi,gpu=1");
    } catch (error) {
      throw error instanceof ValueError ? new ValueError(`${pair} ${error.message.split(", or name")[0]}.`) : error;
    }
  }
  const { gpuMilli = 0 } = amounts;
  if (gpuMilli % 1_000 === 0 || of === "pod" && gpuMilli < 1_000) return amounts;
  throw new ValueError(`A ${of} has whole GPUs${of === "pod" ? ", or a share of one" : ""}.`);
}

/** Parses a positive number, a percentage, or a factor such as `10x`. */
export function parseFactor(text: string): number {
  const [, digits = "", suffix] = /^\s*(\d*[.,]?\d+(?:e\d+)?)\s*(%|x)?\s*$/i.exec(text) ?? [];
  const value = Number(digits.replace(",", ".")) / (suffix === "%" ? 100 : 1);
  if (!(value > 0 && Number.isFinite(value)) || /^[1-9]\d*,\d{3}$/.test(digits)) {
    throw new ValueError("Not a positive number, such as 1.3.");
  }
  if (value < 1 / maxFactor || value > maxFactor) {
    throw new ValueError(`Not between ${1 / maxFactor} and ${maxFactor}.`);
  }
  return value;
}

/** Parses pods a second. `max` is Infinity. */
export function parseRate(text: string): number {
  return text.trim().toLowerCase() === "max" ? Infinity : parseFactor(text.replace(/\s*(pods)?(\/s|rps|pps)\s*$/i, ""));
}

/** Parses a list of rates, and adds it to those of earlier flags. */
export function parseRates(text: string, before: readonly number[] = []): readonly number[] {
  const rates = text.split(",").map(parseRate);
  if (rates.includes(Infinity)) {
    throw new ValueError("Not a list of numbers, such as 50,100,200. max goes with --rate.");
  }
  return ascending([...before, ...rates]);
}

export function ascending(values: readonly number[]): number[] {
  return [...new Set(values)].sort((a, b) => a - b);
}

/** Parses `30s`, `10s-5m` or `exp:30s`. */
export function parseLifetime(text: string): Lifetime {
  const [, mean] = /^\s*exp(?:onential)?\s*[:=](.*)$/i.exec(text) ?? [];
  if (mean !== undefined) return { meanMs: parseDurationMs(mean.trim(), "s") };
  const [fromMs = 0, toMs = fromMs, ...more] = text.split(/-|\.\./).map((each) => parseDurationMs(each.trim(), "s"));
  if (more.length === 0 && fromMs <= toMs) return [fromMs, toMs];
  throw new ValueError("Not a duration such as 30s, a range such as 10s-5m, or an exponential mean such as exp:30s.");
}

/** Parses a factor or a list, and adds it to those of earlier flags. `1,5` is one factor with a decimal comma. */
export function parseLoadFactors(text: string, before: number | readonly number[] = []): number | readonly number[] {
  const words = /^\s*\d*,\d+(e\d+)?\s*[%x]?\s*$/i.test(text) ? [text] : text.split(",");
  const factors = [before, words.map(parseFactor)].flat();
  return factors.length === 1 ? factors[0] ?? 1 : factors;
}
