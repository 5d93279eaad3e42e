import { baseName as basename } from "../../base/paths.ts";
import { kebabCase } from "../../base/values/mod.ts";
import { timerText } from "../engine/analysis/causes.ts";
import type { ObjectName, Step } from "../engine/file/types.ts";

function reference({ resource, namespace, name }: ObjectName): string {
  return `${resource.slice(0, -1)}/${name}${namespace === "default" ? "" : ` -n ${namespace}`}`;
}

/** Returns the command that does what a resolved step does, or null for one that only waits. */
export function commandOf(step: Step): string | null {
  const named = (target: string) => target.replace(/^node\//, "");
  switch (step.kind) {
    case "fault": {
      const { verb, targets, options } = step.request;
      const flags = Object.entries(options).flatMap(([name, value]) => {
        const shown = typeof value === "number" && /^(for|by|jitter)$/.test(name) ? timerText(value) : value;
        return value === undefined || value === false ? [] : `--${kebabCase(name)}${value === true ? "" : ` ${shown}`}`;
      });
      return ["sauropod chaos", verb, ...targets.map(named), ...flags].join(" ");
    }
    case "heal":
    case "resume":
      return `sauropod chaos ${step.kind} ${step.target ?? ""}`.trim();
    case "drain":
      return `kubectl drain ${named(step.target)} --ignore-daemonsets`;
    case "uncordon":
      return `kubectl uncordon ${named(step.target)}`;
    case "taint":
      return `kubectl taint node ${named(step.target)} ${step.taint.key}${
        step.taint.value ? `=${step.taint.value}` : ""
      }:${step.taint.effect}`;
    case "apply":
      return `kubectl apply -f ${basename(step.path)}`;
    case "scale":
      return `kubectl scale ${reference(step.object)} --replicas ${step.replicas}`;
    case "restart":
      return `kubectl rollout restart ${reference(step.object)}`;
    case "rollback":
      return `kubectl rollout undo ${reference(step.object)}`;
    case "delete":
      return `kubectl delete ${reference(step.object)}`;
    case "run":
    case "exec":
    case "settle":
    case "nemesis":
    case "sleep":
    case "wait":
      return null;
  }
}
