import type { MapNode } from "../../demo_types.ts";
import { t } from "../ui/words.ts";
import type { PlaneFeed } from "./plane_feed.ts";

interface PlaceActionsProps {
  /** The name in the buttons' labels, and the target of `chaos`. */
  readonly name: string;
  readonly target: string;
  readonly nodes: readonly MapNode[];
  readonly plane: PlaneFeed;
  readonly detailsLink?: string | undefined;
  onDone(): void;
}

/** Renders the buttons of a node or a zone. Only Drain and Heal exist for a cluster of another machine. */
export function PlaceActions({ name, target, nodes, plane, detailsLink, onDone }: PlaceActionsProps) {
  const mayBreak = plane.view !== undefined && plane.mayInject;
  const cordoned = nodes.filter(({ isCordoned }) => isCordoned).map(({ name }) => name);
  const button = (words: string, isEnabled: boolean, act: () => void, look = "") => (
    <button
      type="button"
      class={look}
      aria-label={`${words} ${name}`}
      disabled={!isEnabled}
      onClick={() => {
        act();
        onDone();
      }}
    >
      {words}
    </button>
  );
  return (
    <div class="actions">
      {plane.view && button(t("Kill"), mayBreak, () => plane.inject("kill", target), "danger")}
      {plane.view && button(t("Cut off"), mayBreak, () => plane.inject("isolate", target))}
      {button(t("Drain"), plane.mayDrain, () => plane.drain(nodes.map(({ name }) => name)))}
      {button(t("Heal"), mayBreak || plane.mayDrain && cordoned.length > 0, () => plane.heal(target, cordoned))}
      {detailsLink && <a href={detailsLink}>{t("Details")}</a>}
    </div>
  );
}
