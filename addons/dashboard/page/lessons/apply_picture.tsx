/** Draws the components of a cluster, and reveals the recorded writes of one `kubectl apply` component by component. */
import type { ComponentChildren } from "preact";
import type { MapNode } from "../../demo_types.ts";
import { type ApplyComponent, applyComponents, type ApplyRecord, type LessonView } from "../../lesson_types.ts";
import { t } from "../ui/words.ts";

export function ApplyPicture({ lesson: { focus, trace }, nodes }: { lesson: LessonView; nodes: readonly MapNode[] }) {
  const numberOf = (component: ApplyComponent) => applyComponents.indexOf(component) + 1;
  const isReached = (component: ApplyComponent) => focus !== undefined && numberOf(component) <= numberOf(focus);
  const stateOf = (component: ApplyComponent) => component === focus ? "active" : isReached(component) ? "reached" : "";
  const records = trace.filter(({ component }) => isReached(component));
  const recordOf = (component: ApplyComponent) => records.findLast((each) => each.component === component);
  const created = records.filter(({ component }) => component === "controller-manager");
  const [binding, start] = [recordOf("scheduler"), recordOf("kubelet")];

  const box = (component: ApplyComponent, children: ComponentChildren, isInvolved = true) => (
    <div class={`component ${component} ${isInvolved ? stateOf(component) : ""}`}>
      <b>
        <i>{numberOf(component)}</i> {component === "controller-manager" ? "controller manager" : component}
      </b>
      {isInvolved && isReached(component) && children}
    </div>
  );
  const wire = (component: ApplyComponent) => <span class={`wire to-${component} ${stateOf(component)}`} />;
  return (
    <section class="components" aria-label={t("The way of kubectl apply")}>
      <div class="control-plane">
        <small>{t("Control plane")}</small>
        <div class={`component kubectl ${focus === undefined ? "active" : "reached"}`}>
          <b>kubectl</b>
          {t("you")}
        </div>
        {box("apiserver", t("accepts Deployment {0}", trace[0]?.name ?? ""))}
        {box(
          "etcd",
          (
            <ol>
              {records.map((each) => (
                <li key={each.revision} class={each.component === focus ? "new" : ""}>
                  <span title={t("Revision")}>#{each.revision}</span> {recordText(each)}
                </li>
              ))}
            </ol>
          ),
        )}
        {box("controller-manager", t("creates {0}", created.map(({ kind }) => kind).join(", ")))}
        {box("scheduler", t("chooses {0}", binding?.detail ?? ""))}
        {applyComponents.slice(0, numberOf("scheduler")).map(wire)}
        <span class={`wire to-nodes ${isReached("kubelet") ? "active" : ""}`} />
      </div>
      <div class={`workers ${isReached("kubelet") ? "active" : ""}`}>
        {nodes.map(({ name }) => (
          <div key={name} class="node" role="group" aria-label={name}>
            <p>
              <small class="kind">{t("Node")}</small> <b>{name}</b>
            </p>
            {box("kubelet", t("calls the container runtime"), name === binding?.detail)}
            {box("kube-proxy", recordOf("kube-proxy")?.detail)}
            {name === binding?.detail && (
              <div class={`pod colour-0 ${start ? "ready" : ""}`}>
                <b>
                  <small class="kind">Pod</small> {trace[0]?.name}
                </b>
                <span>{start?.detail ?? t("Pending")}</span>
              </div>
            )}
          </div>
        ))}
      </div>
    </section>
  );
}

function recordText({ component, kind, name, detail }: ApplyRecord): string {
  if (component === "scheduler") return t("Pod: on {0}", detail);
  return component === "kubelet" ? t("Pod: ready, {0}", detail) : `${kind} ${name}`;
}
