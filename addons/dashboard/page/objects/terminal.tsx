import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import terminalStyle from "@xterm/xterm/css/xterm.css" with { type: "text" };
import { useRef, useState } from "preact/hooks";
import { getPath } from "../../../../api/json_value.ts";
import { concatBytes, fromUtf8, utf8 } from "../../../../base/bytes.ts";
import { listen, messageOf } from "../data/api.ts";
import { useTask } from "../data/hooks.ts";
import { corePath } from "../data/kinds.ts";
import { Badge, Button, Choice, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { type ObjectViewProps, useMayDo } from "./actions.tsx";
import { containersOf, defaultContainer } from "./summary.tsx";

/** Channel numbers of the channel.k8s.io protocol, sent as the first byte of each message. */
const channels = { stdin: 0, status: 3, resize: 4 };
const shell = ["sh", "-c", "export TERM=xterm-256color; command -v bash >/dev/null && exec bash; exec sh"];

/** Renders a terminal. The shell starts only on a click, because any external link can open this tab. */
export function Shell(shown: ObjectViewProps) {
  const pod = shown.object;
  const mayExec = useMayDo(shown, "create", "exec");
  const [container, setContainer] = useState(defaultContainer(pod));
  const [attempt, setAttempt] = useState(0);
  const [{ isOpen, error }, setState] = useState({ isOpen: false, error: "" });
  const pane = useRef<HTMLDivElement>(null);
  const isRunning = containersOf(pod).some(({ name, status }) =>
    name === container && getPath(status, "state", "running")
  );
  const unavailableReason = !mayExec
    ? t("This needs the right to create pods/exec")
    : isRunning
    ? ""
    : t("The container is not running");

  useTask(async (signal) => {
    if (attempt === 0 || pane.current === null) return;
    const query = new URLSearchParams({ container, stdin: "true", stdout: "true", tty: "true" });
    for (const word of shell) query.append("command", word);
    const path = `${corePath("pods", pod.metadata)}/exec?${query}`;
    const onOpen = () => setState({ isOpen: true, error: "" });
    const error = await connect(openTerminal(pane.current, signal), path, onOpen, signal).then(() => "", messageOf);
    if (!signal.aborted) setState({ isOpen: false, error });
  }, [attempt]);

  return (
    <div class="card">
      <style>{terminalStyle}</style>
      <header>
        <Choice
          label={t("Container")}
          value={container}
          options={containersOf(pod).map(({ name }) => name)}
          onChange={setContainer}
        />
        <Button look="primary" disabled={unavailableReason !== ""} onClick={() => setAttempt(attempt + 1)}>
          {t("Connect")}
        </Button>
        <small class="grows">
          {unavailableReason || t("Shift+Tab leaves the terminal")}
        </small>
        <Badge tone={isOpen ? "good" : "plain"}>{isOpen ? t("Connected") : t("Closed")}</Badge>
      </header>
      <Problem text={error} />
      <div class="console">
        <div ref={pane} />
      </div>
    </div>
  );
}

function openTerminal(pane: HTMLElement, signal: AbortSignal): Terminal {
  const { fontFamily, color, backgroundColor } = getComputedStyle(pane);
  const terminal = new Terminal({
    fontFamily,
    fontSize: 13,
    screenReaderMode: true,
    theme: { foreground: color, background: backgroundColor },
    // Disable links in container output.
    linkHandler: { activate() {} },
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === "Tab" && shiftKey));
  terminal.open(pane);
  fit.fit();
  terminal.focus();
  const observer = new ResizeObserver(() => fit.fit());
  observer.observe(pane);
  signal.addEventListener("abort", () => {
    observer.disconnect();
    terminal.dispose();
  });
  return terminal;
}

function connect(terminal: Terminal, path: string, onOpen: () => void, signal: AbortSignal): Promise<void> {
  const size = () => JSON.stringify({ Width: terminal.cols, Height: terminal.rows });
  let isOpen = false;
  function begin(socket: WebSocket): void {
    function send(channel: number, text: string): void {
      if (socket.readyState === WebSocket.OPEN) socket.send(concatBytes([Uint8Array.of(channel), utf8(text)]));
    }
    const resize = () => send(channels.resize, size());
    terminal.onData((text) => send(channels.stdin, text));
    terminal.onResize(resize);
    resize();
    isOpen = true;
    onOpen();
  }
  return listen("exec", {
    path,
    first: String.fromCharCode(channels.resize) + size(),
    signal,
    onBytes(bytes, socket) {
      if (!isOpen) begin(socket);
      if (bytes.length <= 1) return;
      if (bytes[0] !== channels.status) return terminal.write(bytes.subarray(1));
      const { status, message } = JSON.parse(fromUtf8(bytes.subarray(1)));
      if (status !== "Success") throw new Error(message);
    },
  });
}
