/** Draws the way of requests: from the client to each Service, and on to the pods that the Service lists. */
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { StageView } from "../../demo_types.ts";
import type { ControlPlaneView, StoryView } from "../../types.ts";

interface Route {
  readonly key: string;
  readonly path: string;
  /** Dots travel only along a route that requests were seen to take. */
  readonly dots: "good" | "bad" | null;
  /** Whether it leads to a pod on a lost node. */
  readonly isBroken: boolean;
}

interface RoutesProps {
  readonly story: StoryView;
  readonly stage: StageView;
  readonly lostNodes: NonNullable<ControlPlaneView["lostNodes"]>;
}

/** The distance between the lines of two Services, in pixels. */
const laneWidth = 6;

/** It measures the boxes within its parent after each rendering, so it must follow them in the document. */
export function Routes(props: RoutesProps) {
  const svg = useRef<SVGSVGElement>(null);
  const [routes, setRoutes] = useState<readonly Route[]>([]);
  // The dots move only with each new view. An animation would make the browser draw many more frames.
  const viewCount = useRef(0);
  useMemo(() => viewCount.current++, [props.story]);
  const measure = () => svg.current?.parentElement && setRoutes(routesIn(svg.current.parentElement, props));
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    if (svg.current?.parentElement) observer.observe(svg.current.parentElement);
    measure();
    return () => observer.disconnect();
  }, [props.story]);
  return (
    <svg class="routes" ref={svg} aria-hidden="true" style={{ "--moved": viewCount.current }}>
      {routes.map(({ key, path, isBroken }) => (
        <path
          key={key}
          class={isBroken ? "line bad" : "line plain"}
          d={path}
        />
      ))}
      {routes.map(({ key, path, dots }, i) =>
        dots && <path key={`dots ${key}`} class={`dots ${dots}`} d={path} style={{ "--phase": i }} />
      )}
    </svg>
  );
}

function routesIn(parent: HTMLElement, { story, stage, lostNodes }: RoutesProps): Route[] {
  const origin = parent.getBoundingClientRect();
  function boxOf(element: Element | null | undefined) {
    if (!element) return undefined;
    const { left, top, width, height } = element.getBoundingClientRect();
    const x = Math.round(left - origin.left);
    const y = Math.round(top - origin.top);
    return { x, y, right: x + width, bottom: y + height, middle: y + height / 2, centre: x + width / 2 };
  }
  const find = (attribute: string, value: string) => parent.querySelector(`[${attribute}="${CSS.escape(value)}"]`);
  const client = boxOf(parent.querySelector(".client"));
  const zonesTop = boxOf(parent.querySelector(".zone-list"))?.y ?? 0;
  const toObjects = (story.tour?.lesson?.objects ?? []).flatMap(({ kind, name, users }) =>
    stage.pods.filter(({ owner }) => users.includes(owner)).flatMap((pod): Route[] => {
      const object = boxOf(find("data-object", `${kind}/${name}`));
      const box = boxOf(find("data-pod", `${pod.namespace}/${pod.name}`));
      if (object === undefined || box === undefined) return [];
      const path = `M${object.centre} ${object.y}v${-2 * laneWidth}H${box.x - laneWidth}V${box.middle}H${box.x}`;
      return [{ key: `${kind}/${name} ${pod.name}`, path, dots: null, isBroken: false }];
    })
  );
  const routes = stage.services.flatMap(({ namespace, name, pods, okRate, failureRate }, lane): Route[] => {
    const service = boxOf(find("data-service", `${namespace}/${name}`));
    if (client === undefined || service === undefined) return [];
    const toService: Route = {
      key: `${namespace}/${name}`,
      // On a narrow page the Service is below the client.
      path: service.y < client.bottom
        ? `M${client.right} ${client.middle + lane % 2 * laneWidth}H${service.x}`
        : `M${client.centre} ${client.bottom}V${service.middle}H${service.centre}`,
      dots: okRate > 0 ? "good" : failureRate > 0 ? "bad" : null,
      isBroken: false,
    };
    const toPods = pods.flatMap((pod): Route[] => {
      const element = find("data-pod", `${namespace}/${pod}`);
      const box = boxOf(element);
      const nodeElement = element?.closest(".node");
      const node = boxOf(nodeElement);
      if (box === undefined || node === undefined) return [];
      const busY = zonesTop - laneWidth * (1 + lane % 2);
      const gutterX = node.x + Math.min(box.x - node.x, 24) * (3 + 2 * (lane % 2)) / 8;
      const isAnswering = (story.podRates[pod] ?? 0) > 0;
      return [{
        key: `${namespace}/${name} ${pod}`,
        path: `M${service.centre} ${service.bottom}V${busY}H${gutterX}V${box.middle}H${box.x}`,
        dots: (story.podFailureRates[pod] ?? 0) > 0 ? "bad" : isAnswering ? "good" : null,
        isBroken: !isAnswering && Object.hasOwn(lostNodes, nodeElement?.getAttribute("aria-label") ?? ""),
      }];
    });
    return [toService, ...toPods];
  });
  // Routes share their first part, where a broken one must be on top.
  return [...toObjects, ...routes].sort((a, b) => Number(a.isBroken) - Number(b.isBroken));
}
