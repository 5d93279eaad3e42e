import { apiVersionOf } from "../../../../../api/resources.ts";
import { discover, findResource, groupKindText } from "../discovery.ts";
import { kubectlError } from "../errors.ts";
import { filenameFlag } from "../files.ts";
import { selectObjects, targetOf } from "../selection.ts";
import type { KubectlCommand } from "../session.ts";
import { readQuantity, unlessEmpty } from "../values.ts";
import { writeFlags, Writer } from "../writer.ts";
import { generated } from "./generator.ts";

export const autoscale: KubectlCommand = {
  summary: "create a HorizontalPodAutoscaler",
  examples: ["autoscale deployment web --min=2 --max=5"],
  flags: {
    ...filenameFlag,
    ...writeFlags,
    name: { value: "<name>" },
    min: { value: "<count>" },
    max: { value: "<count>" },
    cpu: { value: "<percent>%|<quantity>" },
    memory: { value: "<percent>%|<quantity>" },
    cpuPercent: {
      value: "<number>",
      deprecation:
        "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' for milliCPU).",
    },
  },
  required: ["max"],
  async run(session) {
    const { given } = session;
    const writer = new Writer(session);
    const [min = -1, max = -1, percent = -1] = ["min", "max", "cpuPercent"].map((flag) => session.integer(flag));
    if (max < 1) throw kubectlError(`--max=MAXPODS is required and must be at least 1, max: ${max}`);
    if (max < min) {
      throw kubectlError(`--max=MAXPODS must be larger or equal to --min=MINPODS, max: ${max}, min: ${min}`);
    }
    if (percent > 0 && given.text("cpu")) throw kubectlError("--cpu-percent and --cpu are mutually exclusive");
    const metrics = [
      ...metricsOf("cpu", percent > 0 ? `${percent}%` : given.text("cpu")),
      ...metricsOf("memory", given.text("memory")),
    ];
    const autoscalers = findResource(await discover(session), "horizontalpodautoscalers.v2.autoscaling");
    for (const { info, object } of await selectObjects(session, given.operands)) {
      if (!info.subresources.includes("scale")) {
        throw kubectlError(
          `cannot autoscale a ${
            groupKindText(info)
          }: could not find scale subresource for ${info.group}/${info.version}, Resource=${info.resource} in discovery information`,
        );
      }
      const { name } = targetOf(object);
      const scaleTargetRef = { apiVersion: apiVersionOf(info), kind: info.kind, name };
      const autoscaler = generated(session, autoscalers, given.text("name") || name, {
        spec: {
          scaleTargetRef,
          minReplicas: min > 0 ? min : undefined,
          maxReplicas: max,
          metrics: unlessEmpty(metrics),
        },
        status: { currentMetrics: null, desiredReplicas: 0 },
      });
      writer.report(await writer.create(autoscaler), writer.dryRun === "client" ? "created" : "autoscaled");
    }
  },
};

function metricsOf(name: "cpu" | "memory", text: string | undefined): object[] {
  if (!text) return [];
  const unit = /^[\d.]+$/.test(text) ? { cpu: "m", memory: "Mi" }[name] : "";
  const target = /^\d+%$/.test(text)
    ? { type: "Utilization", averageUtilization: parseInt(text) }
    : { type: "AverageValue", averageValue: readQuantity(text + unit) };
  return [{ type: "Resource", resource: { name, target } }];
}
