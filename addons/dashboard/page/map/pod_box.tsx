import type { MapPod } from "../../core/map_pods.ts";
import { linkTo } from "../data/kinds.ts";
import { t } from "../ui/words.ts";
import type { PlaneFeed } from "./plane_feed.ts";

interface PodBoxProps {
  readonly pod: MapPod;
  readonly isLost: boolean;
  readonly hasLink: boolean;
  readonly plane: PlaneFeed | undefined;
}

const podStates = { ready: t("ready"), starting: t("starting"), notReady: t("not ready"), ending: t("ending") };

/** The pods of a StatefulSet differ by their ordinals, and those of other workloads are interchangeable. */
export function labelOf({ name, owner }: MapPod): string {
  return name.startsWith(owner) && /^-\d{1,3}$/.test(name.slice(owner.length)) ? name : owner;
}

/** A pod of a lost node keeps its status until Kubernetes notices, so the node's loss overrides that status. */
function appearanceOf(
  { state, status = "", node, hasEnded }: MapPod,
  isLost: boolean,
  rate: number,
): [look: string, words: string] {
  if (status === "Completed") return ["completed", `✓ ${t("completed")}`];
  if (isLost && rate === 0) return state === "ending" ? ["failing ending", t("ending")] : ["failing", t("node lost")];
  if (hasEnded && state !== "ending" || /Err|BackOff|Invalid|OOM|CannotRun/.test(status)) return ["failing", status];
  if (node === "" && state === "starting") return [state, t("Pending")];
  return [state, state === "ready" && rate > 0 ? t("{0} req/s", rate) : podStates[state]];
}

export function PodBox({ pod, isLost, hasLink, plane }: PodBoxProps) {
  const { name, namespace, revision, colour, ip, restarts = 0, cpuMillis = 0, isNotModelled } = pod;
  const { podRates = {}, tour } = plane?.view?.story ?? {};
  const key = `${namespace}/${name}`;
  const rate = Object.hasOwn(podRates, name) ? podRates[name] ?? 0 : 0;
  const [look, words] = appearanceOf(pod, isLost, rate);
  const response = tour?.lesson?.responses[key];
  const box = {
    class: `pod colour-${colour} ${look} ${rate > 0 ? "serving" : ""} ${isNotModelled ? "not-modelled" : ""}`,
    title: name,
    "data-pod": key,
    children: (
      <>
        <b>
          {tour && <small class="kind">Pod</small>} <bdi>{labelOf(pod)}</bdi> <small>{revision}</small>
        </b>
        {tour?.picture === "resources" && <em>{t("{0} cores", `${cpuMillis / 1_000}`)}</em>}
        <span>{words}</span>
        {tour?.lesson && tour.picture === "cluster" && name !== labelOf(pod) && <em class="name">{name}</em>}
        {restarts > 0 && <em>{t("restarts: {0}", restarts)}</em>}
        {isNotModelled && <em>⚠ {t("not modelled")}</em>}
        {tour?.picture === "addresses" && ip && (
          <em class="address">
            {t("Pod IP")} <code>{ip}</code>
          </em>
        )}
        {response !== undefined && <em class="response">{t("answers “{0}”", response)}</em>}
      </>
    ),
  };
  if (hasLink) {
    return (
      <li>
        <a href={linkTo("pods", { namespace, name })} {...box} />
      </li>
    );
  }
  return (
    <li>
      <button type="button" onClick={() => plane?.openPod?.(key)} {...box} />
    </li>
  );
}
