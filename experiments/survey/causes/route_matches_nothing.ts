import { advice } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";

export const routeMatchesNothing: Cause = {
  name: "route matches nothing",
  meaning: "An Ingress or a Gateway route names a Service or a port that does not exist.",
  checks: {},
  explains: {
    "no backend"({ route: { service, port }, backend }) {
      const remedy = advice("Correct its backend.");
      if (backend === undefined) {
        return { severity: "warning", explanation: `It leads to ${service}, which the input lacks.`, remedy };
      }
      const known = backend.object.spec?.ports?.map((each) => each.name ? `${each.port} (${each.name})` : each.port) ??
        [];
      const has = known.length === 0 ? "no port" : `only ${known.join(", ")}`;
      return {
        severity: "error",
        explanation: `It leads to the port ${port} of ${service}, which has ${has}.`,
        remedy,
      };
    },
  },
};
