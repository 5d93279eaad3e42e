import { useState } from "preact/hooks";
import type { ChaosTrial, ChaosTrialMilestone, ControlPlaneView } from "../../types.ts";
import { Badge, Button, Card, Choice, Dialog, Problem, useSize } from "../ui/parts.tsx";
import { count, t } from "../ui/words.ts";

const scenarioLabels: Readonly<Record<string, string>> = {
  "leader-kill": t("Kill the store's leader"),
  "pause-leader": t("Pause the store's leader"),
  "partition-leader": t("Isolate the store's leader"),
  "apiserver-kill": t("Kill an API server"),
  "scheduler-kill": t("Kill the scheduler"),
  "controller-kill": t("Kill the controller manager"),
};

const markLabels = {
  fault: "fault {0}",
  leader: "{0} leads",
  write: "first write",
  watches: "watches resumed",
  recovered: "all ready",
} as const satisfies Record<ChaosTrialMilestone["what"], string>;

const conclusions = {
  green: ["good", t("Linearizable")],
  red: ["bad", t("Failed")],
  undecided: ["warn", t("Undecided")],
} as const;

interface FailoverProps {
  readonly view: ControlPlaneView;
  readonly mayRun: boolean;
  onRun(scenario: string): void;
}

export function Failover({ view: { scenarios, trial }, mayRun, onRun }: FailoverProps) {
  const [scenario, choose] = useState(trial?.scenario ?? scenarios[0] ?? "");
  const faultMs = trial?.marks.find(({ what }) => what === "fault")?.atMs ?? 0;
  const tools = mayRun && (
    <>
      <Choice
        label={t("Fault")}
        value={scenario}
        options={scenarios.map((each) => [each, scenarioLabels[each] ?? each])}
        onChange={choose}
      />
      <Button look="danger" icon="bolt" disabled={trial?.outcome === null} onClick={() => onRun(scenario)}>
        {t("Run")}
      </Button>
    </>
  );
  return (
    <Card title={t("Failover")} tools={tools}>
      {trial === null
        ? <p class="empty">{t("Break the cluster under load, watch it recover, and have every answer checked.")}</p>
        : (
          <>
            <Plot trial={trial} />
            <ol class="marks">
              {trial.marks.map(({ what, who, atMs }) => (
                <li key={what} class={what}>
                  <b>+{count(atMs - faultMs)} ms</b> <small>{t(markLabels[what], who)}</small>
                </li>
              ))}
            </ol>
          </>
        )}
      <div class="row" role="status">{trial && <Outcome outcome={trial.outcome} />}</div>
    </Card>
  );
}

function Outcome({ outcome }: Pick<ChaosTrial, "outcome">) {
  const [isOpen, setOpen] = useState(false);
  if (outcome === null) return <Badge tone="plain">{t("Running…")}</Badge>;
  if ("error" in outcome) return <Problem text={outcome.error} />;
  const { conclusion, gapMs, lost, acknowledged, watchErrors } = outcome;
  const [tone, words] = conclusions[conclusion];
  return (
    <>
      <Badge tone={tone}>{words}</Badge>
      <small class="grows">
        {t("back in {0} ms · {1} of {2} writes lost · {3} watch errors", gapMs ?? "–", lost, acknowledged, watchErrors)}
      </small>
      <Button look="link" onClick={() => setOpen(true)}>{t("Report")}</Button>
      {isOpen && (
        <Dialog title={t("Report")} onClose={() => setOpen(false)}>
          <pre tabIndex={0}>{outcome.report}</pre>
        </Dialog>
      )}
    </>
  );
}

const margin = { left: 48, bottom: 18, top: 6 };

/** Plots each request as a dot: its scheduled time against its latency on a logarithmic scale. */
function Plot({ trial: { requests, marks, elapsedMs, outcome } }: { trial: ChaosTrial }) {
  const { ref, width, height } = useSize();
  const spanMs = Math.max(outcome === null ? 4_000 : 1_000, elapsedMs);
  const decades = Math.ceil(Math.log10(requests.reduce((most, [, tookMs]) => Math.max(most, tookMs), 1_000)));
  const baselineY = height - margin.bottom;
  const x = (atMs: number) => margin.left + atMs / spanMs * (width - margin.left - 10);
  const y = (tookMs: number) => baselineY - Math.log10(Math.max(1.1, tookMs)) / decades * (baselineY - margin.top);
  const dots = (answered: boolean) =>
    requests.map(([at, took, isAnswered]) => isAnswered === answered ? `M${x(at)} ${y(took)}h0` : "").join("");
  const stepSeconds = Math.ceil(spanMs / 8_000);
  return (
    <div class="plot" ref={ref}>
      <svg role="img" aria-label={t("How long each request took")}>
        <title>{t("How long each request took")}</title>
        {Array.from({ length: decades + 1 }, (_, i) => 10 ** i).map((ms) => (
          <g key={ms}>
            <path class="rule" d={`M${margin.left} ${y(ms)}H${width}`} />
            <text x={margin.left - 6} y={y(ms) + 4} text-anchor="end">{ms < 1000 ? `${ms} ms` : `${ms / 1000} s`}</text>
          </g>
        ))}
        {Array.from({ length: spanMs / 1000 / stepSeconds + 1 }, (_, i) => i * stepSeconds).map((second) => (
          <text key={`${second}s`} x={x(second * 1000)} y={height - 2} text-anchor="middle">{second} s</text>
        ))}
        <path class="dots good" d={dots(true)} />
        <path class="dots bad" d={dots(false)} />
        {marks.map(({ what, atMs }) => <path key={what} class={`mark ${what}`} d={`M${x(atMs)} 0V${baselineY}`} />)}
      </svg>
    </div>
  );
}
