import { isMetricsPort } from "../input/application.ts";
import { advice, changeService } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { mayGetPods, meantBy } from "./_selectors.ts";

export const selectorMatchesNothing: Cause = {
  name: "selector matches nothing",
  meaning: "A Service selects no pod.",
  checks: { installation: "service" },
  explains: {
    "no endpoints"({ service }, scene) {
      const { selector = {} } = service.object.spec ?? {};
      const { application, isRunning } = scene.subject;
      const unserved = isRunning ? [] : application.index.select(service.namespace, {})
        .filter(({ services }) => services.every(({ isHeadless, port }) => isHeadless || isMetricsPort(port)));
      // In a running cluster, a Service without pods is usually left over, since a mistake would have been noticed.
      const isCertain = !isRunning && !mayGetPods(service, selector, unserved, scene);
      const meant = isCertain ? meantBy(service, selector, unserved) : undefined;
      // A template's other labels may change with the next version, but those of its selector cannot.
      const wanted = meant?.object.spec?.selector.matchLabels;
      const labels = Object.entries(selector).map((pair) => pair.join("=")).join(",");
      const doubt = isCertain || isRunning ? "" : " A program that does not run here may create or label such a pod.";
      return {
        severity: isCertain ? "error" : "warning",
        explanation: `No pod has the labels ${labels}, so it has no endpoints.${doubt}`,
        remedy: wanted === undefined || meant?.managedBy !== undefined
          ? advice(
            doubt === "" ? "Correct its selector, or delete it." : "Check that it has endpoints once it is installed.",
          )
          : changeService(service, `Select the pods of ${meant?.name}, if it is meant for them.`, {
            selector: { ...Object.fromEntries(Object.keys(selector).map((key) => [key, null])), ...wanted },
          }),
      };
    },
  },
};
