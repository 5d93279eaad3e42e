import { asRecord, getPath, items, text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import { kubectlError } from "./errors.ts";
import { warnOfMarkedPods } from "./not_modelled.ts";
import { compileRelaxedPath } from "./output/json_path.ts";
import { type Found, nameText, selectionFlags, selectObjects, targetOf } from "./selection.ts";
import type { KubectlCommand } from "./session.ts";
import { splitPair } from "./values.ts";

export const wait: KubectlCommand = {
  summary: "wait until a condition holds",
  examples: [
    "wait pod -l app=web --for=condition=Ready",
    "wait deployment/web --for=jsonpath={.status.readyReplicas}=3",
  ],
  flags: {
    ...selectionFlags,
    for: { value: "condition=<type>|jsonpath=<path>=<value>|create|delete" },
    timeout: { value: "<duration>" },
  },
  async run(session) {
    const { given, context: { subject: { platform: { clock } } } } = session;
    const goal = given.text("for") ?? "";
    const holds = goal === "create" || goal === "delete" ? () => true : parseCondition(goal);
    const timeoutMs = session.durationMs("timeout") ?? 30_000;
    const endMs = timeoutMs < 0 ? Infinity : clock.monotonic() + timeoutMs;
    const until = (check: () => Promise<boolean>) => session.until(Math.max(0, endMs - clock.monotonic()), check);
    let chosen: Found[] = [];
    const exists = await until(async () => {
      chosen = await selectObjects(session, given.operands, { ignoresMissing: goal === "delete" });
      return goal !== "create" || session.failures.splice(0).length === 0 && chosen.length > 0;
    });
    if (!exists) throw kubectlError("timed out waiting for the condition");
    if (chosen.length + session.failures.length === 0 && goal !== "delete") {
      throw kubectlError("no matching resources found");
    }
    for (const { info, object } of chosen) {
      const { name, namespace } = targetOf(object);
      const isMet = await until(async () => {
        if (goal === "delete") return await session.isGone(info, object);
        const current = await session.client.get(info, name, namespace).catch(nullIfNotFound);
        return current !== null && holds(current);
      });
      if (isMet) session.print(`${nameText({ info, object })} condition met`);
      else session.failures.push(`error: timed out waiting for the condition on ${info.resource}/${name}`);
    }
    warnOfMarkedPods(session, chosen);
  },
};

function parseCondition(goal: string): (object: KubeObject) => boolean {
  const [kind, rest] = splitPair(goal);
  if (kind.toLowerCase() === "condition" && rest !== undefined) {
    const [type, status = "true"] = splitPair(rest.toLowerCase());
    return (object) => {
      const condition = items(getPath(object, "status", "conditions")).map(asRecord).find((each) =>
        text(each.type).toLowerCase() === type
      );
      const observed = condition?.observedGeneration ?? getPath(object, "status", "observedGeneration") ?? Infinity;
      return Number(observed) >= (object.metadata?.generation ?? 0) && text(condition?.status).toLowerCase() === status;
    };
  }
  const [path = "", wanted, ...surplus] = rest?.split(/(?<!=)=(?!=)/) ?? [];
  if (kind !== "jsonpath" || path === "" || wanted === "" || surplus.length > 0) {
    throw kubectlError(`unrecognized condition: "${goal}"`);
  }
  const query = compileRelaxedPath(path);
  return (object) => {
    const [value, ...others] = query(object);
    if (others.length > 0) throw kubectlError("given jsonpath expression matches more than one value");
    if (value === undefined || wanted === undefined) return value !== undefined;
    if (typeof value === "object") {
      throw kubectlError("jsonpath leads to a nested object or list which is not supported");
    }
    return String(value).trim() === wanted.replace(/^["']|["']$/g, "").trim();
  };
}
