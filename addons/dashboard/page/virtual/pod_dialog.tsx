import type { PodDetails } from "../../lesson_types.ts";
import { Badge, Button, Dialog, Status } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";

/** Shows a pod's state, logs and events, each beside the command that prints the same. */
export function PodDialog({ pod, onClose }: { pod: PodDetails; onClose(): void }) {
  const [namespace, name] = pod.key.split("/");
  const reference = namespace === "default" ? name : `${name} -n ${namespace}`;
  return (
    <Dialog title={`Pod ${name}`} onClose={onClose}>
      <div class="stack pod-details">
        <div class="row">
          {pod.isGone ? t("This pod no longer exists.") : (
            <>
              <Status word={pod.status} />
              <span>
                {t("Pod IP")} <b>{pod.ip || "–"}</b>
              </span>
              <span>
                {t("Node")} <b>{pod.node || "–"}</b>
              </span>
              <span>{t("Labels")} {pod.labels.map((each) => <span key={each} class="chip">{each}</span>)}</span>
            </>
          )}
          <span class="grows" />
          <Button onClick={onClose}>{t("Close")}</Button>
        </div>
        {pod.notModelled.length > 0 && (
          <p class="notice warn">
            {[t("A part of this pod is not modelled, so a real one may behave differently."), ...pod.notModelled].join(
              "\n",
            )}
          </p>
        )}
        {pod.containers.map(({ name, image, state, isReady, restarts, log }) => (
          <section key={name} aria-label={`${t("Container")} ${name}`}>
            <p class="row">
              <b>{t("Container")} {name}</b>
              <span class="chip">{image}</span>
              <Status word={state} />
              <Badge tone={isReady ? "good" : "warn"}>{isReady ? t("ready") : t("not ready")}</Badge>
              {t("restarts: {0}", restarts)}
            </p>
            <h3>
              {t("Logs")} <code>kubectl logs {reference}{pod.containers.length > 1 && ` -c ${name}`}</code>
            </h3>
            <pre tabIndex={0}>{log === null ? t("Its node does not answer.") : log || t("Nothing here")}</pre>
          </section>
        ))}
        <section aria-label={t("Events")}>
          <h3>
            {t("Events")} <code>kubectl describe pod {reference}</code>
          </h3>
          {pod.events.length === 0 && t("Nothing yet")}
          <ol>
            {pod.events.map(({ isWarning, reason, message, count }, i) => (
              <li key={i}>
                <Badge tone={isWarning ? "bad" : "plain"}>{reason}{count > 1 && ` ×${count}`}</Badge> {message}
              </li>
            ))}
          </ol>
        </section>
      </div>
    </Dialog>
  );
}
