/** Chooses the Services of the user's application that get a demo's requests. */
import { getPath } from "../../api/json_value.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import type { SurveyedService } from "../survey/mod.ts";
import type { TourStep } from "./plan.ts";

/** More Services than this would not fit on the page. */
const maxServices = 2;

/** @param names each a `NAME` or a `NAMESPACE/NAME` @throws CliError */
export function namedServices(services: readonly SurveyedService[], names: readonly string[]): SurveyedService[] {
  if (names.length > maxServices) throw usageError(`--service can be given ${maxServices} times at most`);
  return [...new Set(names)].map((name) => {
    const [found, other] = services.filter((each) => keyOf(each) === name || each.object.metadata?.name === name);
    if (found !== undefined && other === undefined) return found;
    const problem = found === undefined ? "No Service that selects the application's pods is" : "Several Services are";
    throw usageError(`${problem} named "${name}"`, { hint: `choose from ${services.map(keyOf).join(", ") || "none"}` });
  });
}

/** Takes those that the tour sends to, or else those that look most like the application's front, one for each workload. */
export function chooseServices(
  services: readonly SurveyedService[],
  objects: readonly ManifestObject[],
  tour: readonly TourStep[],
): SurveyedService[] {
  const named = tour.flatMap(({ traffic }) => traffic)
    .flatMap((each) => each.kind === "service" ? `${each.namespace}/${each.target}` : []);
  const ofTour = services.filter((each) => named.includes(keyOf(each)));
  if (ofTour.length > 0) return ofTour.slice(0, maxServices);
  const ingresses = JSON.stringify(
    objects.filter(({ object }) => object.kind === "Ingress").map(({ object }) => object),
  );
  const rankOf = ({ object, isHeadless }: SurveyedService) => {
    const name = object.metadata?.name ?? "";
    const signs = [
      /^(LoadBalancer|NodePort)$/.test(`${getPath(object, "spec", "type")}`) ||
      ingresses.includes(`"service":{"name":"${name}"`),
      /front|web|gateway|(^|-)ui($|-)/.test(name),
      !isHeadless,
    ];
    const first = signs.indexOf(true);
    return first < 0 ? signs.length : first;
  };
  const byWorkload = Map.groupBy(services.toSorted((a, b) => rankOf(a) - rankOf(b)), ({ workloads }) => workloads[0]);
  return [...byWorkload.values()].flatMap((group) => group.slice(0, 1)).slice(0, maxServices);
}

function keyOf({ namespace, object }: SurveyedService): string {
  return `${namespace}/${object.metadata?.name}`;
}
