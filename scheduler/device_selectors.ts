/** Evaluates the CEL selectors of DeviceClasses and ResourceClaims. Imported when the first claim is seen. */
import { CostBudget } from "../api/cel/budget.ts";
import { evaluate, scopeOf } from "../api/cel/evaluate.ts";
import { ExpressionCache } from "../api/cel/expressions.ts";
import { CelError, fromJson, type Key, QuantityValue, typeName, type Value } from "../api/cel/values.ts";
import type { DeviceAttribute } from "../api/gen/types.ts";
import { parseQuantity } from "../api/quantity.ts";
import type { AvailableDevice } from "./core/devices/inventory.ts";
import type { SelectorEvaluator } from "./core/devices/requests.ts";
import * as limits from "./limits.ts";

/** Upstream's CELSelectorExpressionMaxCost. */
const costMax = 1_000_000;

/** Returns an empty map for unknown domains, so that expressions can test for attributes without an error. */
class Domains extends Map<Key, Map<Key, Value>> {
  override get(domain: Key): Map<Key, Value> {
    return super.get(domain) ?? new Map();
  }
}

function byDomain<T>(driver: string, values: Readonly<Record<string, T>> = {}, read: (value: T) => Value): Domains {
  const domains = new Domains();
  for (const [key, value] of Object.entries(values)) {
    const [name = "", domain = driver] = key.split("/").reverse();
    domains.set(domain, domains.get(domain).set(name, read(value)));
  }
  return domains;
}

export async function loadSelectorEvaluator(): Promise<SelectorEvaluator> {
  const engine = await new ExpressionCache().engine();
  const programOf = (expression: string) => {
    let tree: ReturnType<typeof engine.parse> | undefined;
    return (values: Record<string, Value>) =>
      evaluate(tree ??= engine.parse(expression), scopeOf(values), new CostBudget(costMax), engine);
  };
  const semver = programOf("semver(version)");
  const attribute = ({ version, ...other }: DeviceAttribute) =>
    version === undefined ? fromJson(Object.values(other)[0]) : semver({ version });

  function runSelector(
    run: ReturnType<typeof programOf>,
    { device, slice: { driver } }: AvailableDevice,
  ): boolean | string {
    try {
      const answer = run({
        device: new Map<Key, Value>([
          ["driver", driver],
          ["attributes", byDomain(driver, device.attributes, attribute)],
          ["capacity", byDomain(driver, device.capacity, ({ value = "0" }) => new QuantityValue(parseQuantity(value)))],
          ["allowMultipleAllocations", device.allowMultipleAllocations ?? false],
        ]),
      });
      return typeof answer === "boolean"
        ? answer
        : `CEL result of type ${typeName(answer)} could not be converted to bool`;
    } catch (error) {
      if (error instanceof CelError) return `CEL runtime error: ${error.message}`;
      throw error;
    }
  }

  const cache = new Map<
    string,
    { run: ReturnType<typeof programOf>; answers: WeakMap<AvailableDevice, boolean | string> }
  >();
  return (expression, offer) => {
    let selector = cache.get(expression);
    if (selector === undefined) {
      if (cache.size >= limits.maxDeviceSelectors) cache.clear();
      cache.set(expression, selector = { run: programOf(expression), answers: new WeakMap() });
    }
    return selector.answers.getOrInsertComputed(offer, () => runSelector(selector.run, offer));
  };
}
